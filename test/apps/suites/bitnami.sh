# shellcheck shell=bash disable=SC2034 # run reads the variables
# The kinds of statement with which Bitnami's image replaces an account at its first start. The image itself needs a registry.
least=5

fetch() { :; }

# replaces PASSWORD
replaces() {
    app_sql mysql -e "DELETE FROM mysql.user WHERE user = 'sst'; FLUSH PRIVILEGES; CREATE USER sst@'%' IDENTIFIED BY '$1';
        GRANT RELOAD, PROCESS, LOCK TABLES, REPLICATION CLIENT ON *.* TO sst@'%'; FLUSH PRIVILEGES"
}

steps() {
    check "it creates an account" replaces first
    check "and replaces it" replaces second
    check "on each server" each_server_has 1 "SELECT authentication_string = PASSWORD('second') FROM mysql.user WHERE User = 'sst'"
    check "it removes accounts by a list" app_sql -e "DELETE FROM mysql.user WHERE user NOT IN ('mysql.sys', 'mariadb.sys') AND user LIKE 'ss_'; FLUSH PRIVILEGES"
    check "from each server" each_server_has 0 "SELECT COUNT(*) FROM mysql.global_priv WHERE User = 'sst'"
}
