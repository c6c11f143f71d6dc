# Every stage of `scripts/test all` on Debian 12 with MariaDB 10.11, the tests of real servers on Debian 13 with MariaDB 11.8, and the
# lifecycle test on both. That and the stages sim and fuzz take their seeds from the time, so each night has new ones.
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
          - { stages: static build tidy series, shard: 1/1 }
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
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: scripts/test ${{ matrix.stages }}
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: test-logs-${{ strategy.job-index }}
          path: build/test-logs

  mariadb-11-8:
    name: MariaDB 11.8 ${{ matrix.command }} ${{ matrix.shard }}
    runs-on: ubuntu-latest
    timeout-minutes: 300
    strategy:
      fail-fast: false
      matrix:
        command: [scripts/test cluster]
        shard: [1/8, 2/8, 3/8, 4/8, 5/8, 6/8, 7/8, 8/8]
        include:
          - { command: scripts/test unit node demo, shard: 1/1 }
          # The list of the stage mtr is that of 10.11; --all takes the one of the installed series.
          - { command: "scripts/install-deps stages mtr && scripts/build && test/mtr/run --all", shard: 1/1 }
    container:
      image: debian:13
      options: --privileged --init --volume /dev:/dev
    env:
      SHARD: ${{ matrix.shard }}
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: |
          export LS_LOGS_DIR="$PWD/build/test-logs"
          ${{ matrix.command }}
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: test-logs-11.8-${{ strategy.job-index }}
          path: build/test-logs

  lifecycle:
    runs-on: ubuntu-latest
    timeout-minutes: 150
    strategy:
      fail-fast: false
      matrix:
        debian: [12, 13]
        shard: [1, 2, 3, 4]
    container:
      image: debian:${{ matrix.debian }}
      options: --privileged --init --volume /dev:/dev
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: scripts/install-deps stages cluster && scripts/build
      - run: test/lifecycle/run --minutes 60 --mistakes 2 --seed "$(date +%s)${{ matrix.shard }}000"
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: lifecycle-${{ matrix.debian }}-${{ matrix.shard }}
          path: build/lifecycle
