# The sizes `scripts/test` and `scripts/test rest`, for each push and pull request.
name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      image: debian:12
      options: --privileged --init --volume /dev:/dev # network namespaces and loop devices
    steps:
      # Without git the checkout has no history, from which the tests of upgrades build the releases.
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: mamba-org/setup-micromamba@v3 # for scripts/install-toolchain
        with:
          init-shell: none
      - run: .ci/run
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: test-logs
          path: build/test-logs
