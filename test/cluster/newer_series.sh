# shellcheck shell=bash
# Runs the MariaDB 11.8 of the root of scripts/test-debian13 beside this machine's 10.11.

# newer_program ROOT PATH [OPTION...]: puts that program of the root into $LS_WORK/newer.
newer_program() {
    local libraries
    libraries=$(echo "$1"/usr/lib/*-linux-gnu)
    printf '#!/bin/sh\nexec %s --library-path %s --argv0 %s %s "$@" %s\n' "$(echo "$libraries"/ld-linux*)" "$libraries" \
        "$LS_WORK/newer/${2##*/}" "$1/$2" "${*:3}" >"$LS_WORK/newer/${2##*/}"
}

# After test_begin: fills $LS_WORK/newer, which is for PATH, or skips the test.
newer_prepare() {
    local root=${LS_DEBIAN13_ROOT:-/var/tmp/lockstep-trixie} tool
    [[ $(mariadbd --version) = *" 10.11."* && -x $root/usr/sbin/mariadbd ]] || test_skip "it needs MariaDB 10.11, and scripts/test-debian13 before"
    [ -z "$(sanitizer_preload)" ] || test_skip "the newer server runs on its own C library, without the sanitizer's runtime"
    must mkdir "$LS_WORK/newer" "$LS_WORK/newer/plugins"
    must cp "$root/usr/lib/mysql/plugin/"{ha_blackhole,file_key_management,provider_lz4}.so "$LS_WORK/newer/plugins"
    must newer_program "$root" usr/sbin/mariadbd "--lc-messages-dir=$root/usr/share/mariadb" "--plugin-dir=$LS_WORK/newer/plugins"
    for tool in mariadb mariadb-check mariadb-upgrade; do must newer_program "$root" usr/bin/$tool; done
    must chmod -R a+rx "$LS_WORK/newer"
}
