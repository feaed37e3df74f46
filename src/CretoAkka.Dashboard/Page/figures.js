// The figures on a peer's card. A short card shows the first three.

import { bytes, count, percent, rate, time } from "./format.js";
import { latencies, undelivered } from "./circuit.js";

// A new peer has no last minute yet.
const shown = (value, format) => (Number.isFinite(value) ? format(value) : "–");
const perSecond = (number) => `${bytes(Math.round(number))}/s`;

const success = ["Success", (c) => shown(c.lately?.successRateSinceOutage, percent)];
const p50 = ["Latency, p50", (c) => time(latencies(c)[0])];
const p99 = ["Latency, p99", (c) => time(latencies(c)[1])];
const opened = ["Times opened", (c) => count(c.trips)];
const callTimeout = ["Call timeout", (c) => time(c.callTimeout ?? c.timeout)];

// Only a closed circuit counts them.
const failures = ["Failures in a row", (c) =>
  (c.state === "Closed" ? `${count(c.consecutiveFailures)} of ${c.failureThreshold}` : "–")];

const forCalls = [
  ["Calls/s", (c) => shown(c.lately?.outcomesPerSecond, rate)], success, p99,
  ["Refused, total", (c) => count(c.rejected)], failures, p50,
  opened, callTimeout,
];

const forMessages = [
  ["Undelivered", (c) => count(undelivered(c))],
  ["Lost, total", (c) => shown(c.lost, count)],
  ["Messages/s", (c) => shown(c.silentFor ? null : c.lately?.messagesPerSecond, rate)],
  success, p50, p99,
  ["Sent", (c) => shown(c.lately?.sentBytesPerSecond, perSecond)],
  ["Received", (c) => shown(c.lately?.receivedBytesPerSecond, perSecond)],
  opened,
  failures, ["Session timeout", (c) => time(c.sessionTimeout)], callTimeout,
];

// Returns pairs of a label and a function that formats the figure.
export const figuresOf = (circuit) => (circuit.onlyCalls ? forCalls : forMessages);
