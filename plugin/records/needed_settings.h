/* The start-up settings that a node without patches needs, as lockstep_server_needs names them. */
#ifndef LS_RECORDS_NEEDED_SETTINGS_H
#define LS_RECORDS_NEEDED_SETTINGS_H

#include <string.h>

#define LS_NEEDS_BINLOG "log_bin"
#define LS_NEEDS_NO_RETRY "wsrep_retry_autocommit"
#define LS_NEEDS_GUARD "lockstep_guard" /* the audit plugin */

/* The name of a binary log that is on only for that reason. */
#define LS_NEEDED_BINLOG_NAME "lockstep-bin"
/* Functions and triggers would need SUPER with a binary log. The flush setting is the one that the
 * node would set, and the days and the size keep the files from filling the disk. */
#define LS_NEEDED_BINLOG_LINES                                                                     \
    "log_bin=" LS_NEEDED_BINLOG_NAME " log_slave_updates=ON log_bin_trust_function_creators=ON "   \
    "expire_logs_days=1 max_binlog_size=100M innodb_flush_log_at_trx_commit=1"

/* Returns why that setting is needed, and what to do. */
static inline const char *ls_needed_setting_advice(const char *name)
{
    if (strcmp(name, LS_NEEDS_GUARD) == 0) {
        return "without patches it needs the plugin lockstep_guard, which it cannot load. Put this "
               "release's lockstep_status.so into the server's plugin_dir. If that is not enough, "
               "restart it with this line under [mysqld]: plugin_load_add=lockstep_status";
    }
    return strcmp(name, LS_NEEDS_NO_RETRY) == 0
               ? "without patches, a repeated statement can store other values. Restart it with "
                 "this line under [mysqld]: wsrep_retry_autocommit=0"
               : "without patches and without a binary log, rows that are rolled back can reach "
                 "the other nodes. Restart it with these lines under "
                 "[mysqld]: " LS_NEEDED_BINLOG_LINES;
}

#endif
