# shellcheck shell=bash
# An archive that a release's own provider and lockstepctl have written is restored whole: its backup, and the rows and DDL of its log.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
# shellcheck source=test/cluster/lib/backup.sh
. "$(dirname "$0")/lib/backup.sh"
profile_without encryption "0.2.0 cannot back up encrypted tables"
profile_without mariabackup "0.2.0 sends that password with another name"
# VERSION:COMMIT. 0.1.0 had no archive.
releases=(0.2.0:983d4120 0.3.0:9404e66b 0.4.0:8ca7683f 0.5.0:7bb769e1 0.6.0:271ca7f7 0.7.0:e467087f 0.8.0:a5b87ebf)
test_begin

contents() { sql "$1" "SHOW CREATE TABLE t.a; SELECT * FROM t.a ORDER BY id; SELECT * FROM t.b; SHOW CREATE VIEW t.v; SHOW GRANTS FOR boss@localhost"; }
has_log() { CTL=$released on 1 archive "$1" --once >/dev/null && exits_with 0 on 1 log --from "$1" --seqno "$(status 1 wsrep_last_committed)"; }

for release in "${releases[@]}"; do
    must cluster_of_old_tools "${release#*:}"
    archives=("$LS_WORK/plain-${release#*:}")
    [ "${release%:*}" = 0.2.0 ] || archives+=("file://$LS_WORK/packed-${release#*:}")
    must sql 1 "CREATE DATABASE t; CREATE TABLE t.a (id INT PRIMARY KEY, v VARCHAR(20)); INSERT INTO t.a VALUES (1, 'backup'), (2, 'gone');
        CREATE USER boss@localhost IDENTIFIED BY 'Secret-pass-12'; GRANT ALL ON *.* TO boss@localhost WITH GRANT OPTION"
    for archive in "${archives[@]}"; do CTL=$released must exits_with 0 connected 1 backup "$archive"; done

    # The view and the statement under LOCK TABLES are held. Up to 0.3.0 the log has CURRENT_USER in place of the account.
    must sql 1 "INSERT INTO t.a VALUES (3, 'log'); DELETE FROM t.a WHERE id = 2; CREATE VIEW t.v AS SELECT id FROM t.a;
        LOCK TABLES t.a WRITE; ALTER TABLE t.a ADD n INT DEFAULT 7; UNLOCK TABLES; CREATE TABLE t.b (id INT PRIMARY KEY) SELECT id FROM t.a"
    must client 1 --user=boss --password=Secret-pass-12 -e "GRANT SELECT, INSERT ON t.* TO CURRENT_USER;
        /*!50000 REVOKE INSERT ON t.* FROM current_user ( ) */; SET PASSWORD FOR CURRENT_USER() = PASSWORD('CURRENT_USER-pass-3')"
    must sql 1 "UPDATE t.a SET n = id"
    for archive in "${archives[@]}"; do must eventually has_log "$archive"; done
    expected=$(contents 1)
    node_kill 1

    for archive in "${archives[@]}"; do
        new_machine 2
        expect "${release%:*}: $archive is restored" exits_with 0 on 2 restore "$archive" --datadir "$(node_dir 2)/data" --to latest --yes
        must node_start 2 --wsrep-new-cluster
        expect_same "  with all rows, definitions and privileges" "$expected" "$(contents 2)"
        expect "  and takes writes" sql 2 "INSERT INTO t.a (id) VALUES (4)"
        node_kill 2
    done
done
