# shellcheck shell=bash disable=SC2034,SC2154 # run reads the variables, and sets `side`
# mariadb-secure-installation runs on one server's host, with yes to each question. Root keeps its login by socket.
least=5

fetch() { :; }

secures() {
    printf '%s\n' '' y y "it's-secret" "it's-secret" y y y y |
        on "$(hosts_of "$side" | cut -d ' ' -f 1)" env --chdir=/tmp mariadb-secure-installation
}

steps() {
    app_sql -e "CREATE USER root@'%', ''@localhost; CREATE DATABASE IF NOT EXISTS test; GRANT ALL ON test.* TO app"
    check "the script ends" secures
    check "remote root and anonymous accounts are gone" each_server_has 0 "SELECT COUNT(*) FROM mysql.user WHERE User = '' OR User = 'root' AND Host = '%'"
    check "so are the privileges on test" each_server_has 0 "SELECT COUNT(*) FROM mysql.db WHERE Db = 'test'"
    check "root has the new password" each_server_has 1 "SELECT authentication_string = PASSWORD('it''s-secret') FROM mysql.user WHERE User = 'root'"
    check "the servers have reloaded the accounts" each_server_has 0 "SELECT COUNT(*) FROM information_schema.USER_PRIVILEGES WHERE GRANTEE = '''root''@''%'''"
}
