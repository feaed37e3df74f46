import assert from "node:assert/strict";
import { test } from "node:test";
import { headersFor, tokenIn } from "../../src/CretoAkka.Dashboard/Page/tokens.js";

test("A token is found by itself and in a whole link", () => {
  for (const text of ["a+b&c", " a+b&c\n", "#token=a+b&c", "http://node:5080/circuits?instance=bulk#token=a%2Bb&c "])
    assert.equal(tokenIn(text), "a+b&c");
});

test("A request to the page's own node leaves Authorization to a proxy's password", () => {
  assert.deepEqual(headersFor("secret"), { "Creto-Token": "secret" });
  assert.deepEqual(headersFor(""), {});
});
