# The manual's procedure for a point release of MariaDB, from Debian's previous build to the installed one: it needs no SST, loses no
# write, and moves the writer once. dpkg would change this machine, so the test does on each host what the package's scripts do.
# shellcheck source=test/cluster/lib/machines.sh
. "$(dirname "$0")/lib/machines.sh"
test_begin
[ -x /etc/mysql/debian-start ] || test_skip "it needs Debian's start script"
installed=$(dpkg-query -W -f '${Version}' mariadb-server-core)
previous=$(apt-cache madison mariadb-server-core | awk '{ print $3 }' | grep -Fxv "$installed" | head -n 1)
dpkg --compare-versions "$previous" lt-nl "$installed" || test_skip "apt has no earlier build of mariadb-server-core"
(cd "$LS_WORK" && apt-get download -qq "mariadb-server-core=$previous" 2>/dev/null) || test_skip "apt cannot download $previous"
must dpkg-deb -x "$LS_WORK"/mariadb-server-core_*.deb "$LS_WORK/previous"
must install -D "$LS_WORK/previous/usr/sbin/mariadbd" "$LS_WORK/srv/mariadbd"
release_of() { sed 's/^[0-9]*://; s/-.*//' <<<"$1"; }
status_of() { query "$1" "SHOW STATUS LIKE '$2'" | cut -f 2; }
runs_release() { [ "$(query "$1" "SELECT SUBSTRING_INDEX(VERSION(), '-', 1)")" = "$(release_of "$2")" ]; }

must hosts_make 3
# The compression providers are tied to their release.
for i in 1 2 3; do must on $i sh -c "mount --bind /srv/mariadbd /usr/sbin/mariadbd && rm -f /etc/mysql/mariadb.conf.d/provider_*.cnf"; done
must server_up 1
must runs 0 1 init production
for i in 2 3; do must runs 0 $i join --yes "$(invitation 1)"; done
must runs_release 3 "$previous"
must query 1 "CREATE DATABASE shop; CREATE TABLE shop.item (id INT PRIMARY KEY)"
logs() { cat "$(server_log "$1")"; }
moves() { for i in 1 2 3; do logs $i | grep "db$i is the writer: "; done | wc -l; }
before=$(moves)

# install_server I NEIGHBOUR: which takes a write meanwhile.
install_server() {
    server_down "$1" && query "$2" "INSERT INTO shop.item VALUES ($1)" && on "$1" umount /usr/sbin/mariadbd && server_up "$1" &&
        on "$1" /etc/mysql/debian-start
}
# The commands of the procedure, in its order.
mapfile -t steps < <(sed -n '/^## Upgrade MariaDB to a point release/,/^## Upgrade MariaDB to a newer/s/^       //p' "$LS_ROOT/docs/operating/upgrade.md")
must [ "${#steps[@]}" -ge 5 ]
must [ "$(status_of 1 lockstep_writer)" = ON ]
for i in 2 3 1; do
    say "  db$i"
    logged=$(logs $i | wc -l)
    for step in "${steps[@]}"; do
        case $step in
        "lockstepctl test-server") ;; # see t_test_server.sh
        "apt "*) expect "the package is installed" install_server $i $((i % 3 + 1)) ;;
        "lockstepctl status") expect "$step" eventually runs 0 $i status ;;
        *) expect "$step" exits_with 0 on $i sh -c "$step" ;;
        esac
    done
    expect "it runs the new release" runs_release $i "$installed"
    expect "and has caught up by IST" eval "logs $i | tail -n +$((logged + 1)) | grep -q 'IST received'"
done
for i in 1 2 3; do expect_same "db$i has every write" 3 "$(query $i "SELECT COUNT(*) FROM shop.item")"; done
expect_same "the writer has moved once" $((before + 1)) "$(moves)"
expect "the nodes are equal" runs 0 1 verify
