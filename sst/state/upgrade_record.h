/* The file in which mariadb-upgrade records the version that it has upgraded a data directory to.
 * No SST brings it. Without it, Debian's start script rewrites all system tables in the background,
 * which can deadlock with an account statement. */
#ifndef LS_STATE_UPGRADE_RECORD_H
#define LS_STATE_UPGRADE_RECORD_H

#include "wsrep/base/error.h"

#define LS_UPGRADE_RECORD "mariadb_upgrade_info"
#define LS_UPGRADE_RECORD_10 "mysql_upgrade_info" /* its name before MariaDB 11 */

/* Whether the definitions of the system tables can be read, and no server of a series before this
 * one, such as 1011, has written any of them. */
bool ls_system_tables_are_current(const char *data_dir, long series);

/* Writes the record for a server of this version, such as "10.11.19-MariaDB-log", if the system
 * tables are current. Otherwise it removes the record, which is of the data that were replaced. */
enum ls_rc ls_upgrade_record_follow_sst(const char *data_dir, const char *version,
                                        struct ls_error *err);

#endif
