/* A storage engine without handlers, as the built-in online_alter_log of MariaDB 11.4 is. Asked for
 * one of its handlers, the server makes one of its default engine. */
#define MYSQL_DYNAMIC_PLUGIN
#include <mysql/plugin.h>
#include <mysql_version.h>

#ifndef NAME
#define NAME "handlerless"
#endif

static int version = MYSQL_VERSION_ID << 8;

maria_declare_plugin(handlerless){
    .type = MYSQL_STORAGE_ENGINE_PLUGIN,
    .info = &version,
    .name = NAME,
    .license = PLUGIN_LICENSE_GPL,
    .maturity = MariaDB_PLUGIN_MATURITY_STABLE} maria_declare_plugin_end;
