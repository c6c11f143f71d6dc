/* Preloaded before a client: gives an older MariaDB Connector/C the defaults of 3.4, which requires
 * TLS and a valid server certificate on every connection. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <mariadb/mysql.h>
#include <string.h>

MYSQL *mysql_init(MYSQL *mysql)
{
    void *symbol = dlsym(RTLD_NEXT, "mysql_init");
    MYSQL *(*real_init)(MYSQL *) = NULL;
    my_bool on = 1;

    memcpy(&real_init, &symbol, sizeof(symbol));
    mysql = real_init(mysql);
    if (mysql != NULL) {
        mysql_options(mysql, MYSQL_OPT_SSL_ENFORCE, &on);
        mysql_options(mysql, MYSQL_OPT_SSL_VERIFY_SERVER_CERT, &on);
    }
    return mysql;
}
