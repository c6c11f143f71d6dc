/* The private names of the server that the plugin looks up. It only reads and calls them, and shows
 * less without one. Unlike the provider, the plugin is built for the series of its headers, so it
 * has this table of its own. */
#ifndef LS_STATUS_SYMBOLS_H
#define LS_STATUS_SYMBOLS_H

#include <mysql_version.h>

#define SYMBOL_CURRENT_CONNECTION "_current_thd"
#define SYMBOL_COMMAND "thd_sql_command"
#define SYMBOL_QUERY "thd_query_string"
#define SYMBOL_CHECK_ACCESS "_Z12check_accessP3THD11privilege_tPKcPS1_P22st_grant_internal_infobb"
#define SYMBOL_BUILT_IN_PLUGINS "mysql_mandatory_plugins"
#define SYMBOL_IS_READY "_Z15wsrep_ready_getv"
#define SYMBOL_REJECT_QUERIES "wsrep_reject_queries"
#define SYMBOL_READ_ONLY "read_only"
#define SYMBOL_REPLICATES "WSREP_ON_"
#define SYMBOL_BOOTSTRAP "opt_bootstrap"
#define SYMBOL_DATA_HOME_DIR "wsrep_data_home_dir"
/* These have the names of their SQL variables. */
#define SYMBOLS_OF_FLAGS "wsrep_sst_donor_rejects_queries", "wsrep_connected"
#define SYMBOLS_OF_COUNTS "wsrep_cluster_conf_id", "wsrep_local_bf_aborts"

/* MariaDB 12 made read_only an enumeration. */
#if MYSQL_VERSION_ID >= 120000
typedef unsigned long read_only_value;
#else
typedef char read_only_value;
#endif

#endif
