# A node of the quick start's cluster gets a new address, and then its old one back for the next pages.
section operating/setup.md "Give a node a new address"
former=2
for number in 12 2; do
    step 2 "systemctl stop mariadb"
    must ip_in "${LS_SPACE[2]}" address del "$LS_NET.$former/24" dev eth0
    must ip_in "${LS_SPACE[2]}" address add "$LS_NET.$number/24" dev eth0
    must ip_in "${LS_SPACE[2]}" route replace default via "$LS_NET.254"
    ANSWER=y step 2 "lockstepctl move"
    says "db2 is Synced at $LS_NET.$number:4567"
    step 1 "lockstepctl status"
    says "healthy, 3 members"
    former=$number
done
