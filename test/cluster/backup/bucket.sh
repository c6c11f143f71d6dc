# shellcheck shell=bash
# SeaweedFS as an S3 server on the loopback, with the bucket `backups`. It takes the ports of node 5. Source it after backup.sh.

weed=$("$LS_ROOT/scripts/install-seaweedfs") || exit 77 # skipped; the script has said why
S3_KEY=lockstep-test
S3_SECRET=Secret/of+the.store

s3_endpoint() { echo "http://127.0.0.1:$(port_of 5 6)"; }
# s3 METHOD PATH [CURL ARG...]: one request as a user would make it.
s3() {
    curl --silent --fail --max-time 20 --noproxy '*' --aws-sigv4 aws:amz:us-east-1:s3 --user "$S3_KEY:$S3_SECRET" \
        --header 'x-amz-content-sha256: UNSIGNED-PAYLOAD' --request "$1" "${@:3}" "$(s3_endpoint)/backups$2"
}
# s3_names PREFIX: the first thousand.
s3_names() { s3 GET "/?list-type=2&prefix=${1//\//%2F}" | grep -o '<Key>[^<]*' | cut -c6-; }
store_takes_writes() { { s3 GET '/?list-type=2' || s3 PUT ''; } >/dev/null && s3 PUT /ready --data-binary x >/dev/null; }

# store_start [ARG...]: it binds only to 127.0.0.1, and reports to nobody.
store_start() {
    local dir=$LS_WORK/store
    mkdir -p "$dir/data" || return 1
    cat >"$dir/s3.json" <<JSON
{"identities": [{"name": "test", "actions": ["Admin", "Read", "Write", "List"],
                 "credentials": [{"accessKey": "$S3_KEY", "secretKey": "$S3_SECRET"}]}]}
JSON
    (cd "$dir" && exec env -i HOME="$dir" setsid "$weed" -logtostderr server -dir="$dir/data" -ip=127.0.0.1 -ip.bind=127.0.0.1 \
        -master.telemetry=false -master.volumeSizeLimitMB=512 -master.raftHashicorp -volume.max=30 -volume.preStopSeconds=0 \
        -master.port="$(port_of 5 0)" -master.port.grpc="$(port_of 5 1)" -volume.port="$(port_of 5 2)" \
        -volume.port.grpc="$(port_of 5 3)" -filer.port="$(port_of 5 4)" -filer.port.grpc="$(port_of 5 5)" \
        -s3 -s3.port="$(port_of 5 6)" -s3.port.grpc="$(port_of 5 7)" -s3.port.iceberg=0 -s3.config="$dir/s3.json" \
        -filer.localSocket="$dir/filer.sock" -s3.localSocket="$dir/s3.sock" "$@" 9>&- >>"$dir/log" 2>&1) &
    LS_PID["store"]=$!
    disown $!
    wait_until 120 store_takes_writes || { tail -n 20 "$dir/log" && false; }
}
store_kill() {
    server_end_session "${LS_PID["store"]}"
    unset "LS_PID[store]"
}

# The files that a machine needs to reach the archive.
bucket_files() {
    printf '[default]\r\naws_access_key_id = %s\r\naws_secret_access_key = %s\r\n' "$S3_KEY" "$S3_SECRET" >"$LS_WORK/credentials"
    echo "1;$(openssl rand -hex 32)" >"$LS_WORK/archive.key"
    chmod 600 "$LS_WORK/credentials" "$LS_WORK/archive.key"
}
# bucket_group URL: the options for an encrypted archive there.
bucket_group() {
    printf '%s\n' '[lockstepctl]' "archive-dir=$1" "s3-endpoint=$(s3_endpoint)" "s3-credentials-file=$LS_WORK/credentials" \
        "archive-key-file=$LS_WORK/archive.key"
}
