# shellcheck shell=bash disable=SC2034,SC2016 # run reads the variables, and the clients' host expands APPS_*
# myloader restores what mydumper has saved, into an empty server and over the old tables. It makes a MyISAM table for each view first.
packages=(mydumper)
least=6

fetch() { :; }

tool() { app sh -c 'exec "$0" --host "$APPS_HOST" --user app --password "$APPS_PASSWORD" --threads 4 "$@"' "$@"; }

fill() {
    app_sql -e "CREATE DATABASE store; USE store; CREATE TABLE buyer (id INT AUTO_INCREMENT PRIMARY KEY, name VARCHAR(20));
        CREATE TABLE sale (id INT PRIMARY KEY, buyer INT, price INT, FOREIGN KEY (buyer) REFERENCES buyer (id));
        CREATE TABLE visit (at INT, KEY (at)) ENGINE=MyISAM;
        INSERT INTO buyer SELECT seq, CONCAT('buyer ', seq) FROM seq_1_to_50; INSERT INTO visit SELECT seq FROM seq_1_to_100;
        INSERT INTO sale SELECT seq, 1 + seq % 50, seq % 7 FROM seq_1_to_5000;
        CREATE VIEW totals AS SELECT name, SUM(price) AS total FROM buyer JOIN sale ON sale.buyer = buyer.id GROUP BY name;
        CREATE VIEW best AS SELECT * FROM totals WHERE total > 300; CREATE PROCEDURE sales() SELECT COUNT(*) FROM sale;
        CREATE TRIGGER noted AFTER INSERT ON buyer FOR EACH ROW INSERT INTO visit VALUES (NEW.id)"
}

contents() {
    app_sql store -e "SELECT * FROM totals ORDER BY 1; SELECT * FROM best ORDER BY 1; SELECT * FROM visit ORDER BY 1; CALL sales();
        SHOW FULL TABLES; SELECT trigger_name FROM information_schema.triggers WHERE trigger_schema = 'store'"
}
is_restored() { [ "$(contents)" = "${1:?}" ]; }

steps() {
    local saved
    check "the database is filled" fill
    saved=$(contents)
    check "mydumper saves it" tool mydumper --database store --routines --triggers --rows 500 --outputdir saved
    app_sql -e "DROP DATABASE store"
    check "myloader restores it" tool myloader --directory saved
    check "with all rows and objects" is_restored "$saved"
    app_sql -e "DELETE FROM store.sale WHERE id > 100"
    check "myloader replaces it" tool myloader --directory saved --overwrite-tables --enable-binlog
    check "with all rows and objects again" is_restored "$saved"
}
