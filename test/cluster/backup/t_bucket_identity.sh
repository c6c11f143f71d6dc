# A web identity token in place of a key, and server-side encryption, in a store that demands both.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/backup.sh"
. "$(dirname "$0")/backup/strict_store.sh"
test_begin
must cluster_start 1
must strict_store_start
must sql 1 "CREATE DATABASE t; CREATE TABLE t.a (id INT PRIMARY KEY)"
sts=http://127.0.0.1:$(port_of 5 6)
token_of() { echo "e30.$(printf '{"sub":"%s"}' "$1" | basenc --base64url | tr -d =).c2ln" >"$LS_WORK/token"; }
trust() { steer "trust/arn:aws:iam::1:role%2Fa+b/$1"; }
# refuses REGEX OPTION...
refuses() { ! connected 1 backup --archive-retry-time 0 "${@:2}" >"$LS_WORK/said" 2>&1 && grep -E -- "$1" "$LS_WORK/said"; }
reaches_the_end() { eventually is_archived 1 "$(status 1 wsrep_last_committed)"; }

expect "a token beside a key is refused" refuses "both set" --s3-web-identity-token-file "$LS_WORK/token"
printf '%s\n' s3-credentials-file= "s3-web-identity-token-file=$LS_WORK/token" s3-role-arn=arn:aws:iam::1:role/a+b \
    "s3-sts-endpoint=$sts" s3-sse=aws:kms s3-sse-kms-key-id=alias/db >>"$(node_dir 1)/my.cnf"
expect "so is a missing token" refuses "cannot use s3-web-identity-token-file"
token_of first
expect "a missing endpoint" refuses "needs s3-role-arn and s3-sts-endpoint" --s3-sts-endpoint=
expect "an endpoint without a scheme" refuses "s3-sts-endpoint must be" --s3-sts-endpoint "${sts#*//}"
expect "a reply without a key" refuses "no usable key" --s3-sts-endpoint "$sts/_/page/1000"
expect "an unknown method" refuses "s3-sse must be" --s3-sse aes
expect "a key for a method that has none" refuses "needs s3-sse=aws:kms" --s3-sse AES256
expect "a key with a line break" refuses "ID, alias or ARN" --s3-sse-kms-key-id $'a\nb'
expect "and a token that the role does not trust" refuses "gives no key for the token"
must trust first
must steer encryption/aws:kms/alias%2Fdb
expect "the store refuses an upload without encryption" refuses "permissions of s3-role-arn" --s3-sse= --s3-sse-kms-key-id=

must steer count/refusals >/dev/null
expect "a backup works with the token" exits_with 0 connected 1 backup
archiver_start 1
must sql 1 "INSERT INTO t.a VALUES (1)"
expect "so does the archiver" reaches_the_end
expect_same "and no request was refused" 0 "$(steer count/refusals)"

token_of second
must trust second
must steer_key second
must sql 1 "INSERT INTO t.a VALUES (2)"
expect "the archiver goes on when its key has expired and the token is rotated" reaches_the_end
archiver_kill 1
must steer count/exchanges >/dev/null
must exits_with 0 on 1 backup list
expect_same "one key serves all requests of a command" 1 "$(steer count/exchanges)"

must steer doubt/2
expect "a token that STS calls invalid for a moment is sent again" exits_with 0 on 1 backup list
must steer doubt/1000
expect "until the time for retries is over" refuses InvalidIdentityToken
must steer doubt/0

must steer encryption/AES256
expect "AES256 needs no key" exits_with 0 connected 1 backup --incremental --s3-sse AES256 --s3-sse-kms-key-id=
