# docs/operating/site.md, on the quick start's cluster of db1, db2 and db3 with row 1 in shop.item.
SITE=operating/site.md

have_role() {
    local i
    for i in $2; do until_true status_is "$i" lockstep_role "$1" || return 1; done
}

section $SITE "Set up a standby site"
must hosts_up 4 5 6
TOGETHER=1 shell "4 5 6" "apt install ./lockstep_*.deb"
for i in 4 5 6; do
    step 1 "lockstepctl invite"
    EDIT="s|lockstep1-\.\.\.|$(grep -o 'lockstep1-[A-Za-z0-9_-]*' "$LS_WORK/output")|" step $i "--replica --site"
done
must all_synced 1 2 3 4 5 6
step 4 "lockstepctl status"
says "db6.*replica"
expect "the standby has the row" has_items 6 1

section $SITE "Switch over while both sites run"
ANSWER=y step 2 "--site west"
EDIT='/^Make/d' prints "NODE  SITE"
expect "db4 to db6 vote" have_role voter "4 5 6"
expect "and take writes" ask 5 "INSERT INTO shop.item VALUES (2)"
EXIT=1 shell 1 "mariadb -e 'INSERT INTO shop.item VALUES (0)'"
says "This node is a replica"
ANSWER=y step 2 "--site default"
expect "db1 to db3 vote again" have_role voter "1 2 3"

section $SITE "Take over when the first site is gone"
must ask 1 "INSERT INTO shop.item VALUES (3)"
for i in 4 5 6; do must has_items $i 1,2,3; done
must spaces_split 4 5 6
must ask 1 "INSERT INTO shop.item VALUES (4444)"
for i in 1 2 3; do must has_items $i 1,2,3,4444; done
for i in 1 2 3; do machine_kill $i; done
for i in 4 5 6; do must until_true status_is $i wsrep_cluster_status non-Primary; done
ANSWER=y step 4 "lockstepctl recover"
ANY_NUMBER=1 EDIT='/^Its last/d; s/from db4/from .../; s/2026-[^.]*/.../' prints "Its last commit"
EXIT=1 step 4 "lockstepctl status"
says "db1.* missing"
expect "the new site takes writes" ask 6 "INSERT INTO shop.item VALUES (5)"

section $SITE "Bring the old site back"
must spaces_join # not before the takeover: the sockets of the killed servers would still deliver the last row
for i in 1 2 3; do must host_boot $i; done
for i in 1 2 3; do
    must until_true on $i sh -c "journalctl -u mariadb | grep -q 'would be lost'"
    step $i journalctl
    ANY_NUMBER=1 EDIT='s/^/.../' prints "Not joining"
    discard=$(grep -oE 'log\.discard=[0-9a-f-]+:[0-9]+' "$LS_WORK/output" | tail -n 1)
    EDIT="s/10483/$(sed -n 's/.*commits of seqnos \([0-9]*\).*/\1/p' "$LS_WORK/output" | tail -n 1)/" \
        borrow $SITE "Merge the commits of two sites" $i "lockstepctl log --rows"
    says 4444
    shell $i "options=\$(my_print_defaults --mysqld | sed -n 's/^--wsrep.provider.options=//p' | tail -n 1)
        printf '[mysqld]\nwsrep_provider_options=\"%s\"\n' \"\$options;$discard\" >/etc/mysql/mariadb.conf.d/99-zz-discard.cnf"
    step $i "systemctl restart"
    shell $i "rm /etc/mysql/mariadb.conf.d/99-zz-discard.cnf"
done
must all_synced 1 2 3 4 5 6
expect "the old site is the standby" have_role replica "1 2 3"
expect "with the rows of the new one" has_items 1 1,2,3,5
ANSWER=y borrow $SITE "Switch over while both sites run" 1 "--site default"
expect "and takes writes after a switchover" ask 1 "INSERT INTO shop.item VALUES (6)"
