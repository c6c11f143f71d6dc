/* The replicated table of the settings that all nodes share, and how a node reports on it. */
#ifndef LS_SETTINGS_TABLE_H
#define LS_SETTINGS_TABLE_H

#define LS_SHARED_TABLE "lockstep_settings" /* in the schema mysql */
#define LS_SHARED_CREATE                                                                           \
    "CREATE TABLE IF NOT EXISTS mysql." LS_SHARED_TABLE " (name VARCHAR(64) NOT NULL PRIMARY KEY," \
    " value VARCHAR(2048) NOT NULL, changed DATETIME(6) NOT NULL,"                                 \
    " changed_by VARCHAR(384) NOT NULL) ENGINE=InnoDB ROW_FORMAT=DYNAMIC STATS_PERSISTENT=0"       \
    " CHARSET=utf8mb3 COLLATE=utf8mb3_bin"
/* A row's stamp changes whenever it is set, also to the same value. */
#define LS_SHARED_SELECT                                                                           \
    "SELECT name, value, CRC32(CONCAT_WS(' ', name, value, changed)) AS stamp, changed, "          \
    "changed_by FROM mysql." LS_SHARED_TABLE " ORDER BY name LIMIT 500"

/* The status variable lockstep_settings is an object. "stamp" is the sum of the stamps of the rows
 * that the node has dealt with, and "memory" its machine's, in bytes. "waiting" has each name that
 * is not in force there, with this word or the reason. "ignored" is true under the next variable.
 */
#define LS_SHARED_PENDING "pending"

/* With the value "no" in its environment, a server has only the settings of its option files. */
#define LS_SHARED_VARIABLE "LOCKSTEP_SHARED_SETTINGS"

#endif
