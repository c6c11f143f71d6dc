# shellcheck shell=bash
# `lockstepctl log` prints values as the server does, and explains a time or a table that can match nothing.
# shellcheck source=test/cluster/backup/undo.sh
. "$(dirname "$0")/backup/undo.sh"
test_begin
NODE_OPTIONS="gcache.size=8M"
must cluster_start 1
commit 1 "CREATE DATABASE t; CREATE TABLE t.v (i4 INET4, i6 INET6 PRIMARY KEY, u UUID, a TEXT CHARSET utf16, b CHAR(9) CHARSET utf16le,
        c VARCHAR(9) CHARSET ucs2, d CHAR(9) CHARSET utf32, password TEXT);
    INSERT INTO t.v VALUES ('65.66.67.68', '4142:4344:4546:4748:494a:4b4c:4d4e:4f50', '41424344-4546-4748-894a-4b4c4d4e4f50', '慢捤', '慢', '慢', '慢', ''),
        ('0.0.0.0', '::', UUID(), 'é😀', 'a😀', '', 'é😀', ''), (NULL, '::ffff:1.2.3.4', '018f0000-0000-7000-8000-000000000000', '', '', '', '', ''),
        (NULL, '1:0:2:3:4:5:6:0', NULL, '', '', '', '', ''), (NULL, '1:0:0:2::', NULL, '', '', '', '', ''), (NULL, '::1', NULL, '', '', '', '', '')"
inserted=$seqno
must ctl_exits 0 1 log --seqno "$seqno" --rows --json
expect_same "addresses, UUIDs and wide texts read as in a query" \
    "$(client 1 --default-character-set=utf8mb4 -N -e "SELECT * FROM t.v" | sort)" \
    "$(tail -n +2 "$LS_WORK/ctl.out" | python3 -X utf8 -c 'import json, sys
for line in sys.stdin: print(*("NULL" if v is None else v for v in json.loads(line)["after"].values()), sep="\t")' | sort)"

commit 1 "UPDATE t.v SET password='secret' WHERE i6='::1'"
morning=XXX$(($(date -u +%-H) - 8)) # a zone in which it is eight o'clock
TZ=$morning must ctl_exits 0 1 log --since 23:50 --until 11:00
expect "a time of day that is still to come is yesterday's" ctl_said "23:50 is taken as yesterday"
expect "a masked UPDATE keeps its WHERE" ctl_said "SET password=<masked> WHERE i6='::1'"
TZ=$morning must ctl_exits 0 1 log --since 23:50 --until 23:55
expect "the end moves with it" ctl_said "No transaction matches"
must ctl_exits 0 1 log --since 2099-01-01
expect "a date in the future is named" ctl_said "in the future"
must ctl_exits 0 1 log --table t.%
expect "so is a wildcard that is none" ctl_said 'only wildcard is DB\.\*'
must ctl_exits 0 1 log --table my.db.orders
expect "and a database with a dot, which needs backticks" ctl_said "first dot ends"
must sql 1 "CREATE DATABASE \`my.db\`; CREATE TABLE \`my.db\`.orders (id INT PRIMARY KEY); INSERT INTO \`my.db\`.orders VALUES (4711)"
must ctl_exits 0 1 log --table "\`my.db\`.orders"
expect "with them it is found" ctl_said 'VALUES \(4711\)'

has_left_log() { sql 1 "UPDATE t.v SET password = UUID() WHERE i6 = '::'" && sleep 2 && ctl_exits 3 1 undo "$inserted" --dry-run >/dev/null; }
commit 1 "CREATE TABLE t.big (id INT PRIMARY KEY, b LONGBLOB)"
for i in $(seq 12); do commit 1 "INSERT INTO t.big VALUES ($i, REPEAT('x', 1 << 20))"; done
must wait_until 200 has_left_log
expect "undo names gcache.size when the log does not reach back" ctl_said "gcache.size limits the log of node1 to 8.0 MiB"
