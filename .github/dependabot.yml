version: 2
updates:
  - package-ecosystem: nuget
    directory: /
    schedule:
      interval: weekly
    groups:
      # Akka's packages share one version. The library uses private members of Akka, so CI must try each release.
      akka:
        patterns: ["Akka", "Akka.*"]
    # Our packages accept one minor version of Akka. Proposing the next would hide the patches that users can get.
    ignore:
      - dependency-name: "Akka*"
        update-types: ["version-update:semver-minor", "version-update:semver-major"]
    # With the default of five, other packages could keep Akka's pull request from being opened.
    open-pull-requests-limit: 50

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
