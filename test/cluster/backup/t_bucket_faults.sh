# An S3 store that is misconfigured, throttles, cuts and damages requests, or stalls: each gives a clear error or is outlasted,
# and holds no commit up. Listings of several pages, TLS, and a backup that stock tools read.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/backup.sh"
. "$(dirname "$0")/backup/bucket.sh"
need zstd mbstream
other_engines keep
test_begin
profile_has log_key && plain=no || plain=yes
mkdir "$LS_WORK/store"
must openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=store -addext subjectAltName=IP:127.0.0.1 \
    -keyout "$LS_WORK/store/tls.key" -out "$LS_WORK/store/tls.pem" 2>/dev/null
must store_start -s3.port.https="$(port_of 5 8)" -s3.key.file="$LS_WORK/store/tls.key" -s3.cert.file="$LS_WORK/store/tls.pem"
setsid python3 "$LS_ROOT/test/cluster/backup/bad_store.py" "$(port_of 5 9)" "$(port_of 5 6)" "$LS_WORK/requests" 9>&- 2>/dev/null &
LS_PID[proxy]=$!
disown $!
bad=(--s3-endpoint "http://127.0.0.1:$(port_of 5 9)")
must cluster_start 1
bucket_files
bucket_group s3://backups/one >>"$(node_dir 1)/my.cnf"
must sql 1 "CREATE DATABASE t; CREATE TABLE t.a (id INT PRIMARY KEY); INSERT INTO t.a VALUES (1)"
# fails CODE REGEX ARG...: and prints no secret.
fails() { exits_with "$1" connected 1 "${@:3}" && ctl_said "$2" && ! grep -qF -e "$S3_SECRET" -e wrong-secret "$LS_WORK"/ctl.{out,err}; }

printf 'AWS_ACCESS_KEY_ID=%s\nAWS_SECRET_ACCESS_KEY="wrong-secret"\n' "$S3_KEY" >"$LS_WORK/wrong"
echo "1;$(openssl rand -hex 32)" >"$LS_WORK/wrong.key"
expect "there is no default endpoint" eval "exits_with 2 $(ctl_program) --no-defaults backup list s3://backups/one && ctl_said 'needs s3-endpoint'"
expect "a password in the endpoint is refused" fails 2 "s3-endpoint must be" backup --s3-endpoint "http://a:wrong-secret@127.0.0.1:$(port_of 5 6)"
expect "so is a prefix that would need escapes" fails 2 "the prefix" backup "s3://backups/a b"
expect "and a file without a key" fails 2 "aws_access_key_id" backup --s3-credentials-file "$LS_WORK/wrong.key"
expect "a wrong secret is named" fails 3 "HTTP 403 SignatureDoesNotMatch" backup --s3-credentials-file "$LS_WORK/wrong"
expect "so is a missing bucket" fails 3 "NoSuchBucket" backup list s3://nowhere
expect "and a closed port" fails 3 "[Cc]onnect" backup --s3-endpoint "http://127.0.0.1:$(port_of 4 0)" --archive-retry-time 1
expect "an unknown certificate is refused" fails 3 "s3-ca-file" backup --s3-endpoint "https://127.0.0.1:$(port_of 5 8)"
expect "with its CA, a backup goes over TLS, past the environment's proxy" eval "https_proxy=http://127.0.0.1:$(port_of 4 0) \
    exits_with 0 connected 1 backup --s3-endpoint https://127.0.0.1:$(port_of 5 8) --s3-ca-file $LS_WORK/store/tls.pem"
for command in backup "backup list" "archive --once" "backup prune --yes"; do
    # shellcheck disable=SC2086 # its words
    expect "$command refuses another key" fails 3 "another key" $command --archive-key-file "$LS_WORK/wrong.key"
done
expect "so does a restore" fails 4 "another key" restore --to latest --datadir "$LS_WORK/never" --yes --archive-key-file "$LS_WORK/wrong.key"

# More than the requests in flight can hold, in a table that mariabackup copies under its locks.
must sql 1 "CREATE TABLE t.m (v BLOB) ENGINE=MyISAM; INSERT INTO t.m SELECT REPEAT('m', 60000) FROM t.seq_1_to_2500"
touch "$LS_WORK/requests.hold"
mkdir "$LS_WORK/spill"
TMPDIR=$LS_WORK/spill connected 1 backup "${bad[@]}" --archive-streams 12 >"$LS_WORK/held" 2>&1 &
backup=$!
has_copied() { grep -qs 'completed OK' "$LS_WORK"/spill/*/mariabackup.txt; }
expect "while the store takes no upload, mariabackup ends" wait_until 60 has_copied
expect "and the node commits" sql_within 20 1 "INSERT INTO t.a VALUES (2)"
expect "the backup still runs, without a secret among its arguments" eval "pid_alive $backup && ! ps -o args= --ppid $backup | grep -qF '$S3_SECRET'"
rm "$LS_WORK/requests.hold"
expect "it ends well, although every third request fails" wait $backup
expect_silent "and leaves no temporary file" ls -A "$LS_WORK/spill"

# Foreign objects before the log's own make its listing longer than a page.
must s3 PUT '/one/log/1/0-[0001-1100]' --data-binary x >/dev/null
must s3 PUT '/one/data/20200101T000000Z-0123456789abcdef/stream.0000[0000-1100]' --data-binary x >/dev/null
for n in 3 4 5; do
    must sql 1 "INSERT INTO t.a VALUES ($n)"
    expect "the archiver outlasts such failures" exits_with 0 on 1 archive --once "${bad[@]}"
done
new_machine 2
bucket_group s3://backups/one >>"$(node_dir 2)/my.cnf"
expect "so does a restore" exits_with 0 on 2 restore --to latest --datadir "$(node_dir 2)/data" --yes "${bad[@]}"
must node_start 2 --wsrep-new-cluster
expect_same "which has everything" "5 2500" "$(sql 2 "SELECT COUNT(*) FROM t.a; SELECT COUNT(*) FROM t.m" | xargs)"
node_kill 2
expect_same "every kind of failure has occurred" "cut damaged failed throttled unanswered" \
    "$(cut -d ' ' -f 2 "$LS_WORK/requests" | grep -v None | sort -u | xargs)"
expect "prune removes an abandoned upload" exits_with 0 on 1 backup prune --keep 1 --yes
expect_same "with all its pages" 1 "$(s3_names one/data/ | cut -d / -f 3 | sort -u | wc -l)"

printf 'archive-key-file=\n' >>"$(node_dir 1)/my.cnf"
expect "without the key nothing is read" fails 3 "archive-key-file is not set" backup list
if [ "$plain" = no ]; then
    expect "an encrypted log goes into no archive without a key" fails 3 "needs archive-key-file" backup s3://backups/two
    exit
fi
must exits_with 0 connected 1 backup s3://backups/two
mkdir "$LS_WORK/stock"
for name in $(s3_names two/data/ | grep stream); do s3 GET "/$name"; done | zstd -d | mbstream -x -C "$LS_WORK/stock"
expect "stock tools read a full backup" eval "mariabackup --prepare --target-dir=$LS_WORK/stock 2>&1 | grep -q 'completed OK'"
