/* Follows the SET statements on a node without patches, which cannot read a session while that
 * writes. Appliers compute generated columns again, and get the node's global settings for that
 * (row_settings.h). So a write is refused if a column may read a setting that has left that value.
 * It also follows the time limit, the path and the GTID domain of each session.
 *
 * All functions but the last are about this thread's connection, which must be a client's. */
#ifndef LS_PROVIDER_CLIENT_CHANGED_SETTINGS_H
#define LS_PROVIDER_CLIENT_CHANGED_SETTINGS_H

#include <stddef.h>
#include <stdint.h>

/* Before one or several statements. */
void ls_changed_settings_begin(const char *text, size_t len);
/* The same, if the server has yet to answer: it may run a query on the connection. At another time,
 * as after a prepare in the binary protocol, that would make the server send an answer too many. */
void ls_changed_settings_catch_up(const char *text, size_t len);
/* Its statement has locked a table with these traits. Returns the client's error, or NULL. */
const char *ls_changed_settings_lock(unsigned long long query_id, uint32_t traits, bool writes);
/* After a statement. */
void ls_changed_settings_end(unsigned long long query_id, const char *text, size_t len,
                             bool has_failed);

/* Returns the error for a write to a table with these traits, or NULL. It asks the server nothing.
 */
const char *ls_changed_settings_refusal(uint32_t traits);
/* Whether a table that its statement creates could get other options than the global ones. */
bool ls_changed_settings_shape_table(void);
/* Whether the tables that a statement only reads can matter now. */
bool ls_changed_settings_concern_reads(void);

/* Returns the session's value of LS_SETTINGS_PATH for free(), on a server that has it. NULL: it has
 * been set since the node could last read it. */
char *ls_changed_settings_path(void);

/* Its TOI statement fails, which leaves the session in the cluster's GTID domain. */
void ls_changed_settings_note_failed_ddl(void);
/* Its statement has timed out. Only that shows the time limit of an account. */
void ls_changed_settings_note_timeout(void);
/* Whether it may have a max_statement_time. False on a node with patches. */
bool ls_changed_settings_may_time_out(void);

/* Whether it has sent the name ALLOW_INVALID_DATES, or may have begun with that sql_mode. */
bool ls_changed_settings_may_allow_invalid_dates(void);
/* Its statement raises a warning; whether it has. */
void ls_changed_settings_note_warning(void);
bool ls_changed_settings_has_warned(void);

/* On any thread, when that connection has ended or was reset. */
void ls_changed_settings_forget(unsigned long connection_id);

#endif
