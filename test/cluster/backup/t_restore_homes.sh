# A server with InnoDB's and Aria's files outside of its data directory, and a table with a DATA DIRECTORY, is tested and restored
# under its own option file. A statement whose user variable the log lacks is refused. A copy that is behind the
# position that the server reported is replayed from its own.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/backup.sh"
profile_without binlog "with it, the log has the user variables"
profile_without log_key "the test edits a record of the archive"
need zstd
test_begin
must cluster_start 1
must node_stop 1
data=$(node_dir 1)/data homes=$LS_WORK/homes store=file://$LS_WORK/archive
mkdir -p "$homes"/{system,redo,undo,aria,table}
mv "$data/ibdata1" "$homes/system" && mv "$data/ib_logfile0" "$homes/redo" && mv "$data"/aria_log* "$homes/aria"
find "$data" -maxdepth 1 -name 'undo0*' -exec mv {} "$homes/undo" \;
server_owns "$homes"
printf '%s\n' '[mysqld]' "innodb-data-home-dir=$homes/system" "innodb-log-group-home-dir=$homes/redo" \
    "innodb-undo-directory=$homes/undo" "aria-log-dir-path=$homes/aria" '[lockstepctl]' "archive-dir=$store" >>"$(node_dir 1)/my.cnf"
must node_start 1 --wsrep-new-cluster
must sql 1 "CREATE DATABASE t; CREATE TABLE t.far (id INT PRIMARY KEY, v TEXT) DATA DIRECTORY '$homes/table' COMMENT 'far';
    INSERT INTO t.far VALUES (1, 'one'); CREATE TABLE t.told (id INT PRIMARY KEY, v TEXT);
    CREATE TRIGGER t.tells BEFORE INSERT ON t.told FOR EACH ROW SET NEW.v = @who"
must exits_with 0 connected 1 backup
must sql 1 "SET GLOBAL wsrep_provider_options = 'ddl.unsafe=report'" # else the statements with variables are refused
must sql 1 "SET binlog_format = STATEMENT; INSERT INTO t.far VALUES (2, CONCAT('a@b', @@version_comment IS NULL))"
sound=$(status 1 wsrep_last_committed)
must exits_with 0 on 1 archive --once
expect "its backup passes the test" eventually eval "exits_with 0 on 1 archive --once && exits_with 0 connected 1 backup test --wait 0"

# The first backup's files, under the record of a later one.
must exits_with 0 connected 1 backup
records=("$LS_WORK"/archive/backups/*)
zstd -dc "${records[@]}" | jq -s '.[1] + {layers: .[0].layers, began_at: .[0].began_at, log_after: .[0].log_after}' >"$LS_WORK/record"
must zstd -qf "$LS_WORK/record" -o "${records[1]}"
expect "so does one that lacks its last commits" exits_with 0 connected 1 backup test --backup "${records[1]##*/}"
rm "${records[1]}"

must sql 1 "SET binlog_format = STATEMENT, @who = 'me'; INSERT INTO t.told VALUES (1, ''); INSERT INTO t.far VALUES (3, @who)"
must node_stop 1
must exits_with 0 on 1 archive --once
copies() { exits_with "$1" on 1 restore --datadir "$LS_WORK/copy" --yes "${@:2}"; }
expect "a statement with a user variable is refused" copies 4 --to latest
expect "by its seqno" ctl_said "seqno $((sound + 2)) was replicated as a statement"
expect "so is one whose trigger reads one" copies 3 --before $((sound + 2))
expect "by name" grep -qF " tells " "$LS_WORK/ctl.err"
expect "the advice passes them" copies 0 --to latest --accept $((sound + 1))-$((sound + 2))
expect "a copy names the options that do not suit it" ctl_said "without this machine's innodb_log_group_home_dir"

rm -rf "$data"
restores() { exits_with "$1" on 1 restore --datadir "$data" --before $((sound + 1)) --yes; }
expect "the old system tablespace is not overwritten" restores 4
expect "and is named" ctl_said "$homes/system/ibdata1 exists"
rm -rf "${homes:?}"/*
expect "without the old files it restores" restores 0
expect "and says which table has moved" ctl_said "The table t/far is restored into the data directory"
must node_start 1 --wsrep-new-cluster
expect_same "the server starts with its options, and has the rows" "one a@b0" "$(sql 1 "SELECT v FROM t.far" | xargs)"
