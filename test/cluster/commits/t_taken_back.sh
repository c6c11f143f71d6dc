# What a client's own server has taken back, by ROLLBACK TO SAVEPOINT or since a statement failed in the middle, is nowhere. Without a
# binlog the server itself leaves it in what the others get, as with galera-4.
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE d"
must sql 1 "CREATE TABLE d.t (id INT AUTO_INCREMENT PRIMARY KEY, k INT UNIQUE, b BLOB)"
must sql 1 "INSERT INTO d.t (k) VALUES (1)"
must client 1 --delimiter=/ -e "CREATE FUNCTION d.f() RETURNS INT BEGIN INSERT INTO d.t (k) VALUES (90); SAVEPOINT a; INSERT INTO d.t (k) VALUES (91); ROLLBACK TO SAVEPOINT a; RETURN 1; END"
must client 1 --delimiter=/ -e "CREATE FUNCTION d.g() RETURNS INT BEGIN SAVEPOINT a; INSERT INTO d.t (k) VALUES (91); ROLLBACK TO SAVEPOINT a; RETURN 1; END"

# what, the rows that it leaves, statements: each in a connection of its own
after() {
    local what=$1 rows=$2
    shift 2
    printf '%s;\n' "$@" | client 1 --batch --force >/dev/null 2>&1
    expect_same "$what: the rows" "$rows" "$(sql 1 "SELECT GROUP_CONCAT(k ORDER BY k) FROM d.t")"
    expect "$what: the same on the other server" tables_equal "1 2" d.t
    must sql 1 "DELETE FROM d.t WHERE k > 1"
}

add="INSERT INTO d.t (k) VALUES"
back="ROLLBACK TO SAVEPOINT a"
after "nothing before it" 1,13 BEGIN "SAVEPOINT a" "$add (12)" "$back" "$add (13)" COMMIT
after "a row before it" 1,11,13 BEGIN "$add (11)" "SAVEPOINT a" "$add (12)" "$back" "$add (13)" COMMIT
after "a SELECT before it" 1,13 BEGIN "SELECT * FROM d.t" "SAVEPOINT a" "$add (12)" "$back" "$add (13)" COMMIT
after "a SELECT, and nothing left" 1 BEGIN "SELECT * FROM d.t" "SAVEPOINT a" "$add (12)" "$back" COMMIT
after "an error before it" 1,13 BEGIN "$add (1)" "SAVEPOINT a" "$add (12)" "$back" "$add (13)" COMMIT
after "an error after it" 1,13 BEGIN "SELECT * FROM d.t" "SAVEPOINT a" "$add (12)" "$back" "$add (13)" "$add (14), (1)" COMMIT
after "taken back twice" 1,14 BEGIN "SELECT * FROM d.t" "SAVEPOINT a" "$add (12)" "$back" "$add (13)" "$back" "$add (14)" COMMIT
after "one within another" 1,12,14 BEGIN "SELECT * FROM d.t" "SAVEPOINT b" "$add (12)" "SAVEPOINT a" "$add (13)" "$back" "$add (14)" COMMIT
after "both taken back" 1,14 BEGIN "SELECT * FROM d.t" "SAVEPOINT b" "$add (12)" "SAVEPOINT a" "$add (13)" "$back" "ROLLBACK TO SAVEPOINT b" "$add (14)" COMMIT
after "without BEGIN" 1,13 "SET autocommit=0" "SELECT * FROM d.t" "SAVEPOINT a" "$add (12)" "$back" "$add (13)" COMMIT
after "the second transaction" 1,11,13 "$add (11)" BEGIN "SELECT * FROM d.t" "SAVEPOINT a" "$add (12)" "$back" "$add (13)" COMMIT
after "in a function" 1,90 "SELECT d.f()"
after "in a function of a transaction" 1,11,90 BEGIN "SELECT * FROM d.t" "$add (11)" "SELECT d.f()" COMMIT
after "in a function on its own" 1 "SELECT d.g()"

large="REPEAT('x', 20000)" # what is longer than 8 KiB goes to where the events are kept before the statement ends
after "a statement of many rows that fails" 1,11 BEGIN "$add (11)" "INSERT INTO d.t (k, b) VALUES (12, $large), (13, $large), (1, '')" COMMIT
after "the first one that fails" 1,11 BEGIN "INSERT INTO d.t (k, b) VALUES (12, $large), (13, $large), (1, '')" "$add (11)" COMMIT
after "a change of many rows that fails" 1,2,3,5 BEGIN "$add (2), (3), (5)" "UPDATE d.t SET b = $large, k = k - 1 WHERE k > 1 ORDER BY k DESC" COMMIT
after "behind a savepoint" 1,11 BEGIN "$add (11)" "SAVEPOINT a" "INSERT INTO d.t (k, b) VALUES (12, $large), (13, $large), (1, '')" "INSERT INTO d.t (k, b) VALUES (14, $large), (15, $large)" "$back" COMMIT
must client 1 --delimiter=/ -e "CREATE FUNCTION d.h(i INT) RETURNS INT BEGIN SAVEPOINT a; RETURN i; END"
after "a savepoint within a statement, and a later one fails" 1,12,13 BEGIN "$add (12), (d.h(13))" "$add (14), (1)" COMMIT
# InnoDB takes such a statement back only to its savepoint, so the whole transaction is rolled back.
after "a savepoint within the statement that fails" 1 BEGIN "$add (11)" "$add (12), (d.h(13)), (d.h(1))" COMMIT
after "  which is the first" 1,11 BEGIN "$add (12), (d.h(13)), (d.h(1))" "$add (11)" COMMIT
