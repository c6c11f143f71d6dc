# A restore does not repeat a TRUNCATE on another server. It refuses --skip for rows, rows from outside,
# and a log that is damaged just after DDL.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/backup.sh"
test_begin
must cluster_start 1
must sql 1 "CREATE DATABASE t; USE t; INSTALL SONAME 'ha_federatedx'; CREATE TABLE a (id SERIAL);
    CREATE USER link@'127.0.0.1' IDENTIFIED BY 'x'; GRANT ALL ON t.* TO link@'127.0.0.1'"
must backs_up 0 1
must archive_all 1
must restores_to 0 3 --to latest
must node_start 3 --wsrep-new-cluster --require-secure-transport=OFF # the other server

link="(id SERIAL) ENGINE=FEDERATED CONNECTION='mysql://link:x@127.0.0.1:$(node_port 3)/t/a'"
must sql 1 "CREATE TABLE t.link $link; TRUNCATE t.link; INSERT INTO t.a VALUES (1); TRUNCATE t.a"
must client 1 --default-character-set=latin1 t <<<"CREATE TABLE caf"$'\xe9'" $link; TRUNCATE TABLE caf"$'\xe9'
must sql 3 "INSERT INTO t.a VALUES (1), (2)"
must sql 1 "INSERT INTO t.a VALUES (7)"
rows=$(status 1 wsrep_last_committed)
must archive_all 1

expect "--skip refuses a seqno with rows" restores_to 4 2 --to latest --skip "$rows"
expect "and says why" ctl_said "leaves out only DDL"
expect "its advice is taken" restores_to 0 2 --before "$rows" --dry-run
must restores_to 0 2 --to latest --skip "$rows-"
expect_same "the other server keeps its rows" 2 "$(sql 3 "SELECT COUNT(*) FROM t.a")"
must node_start 2 --wsrep-new-cluster
expect_same "a local table is truncated, and a range skips no rows" 7 "$(sql 2 "SELECT id FROM t.a")"

must sql 1 "INSTALL SONAME 'ha_sphinx'; CREATE TABLE t.outside (id BIGINT UNSIGNED NOT NULL, weight INT NOT NULL, query VARCHAR(99) NOT NULL,
    INDEX (query)) ENGINE=SPHINX CONNECTION='sphinx://127.0.0.1:$(node_port 3)/a'; ALTER TABLE t.outside ENGINE=InnoDB"
converted=$(status 1 wsrep_last_committed)
must archive_all 1
expect "rows that came from another engine stop the restore" restores_to 3 2 --to latest
expect "which says why" ctl_said "from outside the database.*--accept $converted"
expect "and goes on if the user accepts it" restores_to 0 2 --to latest --accept "$rows-$converted"

if [ "${PROFILE:-default}" != production ]; then # its log is encrypted
    segment=$LS_WORK/archive/log/1/lockstep-00000001.seg
    statement=$(grep -abo 'TRUNCATE t.a' "$segment" | cut -d: -f1 | tail -n 1)
    next_entry=$(grep -abo LSE "$segment" | awk -F: -v after="$statement" '$1 > after && !seen++ { print $1 }')
    must dd of="$segment" bs=1 seek="$next_entry" conv=notrunc status=none <<<XXX
    expect "damage between DDL and its outcome is not taken for the log's end" restores_to 4 2 --to latest
    expect "and is named" ctl_said "but was archived up to"
    expect "also by the list" exits_with 1 on 2 backup list "$LS_WORK/archive"
    expect "in its words" ctl_said "then the log is damaged"
fi
