# shellcheck shell=bash
# Runs newer servers beside this machine's 10.11: the MariaDB 11.8 of the root of scripts/test-debian13, or that of any directory
# with the layout of Debian's packages.

# newer_program ROOT FOLDER PATH [OPTION...]: puts that program of the root into the folder. A root's own C library serves it.
newer_program() {
    local libraries loader=
    libraries=$(echo "$1"/usr/lib/*-linux-gnu)
    [ ! -e "$libraries/libc.so.6" ] || loader="$(echo "$libraries"/ld-linux*) --library-path $libraries --argv0 $2/${3##*/}"
    printf '#!/bin/sh\nexec %s %s "$@" %s\n' "$loader" "$1/$3" "${*:4}" >"$2/${3##*/}"
}

# newer_folder ROOT FOLDER: fills the folder, which is for PATH, with the root's server, its tools and its SST scripts.
newer_folder() {
    local file
    mkdir "$2" "$2/plugins" || return 1
    for file in "$1"/usr/lib/mysql/plugin/{ha_blackhole,file_key_management,provider_lz4,lockstep_status}.so; do
        [ ! -e "$file" ] || cp "$file" "$2/plugins" || return 1
    done
    newer_program "$1" "$2" usr/sbin/mariadbd "--lc-messages-dir=$1/usr/share/mariadb" "--plugin-dir=$2/plugins"
    for file in mariadb mariadb-check mariadb-upgrade mariadb-backup mbstream my_print_defaults; do
        [ ! -e "$1/usr/bin/$file" ] || newer_program "$1" "$2" usr/bin/$file
    done
    cp "$1"/usr/bin/wsrep_sst_* "$2" && chmod -R a+rx "$2"
}

# After test_begin: fills $LS_WORK/newer from the root of scripts/test-debian13, or skips the test.
newer_prepare() {
    local root=${LS_DEBIAN13_ROOT:-/var/tmp/lockstep-trixie}
    [[ $(mariadbd --version) = *" 10.11."* && -x $root/usr/sbin/mariadbd ]] || test_skip "it needs MariaDB 10.11, and scripts/test-debian13 before"
    [ -z "$(sanitizer_preload)" ] || test_skip "the newer server runs on its own C library, without the sanitizer's runtime"
    must newer_folder "$root" "$LS_WORK/newer"
}
