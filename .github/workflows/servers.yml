# Builds Lockstep beside the servers that its users run, and checks it there with test/cluster/any-server.
name: Servers

on:
  schedule:
    - cron: "43 3 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  deb:
    name: ${{ matrix.image }}
    runs-on: ubuntu-latest
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        # MariaDB's official images keep the repository of their own release, which has its headers.
        image: ["mariadb:10.11", "mariadb:11.4", "mariadb:11.8", "mariadb:12.3", "ubuntu:22.04", "ubuntu:24.04", "ubuntu:26.04"]
    container:
      image: ${{ matrix.image }}
      options: --privileged --init --volume /dev:/dev # loop devices
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v7
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: scripts/install-deps stages node && echo /opt/lockstep-toolchain/bin >>"$GITHUB_PATH"
      - run: >-
          scripts/install-deps packages mariadb-server mariadb-client mariadb-backup
          e2fsprogs gdb iproute2 lsof mount openssl procps rsync socat util-linux
      - name: Install the SST scripts, which have a package of their own from MariaDB 12.3 on
        run: command -v wsrep_sst_rsync || scripts/install-deps packages mariadb-server-galera
      - run: cmake -S . -B build -G Ninja -DLS_WERROR=OFF && scripts/build
      - run: LS_LOGS_DIR="$PWD/build/test-logs" test/cluster/any-server
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: test-logs-deb-${{ strategy.job-index }}
          path: build/test-logs

  rpm:
    name: Rocky Linux ${{ matrix.release }} ${{ matrix.stream }}
    runs-on: ubuntu-latest
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        include:
          - { release: 9, stream: "" } # MariaDB 10.5
          - { release: 9, stream: "mariadb:10.11" }
          - { release: 10, stream: "" }
    container:
      image: rockylinux/rockylinux:${{ matrix.release }}
      options: --privileged --init --volume /dev:/dev
    steps:
      - run: dnf install -y dnf-plugins-core epel-release git && dnf config-manager --set-enabled crb
      - uses: actions/checkout@v7
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - if: matrix.stream != ''
        run: dnf module enable -y "${{ matrix.stream }}"
      - run: >-
          dnf install -y mariadb mariadb-backup mariadb-devel mariadb-server-galera libcmocka-devel
          diffutils e2fsprogs gdb iproute lsof openssl procps-ng python3 rpm-build rsync socat util-linux which
      - run: dnf builddep -y --define '_with_own_toolchain 1' rpm/lockstep.spec
      - run: scripts/install-toolchain && echo /opt/lockstep-toolchain/bin >>"$GITHUB_PATH"
      - run: cmake -S . -B build -G Ninja -DLS_WERROR=OFF -DLS_LAYOUT=rpm && scripts/build
      - run: PATH="$PATH:/usr/libexec" LS_LOGS_DIR="$PWD/build/test-logs" test/cluster/any-server
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: test-logs-rpm-${{ strategy.job-index }}
          path: build/test-logs
