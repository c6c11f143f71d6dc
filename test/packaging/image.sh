# Builds the image of HEAD from our Dockerfile with podman. Nothing is pulled: a Debian root with mariadb-server takes the name
# of MariaDB's official image, one with the toolchain that of micromamba's, and the build has no network.
# Source it after roots.sh.
#   MARIADB_ENTRYPOINT     docker-entrypoint.sh of the official image; otherwise base-entrypoint
#   LS_IMAGE_STORE         a folder that keeps the images; if it has them, they are not built again
RECIPE=scripts/examples/container
IMAGE=localhost/lockstep:test
IMAGE_PATH=PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
LIMITS=(--ulimit "nofile=$(ulimit -Hn):$(ulimit -Hn)" --ulimit nproc=4096:4096)

image_begin() {
    store=${LS_IMAGE_STORE:-$LS_WORK/store}
    PODMAN=(podman --root "$store" --runroot "$store/run" --tmpdir "$store/tmp" --runtime runc --cgroup-manager cgroupfs
        --events-backend none)
}
image_end() { ! mountpoint -q "$store/overlay" || umount "$store/overlay"; }
podman() { command "${PODMAN[@]}" "$@"; }
podman_build() { quietly unshare --net "${PODMAN[@]}" build --pull-never --isolation chroot "${LIMITS[@]}" "$@"; }

# As in the official image, mysql is the user 999, and conf.d is read last. The Dockerfile's apt finds what it needs in a
# folder, and no other source.
make_base() {
    local root=$LS_WORK/base packages
    must root_copy "$BASE" base
    must in_root base sh -c 'groupadd -r -g 999 mysql && useradd -r -u 999 -g mysql -d /var/lib/mysql mysql'
    must quietly in_root base apt-get update
    must apt_install base mariadb-server mariadb-backup ccache gosu pwgen tzdata zstd
    must in_root base apt-get clean
    packages=$(sed -n '/^packages="/,/"$/p' "$LS_ROOT/scripts/install-deps" | sed 's/packages=//; s/"//')
    # shellcheck disable=SC2086 # a list of names
    must apt_install base --download-only git ca-certificates curl haproxy jq libnss-extrausers openssl $packages
    must mkdir -p "$store/debs" "$root/docker-entrypoint-initdb.d"
    must mv "$root"/var/cache/apt/archives/*.deb "$store/debs"
    (cd "$store/debs" && dpkg-scanpackages . >Packages 2>/dev/null) || return 1
    echo 'deb [trusted=yes] file:/mnt ./' >"$root/etc/apt/sources.list"
    echo force-unsafe-io >"$root/etc/dpkg/dpkg.cfg.d/no-sync"
    must rm -rf "$root"/var/lib/apt/lists/* "$root"/var/cache/apt/*.bin "$root"/var/lib/mysql/* "$root"/usr/share/{locale,doc}/*
    # ccache's direct mode does not see the files of #embed.
    printf '%s\n' cache_dir=/media base_dir=/src hash_dir=false max_size=0 direct_mode=false 'compiler_check=%compiler% --version' \
        >"$root/etc/ccache.conf"
    must install -d -m 1777 "$root/run/mysqld"
    must sed -i '/^bind-address/d; /^user /d; s/^#skip-name-resolve/skip-name-resolve/' "$root/etc/mysql/mariadb.conf.d/50-server.cnf"
    must sed -i '\,^!includedir /etc/mysql/conf.d,d' "$root/etc/mysql/mariadb.cnf"
    echo '!includedir /etc/mysql/conf.d/' >>"$root/etc/mysql/mariadb.cnf"
    must install "${MARIADB_ENTRYPOINT:-$LS_ROOT/test/packaging/base-entrypoint}" "$root/usr/local/bin/docker-entrypoint.sh"
    tar -C "$root" -c . | podman import --quiet --change ENV=MARIADB_VERSION=debian --change ENV=LANG=C.UTF-8 \
        --change ENV=CMAKE_C_COMPILER_LAUNCHER=ccache --change "ENV=$IMAGE_PATH" - localhost/mariadb:debian >/dev/null
}

make_toolchain_base() {
    must root_copy "$BASE" toolchain
    must quietly "$LS_ROOT/scripts/install-toolchain" --root "$LS_WORK/toolchain"
    tar -C "$LS_WORK/toolchain" -c . | podman import --quiet --change "ENV=$IMAGE_PATH" - localhost/mambaorg/micromamba:2 >/dev/null &&
        rm -rf "$LS_WORK/toolchain"
}

make_image() {
    local folder cache=() # this machine's compiler cache, if it has one
    podman image exists localhost/mariadb:debian || must make_base
    ! podman image exists $IMAGE || return 0
    podman image exists localhost/mambaorg/micromamba:2 || must make_toolchain_base
    must git -c safe.directory='*' clone --quiet "$LS_ROOT" "$LS_WORK/source"
    if command -v ccache >/dev/null && folder=$(ccache --get-config cache_dir) && [ -d "$folder" ]; then
        cache=(--volume "$folder:/media")
    fi
    podman_build --layers=false --volume "$store/debs:/mnt:ro" "${cache[@]}" \
        --file "$LS_WORK/source/$RECIPE/Dockerfile" --build-arg MARIADB=debian --tag $IMAGE "$LS_WORK/source"
}
