# Nodes of release 0.3.0 leave CURRENT_USER in the log. A restore takes it for the statement's invoker.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/ctl.sh"
. "$(dirname "$0")/backup.sh"
test_begin
must "$LS_ROOT/scripts/build-release" 9404e66b
must cp "$LS_ROOT/build/releases/9404e66b/liblockstep.so" "$LS_WORK/provider.so"
must cluster_start 1
must sql 1 "CREATE USER boss@localhost IDENTIFIED BY 'Secret-pass-12'; GRANT ALL ON *.* TO boss@localhost WITH GRANT OPTION"
must backs_up 0 1
must client 1 --user=boss --password=Secret-pass-12 -e "GRANT SELECT, INSERT ON t.* TO CURRENT_USER;
    /*!50000 REVOKE INSERT ON t.* FROM current_user ( ) */; SET PASSWORD FOR CURRENT_USER() = PASSWORD('CURRENT_USER-pass-3')"
must archive_all 1
must restores_to 0 2 --to latest
must node_start 2 --wsrep-new-cluster
expect_same "the account has its privileges and its password" "$(sql 1 "SHOW GRANTS FOR boss@localhost")" "$(sql 2 "SHOW GRANTS FOR boss@localhost")"
