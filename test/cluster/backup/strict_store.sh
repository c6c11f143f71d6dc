# shellcheck shell=bash
# strict_store.py on a port of node 5, as the archive of node 1. Source it after backup.sh.

# steer COMMAND/ARGUMENT...
steer() { curl --silent --fail --max-time 60 --noproxy '*' "http://127.0.0.1:$(port_of 5 6)/_/$1"; }
# key_file NAME: the temporary key that `steer_key NAME` makes the valid one.
key_file() { printf 'aws_access_key_id=%s\naws_secret_access_key=a/b+c\naws_session_token=%s+/=\n' "$1" "$1" >"$LS_WORK/credentials"; }
steer_key() { steer "key/$1/a%2Fb+c/$1+%2F="; }

strict_store_start() {
    setsid python3 "$LS_ROOT/test/cluster/programs/strict_store.py" "$(port_of 5 6)" 9>&- 2>>"$LS_WORK/store.log" &
    # shellcheck disable=SC2034 # for scripts/lib
    LS_PID["store"]=$!
    disown $!
    echo "1;$(openssl rand -hex 32)" >"$LS_WORK/archive.key"
    printf '%s\n' '[lockstepctl]' archive-dir=s3://backups/one "s3-endpoint=http://127.0.0.1:$(port_of 5 6)" \
        "s3-credentials-file=$LS_WORK/credentials" "archive-key-file=$LS_WORK/archive.key" >>"$(node_dir 1)/my.cnf"
    wait_until 30 steer_key first
}
