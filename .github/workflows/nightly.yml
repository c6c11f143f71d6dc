# Every stage of `scripts/test all`, and the lifecycle test. That and the stages sim and fuzz take their seeds from the time, so each night has new ones.
name: Nightly

on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    name: ${{ matrix.stages }} ${{ matrix.shard }}
    runs-on: ubuntu-latest
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        include:
          - { stages: static build tidy, shard: 1/1 }
          - { stages: unit fuzz sim node demo, shard: 1/1 }
          - { stages: package, shard: 1/1 }
          - { stages: apps, shard: 1/1 }
          - { stages: manual, shard: 1/1 }
          - { stages: mtr, shard: 1/2 }
          - { stages: mtr, shard: 2/2 }
          - { stages: cluster, shard: 1/8 }
          - { stages: cluster, shard: 2/8 }
          - { stages: cluster, shard: 3/8 }
          - { stages: cluster, shard: 4/8 }
          - { stages: cluster, shard: 5/8 }
          - { stages: cluster, shard: 6/8 }
          - { stages: cluster, shard: 7/8 }
          - { stages: cluster, shard: 8/8 }
    container:
      image: debian:12
      options: --privileged --init --volume /dev:/dev # network namespaces and loop devices
    env:
      SHARD: ${{ matrix.shard }}
    steps:
      # Without git the checkout has no history, from which the tests of upgrades build the releases.
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - run: scripts/test ${{ matrix.stages }}
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: test-logs-${{ strategy.job-index }}
          path: build/test-logs

  lifecycle:
    runs-on: ubuntu-latest
    timeout-minutes: 150
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    container:
      image: debian:12
      options: --privileged --init --volume /dev:/dev
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - run: scripts/install-deps stages cluster && scripts/build
      - run: test/lifecycle/run --minutes 60 --seed "$(date +%s)${{ matrix.shard }}000"
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: lifecycle-${{ matrix.shard }}
          path: build/lifecycle
