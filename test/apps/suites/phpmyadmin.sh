# shellcheck shell=bash disable=SC2034,SC2016 # run reads the variables, and the clients' host expands APPS_*
# phpMyAdmin renames and copies a database, and renames a table, each with "Adjust privileges".
packages=(php-cli php-mysql php-xml php-mbstring php-composer-ca-bundle php-google-recaptcha php-nikic-fast-route php-phpmyadmin-motranslator
    php-phpmyadmin-shapefile php-phpmyadmin-sql-parser php-twig php-twig-i18n-extension php-psr-http-factory php-slim-psr7 php-symfony-config
    php-symfony-dependency-injection php-symfony-expression-language php-symfony-polyfill-php80 php-webmozart-assert php-mariadb-mysql-kbs)
least=7

fetch() {
    from_package phpmyadmin &&
        sed -i "s|'/etc/phpmyadmin/config.inc.php'|getenv('APPS_ADAPTERS') . '/phpmyadmin_config.php'|; s|/var/lib/phpmyadmin/tmp/|/nonexistent/|" \
            usr/share/phpmyadmin/libraries/vendor_config.php
}

# submits ROUTE FIELDS
submits() { app sh -c 'exec php "$APPS_ADAPTERS/phpmyadmin_form.php" "$0" "$1"' "$1" "$2&adjust_privileges=1"; }

clerk_has() {
    each_server_has "$1" "SELECT GROUP_CONCAT(name ORDER BY name SEPARATOR ' ') FROM (SELECT Db name, User FROM mysql.db UNION ALL
        SELECT CONCAT(Db, '.', Table_name), User FROM mysql.tables_priv UNION ALL
        SELECT CONCAT(Db, '.', Table_name, '.', Column_name), User FROM mysql.columns_priv) p WHERE User = 'clerk'"
}

steps() {
    app_sql -e "CREATE DATABASE old; CREATE TABLE old.t (id INT PRIMARY KEY, v INT); INSERT INTO old.t VALUES (1, 1); CREATE USER clerk IDENTIFIED BY '$PASSWORD';
        GRANT SELECT ON old.* TO clerk; GRANT DELETE, UPDATE (v) ON old.t TO clerk"
    check "it renames a database" submits /database/operations "db=old&newname=new&db_rename=1&what=data"
    check "with its privileges" clerk_has "new new.t new.t.v"
    check "it renames a table" submits /table/operations "db=new&table=t&new_name=u&submitoptions=1"
    check "with its privileges too" clerk_has "new new.u new.u.v"
    check "it copies a database" submits /database/operations "db=new&newname=twin&db_copy=1&what=data&create_database_before_copying=1"
    check "and its privileges" clerk_has "new new.u new.u.v twin twin.u twin.u.v"
    check "the account can use the copy" app_sql --user=clerk -e "UPDATE twin.u SET v = 2"
}
