# Four Kubernetes nodes in namespaces of this machine; README.md describes their containment. Source it after roots.sh.
. "$LS_ROOT/test/packaging/image.sh"

KUBE=${LS_KUBE_DIR:-/var/tmp/lockstep-kube}
FIRST_ID=1900000000 # of the 65,536 that the user namespace gets
ASSIGNED_ID=1000680000 # and of 10,000 further ones, in the range that OpenShift assigns
OLDER=e467087f # 0.7.0, whose cluster format this release does not speak
PREVIOUS=a5b87ebf # 0.8.0, the last release
VOLUMES=120

kube_pid() { cat "$KUBE/pid"; }
kube_is_up() { [ -s "$KUBE/pid" ] && [ "/proc/$(kube_pid)/cwd" -ef "$KUBE" ] && [ "$(stat -c %u "/proc/$(kube_pid)")" = $FIRST_ID ]; }

kube_find_programs() {
    local part bin path=
    for part in cluster runtime helm; do
        bin=$("$LS_ROOT/scripts/install-kubernetes" $part) || return 1
        path+=$bin:
    done
    KUBE_ENV=(env -i "PATH=$path/usr/sbin:/usr/bin:/sbin:/bin" "HOME=$KUBE/home" "KUBECONFIG=$KUBE/kubeconfig" LC_ALL=C.UTF-8
        GOGC=300 GOMAXPROCS=1)
}

# inside COMMAND...: in all namespaces of the control plane. A client has only its network, and this machine's files.
inside() { nsenter --target "$(kube_pid)" --user --mount --net --pid --uts --ipc --cgroup --wd "${KUBE_ENV[@]}" "$@"; }
client() { nsenter --target "$(kube_pid)" --net "${KUBE_ENV[@]}" REGISTRY=localhost "$@"; }
kubectl() { client kubectl "$@"; }
helm() { client helm "$@"; }

# within SECONDS COMMAND...: as wait_until, for commands that cost too much to repeat at its pace.
within() {
    local deadline=$((SECONDS + $1))
    until "${@:2}" >"$LS_WORK/attempt" 2>&1; do
        [ "$SECONDS" -lt "$deadline" ] || { tail -n 20 "$LS_WORK/attempt" && return 1; }
        sleep 3
    done
}

node_start() { inside inside/node "$1" >>"$KUBE/logs/node$1" 2>&1 </dev/null; }
# node_crash NUMBER...: at one moment.
node_crash() {
    local i pids=()
    for i; do pids+=("$(<"$KUBE/node$i/pid")"); done
    inside kill -KILL "${pids[@]}" || return 1
    for i in "${pids[@]}"; do wait_until 60 inside test ! -e "/proc/$i" || return 1; done
}

# derive TAG LINE...: an image from these lines of a Dockerfile, with the files of $LS_WORK/context.
derive() { printf '%s\n' "${@:2}" >"$LS_WORK/context/Dockerfile" && podman_build --layers=false --tag "localhost/$1" "$LS_WORK/context"; }

# derive_release TAG COMMIT: today's image with the provider, lockstepctl and the scripts of that commit.
derive_release() {
    "$LS_ROOT/scripts/build-release" "$2" && cp "$LS_ROOT/build/releases/$2"/{liblockstep.so,lockstepctl} "$LS_WORK/context" &&
        rm -rf "$LS_WORK/context/libexec" && git -c safe.directory="$LS_ROOT" -C "$LS_ROOT" archive "$2:$RECIPE" | tar -x -C "$LS_WORK/context" &&
        derive "lockstep:$1" "FROM $IMAGE" 'COPY liblockstep.so /usr/lib/lockstep/' 'COPY lockstepctl /usr/bin/' \
            'COPY lockstep-entrypoint lockstep-service /usr/local/bin/' 'COPY libexec /usr/local/libexec/lockstep'
}

save_images() {
    local context=$LS_WORK/context
    must make_image
    must mkdir "$context"
    must cc -static -x c -o "$context/pause" - <<<'int pause(void); int main(void) { for (;;) pause(); }'
    must derive pause:1 'FROM scratch' 'COPY pause /' 'ENTRYPOINT ["/pause"]'
    must derive lockstep:broken "FROM $IMAGE" 'COPY pause /usr/lib/lockstep/liblockstep.so'
    must derive_release older $OLDER
    must derive_release previous $PREVIOUS
    must podman tag "$IMAGE" localhost/lockstep:{10.11,next}
    must podman save --quiet --multi-image-archive --output "$KUBE/images.tar" localhost/{pause:1,lockstep:{10.11,next,broken,previous,older}}
}

volumes() {
    local i
    for ((i = 0; i < VOLUMES; i++)); do
        install -d -m 777 -o $FIRST_ID -g $FIRST_ID "$KUBE/volumes/v$i"
        printf -- '---\n{apiVersion: v1, kind: PersistentVolume, metadata: {name: v%d}, spec: {%s, hostPath: {path: "%s"}}}\n' \
            "$i" 'capacity: {storage: 20Gi}, accessModes: [ReadWriteOnce]' "$KUBE/volumes/v$i"
    done
}

# The parent writes the maps. The real root is not among the ids, so nothing inside can change this machine.
start_namespaces() {
    local holder map
    unshare --user sleep 60 &
    holder=$!
    must wait_until 10 test ! "/proc/$holder/ns/user" -ef /proc/self/ns/user
    for map in "/proc/$holder"/{uid,gid}_map; do # in one write
        cat <<<"0 $FIRST_ID 65536"$'\n'"$ASSIGNED_ID $((FIRST_ID + 65536)) 10000" >"$map" || return 1
    done
    setsid nsenter --target $holder --user "--wd=$KUBE" "${KUBE_ENV[@]}" \
        unshare --mount --net --uts --ipc --cgroup --pid --fork --mount-proc inside/init >"$KUBE/logs/init" 2>&1 </dev/null &
    disown $!
    wait_until 30 pgrep -P $! >"$KUBE/pid" && kill $holder
}

kube_up() {
    local i
    must kube_down
    must mkdir -p "$KUBE"/{logs,home,volumes}
    must cp -r "$LS_ROOT/test/kubernetes/inside" "$KUBE"
    must save_images
    must chown -R $FIRST_ID:$FIRST_ID "$KUBE"
    must start_namespaces
    must within 300 test -e "$KUBE/ready"
    for i in 1 2 3 4; do must node_start $i; done
    volumes >"$LS_WORK/volumes.yaml"
    must quietly kubectl create --validate=false --filename "$LS_WORK/volumes.yaml"
    must within 600 kubectl wait --for condition=Ready node/node{1..4}
}

kube_down() {
    if kube_is_up; then
        kill -KILL "$(kube_pid)" && wait_until 120 test ! -e "/proc/$(kube_pid)" || return 1
    fi
    [ ! -e "$KUBE" ] || [ -e "$KUBE/inside/init" ] || die "$KUBE is not a folder of this test"
    rm -rf "$KUBE"
}
