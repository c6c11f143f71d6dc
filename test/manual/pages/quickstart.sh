# docs/quickstart.md. It leaves a cluster of db1, db2 and db3 with row 1 in shop.item, on which the next pages build.
must hosts_up 1 2 3
section quickstart.md "Quick start"
untested scripts/package "test/manual/run has run it"
TOGETHER=1 step "1 2 3" "apt install ./"
step 1 "lockstepctl init"
prints "is running, with"
for i in 2 3; do
    step 1 "lockstepctl invite"
    prints "lockstepctl join"
    shell $i "$(cat "$LS_WORK/output")"
    EDIT="s/2/$i/g" prints "has joined"
done
for i in 1 2 3; do
    step $i "lockstepctl status"
    prints "healthy, 3 members"
    expect "db$i serves the live page" route_is $i /ui 200
    expect "db$i runs the scrub, also after a boot" on $i sh -c 'systemctl is-enabled --quiet lockstep-scrub && systemctl is-active --quiet lockstep-scrub'
done
step 1 "CREATE DATABASE shop"
step 3 "SELECT * FROM shop.item"
says '^1$'
untested "apt install haproxy" "proxy.sh runs it"

section operating/setup.md "The list of nodes"
step 2 "lockstepctl join"
says "Newer members were added"
