# shellcheck shell=bash
# A cluster of 0.8.0, which has this release's format, is upgraded under writes. Two of three serve in each mix, and a node can go back.
# shellcheck source=test/cluster/upgrades.sh
. "$(dirname "$0")/upgrades.sh"
test_begin
must with_plugin
cluster_of_release a5b87ebf

# changes NODE: DDL, an account, and rows with a sequence and a generated column, from that node.
changes() {
    local db=d$round
    must sql "$1" "CREATE DATABASE $db; USE $db; CREATE USER $db IDENTIFIED BY 'secret'; CREATE SEQUENCE s;
        CREATE TABLE r (id INT PRIMARY KEY DEFAULT NEXTVAL(s), at TIMESTAMP, k TEXT UNIQUE, d DATE AS (DATE(at)) STORED, q DOUBLE AS (id / 7) STORED);
        SET time_zone = '+09:00'; INSERT INTO r (at) VALUES ('2026-01-01 01:00:00'); ALTER TABLE r ADD n INT, ALGORITHM=COPY; CREATE VIEW v AS SELECT id FROM r"
    expect "node$1's changes reach all nodes" tables_equal "1 2 3" "$db.r" mysql.global_priv
}

swap stop 1 2
changes 1
swap kill 2 3
changes 3
swap kill 3 1 "$old"
swap stop 1 3 "$old"
changes 2

must order_note
for i in 1 2 3; do node_kill $i; done
node_launch 1 "$old"
node_launch 2
for i in 1 2; do expect "after a crash of all, node$i serves without the third" node_wait $i 120; done
must sql 2 "INSERT INTO t.k VALUES ('after the crash')"
must node_start 3
expect "in the same history, and not behind" order_kept "1 2 3"
swap stop 1 2
changes 1
expect "verify finds the nodes equal" ctl_exits 0 1 verify
