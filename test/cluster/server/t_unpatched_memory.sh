# With server.patches=no, the server's code, tables and pointers to code are those of a server under galera-4. The same
# comparison finds the patches of server.patches=yes. The symbols of that mode are in MariaDB's headers for plugins.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
galera=/usr/lib/galera/libgalera_smm.so
test_begin
need nm
PROVIDER=$galera must node_prepare 1
NODE_OPTIONS="server.patches=no" must node_prepare 2
NODE_OPTIONS="server.patches=yes" must node_prepare 3
alone=(--wsrep-new-cluster --wsrep-cluster-address=gcomm:// --log-bin=bin)
node_launch 1 "${alone[@]}" --wsrep-provider=$galera
node_launch 2 "${alone[@]}"
node_launch 3 "${alone[@]}"
for i in 1 2 3; do
    must node_wait $i 60
    must sql $i "CREATE DATABASE d; USE d; CREATE TABLE p (i INT PRIMARY KEY AUTO_INCREMENT, v INT); CREATE SEQUENCE s NOCACHE;
        CREATE TABLE c (i INT, FOREIGN KEY (i) REFERENCES p (i) ON DELETE CASCADE);
        INSERT INTO p (v) VALUES (NEXTVAL(s)), (2); BEGIN; INSERT INTO c VALUES (1); SAVEPOINT a; DELETE FROM p; ROLLBACK TO a; COMMIT;
        ALTER TABLE p ADD KEY (v); FLUSH TABLES WITH READ LOCK; UNLOCK TABLES"
    "$LS_ROOT/test/cluster/server/server_memory.py" "$(node_pid $i)" >"$LS_WORK/memory$i" || die "cannot read the memory of node$i"
done
has() { grep -q "$2" "$LS_WORK/memory$1"; }
for part in '^digest ' '^table _ZTV10MDL_ticket' '^variable=error_handler_hook' '^engine InnoDB '; do
    expect "the comparison covers $part" has 1 "$part"
done
expect_silent "without patches nothing differs from the server under galera-4" diff "$LS_WORK/memory1" "$LS_WORK/memory2"
diff "$LS_WORK/memory1" "$LS_WORK/memory3" >"$LS_WORK/memory_patched"
for part in 'pages ' 'table _ZTV.* provider.so' 'variable=error_handler_hook.* provider.so' 'engine InnoDB .* provider.so'; do
    expect "with patches it finds $part" has _patched "^> $part"
done

public=$(sed -n '/ public_symbols\[\] = /,/^};/p' "$LS_ROOT/plugin/provider/mariadb/server/abi/symbols.c" | grep -o '"[^"]*"' | tr -d '"')
undeclared() {
    local name
    for name in $public; do grep -rqw --exclude-dir=private "$name" /usr/include/mariadb/server || echo "$name"; done
}
expect "the list of public symbols is found" grep -qx my_convert <<<"$public"
expect_silent "and the headers for plugins declare each" undeclared
