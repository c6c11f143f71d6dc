/* What a TOI statement is, and which settings of its session the other nodes lack. For the
 * connection of this thread. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_SESSION_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_SESSION_H

#include "plugin/records/facts.h"

#include <stddef.h>
#include <stdint.h>

struct ls_server_text;

/* Looks the variables up; at init, while no plugin is being installed. */
void ls_session_find(void);

/* Whether the server shows the command of any statement. Otherwise public_session.h finds that of a
 * TOI statement. */
bool ls_session_shows_command(void);
/* As the server has parsed it, whatever its text looks like. */
enum ls_command ls_session_command(void);
/* Returns the name of that command's counter, such as "drop_view", or "" if it is unknown. */
const char *ls_session_command_name(void);
/* Whether that is CREATE TABLE. False if it cannot be read from this server. */
bool ls_session_creates_table(void);
/* Whether it is SET. */
bool ls_session_sets_variables(void);
/* Whether the server has yet to parse the client's query, and so is in no stored program. */
bool ls_session_is_before_parsing(void);
/* Whether @@in_transaction is set. False if it cannot be read from this server. */
bool ls_session_is_in_transaction(void);
/* Whether it is CREATE SEQUENCE. */
bool ls_session_creates_sequence(void);
/* The statements that hooks tell apart. The first three add rows. */
enum ls_session_action {
    LS_ACTION_INSERT,
    LS_ACTION_REPLACE,
    LS_ACTION_LOAD,
    LS_ACTION_ALTER_TABLE,
    LS_ACTION_ALTER_ROUTINE,
    LS_ACTION_DROP_SEQUENCE,
    LS_ACTION_OTHER, /* or unknown */
};

/* Returns the action of the innermost statement, which may be a trigger's. It is cheap enough for
 * each row. */
enum ls_session_action ls_session_action(void);
/* Whether that action is INSERT, REPLACE or LOAD. */
bool ls_session_adds_rows(void);
/* Whether the statement is a query, or a write that looks for rows. INSERT ... VALUES is
 * neither. */
bool ls_session_reads_rows(void);
/* Whether it is HANDLER ... READ, or reads tables by subqueries and functions: SET, DO, the
 * arguments of CALL, or an expression of a stored program. The server waits for none of them. */
bool ls_session_evaluates(void);
/* Whether the statement is FLUSH or BACKUP STAGE. */
bool ls_session_may_block_commits(void);
/* Whether the statement is a SELECT. */
bool ls_session_selects(void);
/* Whether the statement is LOCK TABLES. */
bool ls_session_locks_tables(void);
/* At the end of LS_COMMAND_ROWS: whether it was the text of a PREPARE, which the server replicates
 * as if it were executed. */
bool ls_session_has_only_prepared(void);
/* The server logs no rows of a table that is versioned by transaction ids, but the statement. True
 * for the DML for which it omits that too. */
bool ls_session_logs_only_rows(void);
/* The error with which the server has ended it; 0: none. The error that the server passes to the
 * provider is empty under wsrep_ignore_apply_errors. */
unsigned ls_session_error(void);
/* As its client has sent it. NULL: it cannot be read from this server. */
const struct ls_server_text *ls_session_text(void);
/* Ends that text if it lies in these events, which the server has applied (trap 43). */
void ls_session_release_text(const void *events, size_t size);
/* Identifies the statement, as against those of the triggers and functions that it calls. NULL:
 * unknown. */
const void *ls_session_statement(void);
/* False only if that statement has ended, and has changed no row that a rollback cannot restore.
 * The server ends a TOI statement as soon as one inside it ends, and has noted no change then. */
bool ls_session_may_have_changed_rows(const void *statement);
/* The address of the session's wsrep_on. NULL: it was not found. */
char *ls_session_replicates(void);
/* The same for the server's sync_frm. */
const volatile char *ls_session_sync_frm(void);
/* Whether the global wsrep_on is known to be on. Any thread may call it. */
bool ls_session_server_replicates(void);
/* Returns the name of a global variable that keeps new sessions from replicated writes, or NULL.
 * Any thread may call it. */
const char *ls_session_write_obstacle(void);
/* Whether skip_grant_tables is known to be off. */
bool ls_session_uses_grant_tables(void);
/* sync_binlog is 1, or unknown. */
bool ls_session_syncs_binlog(void);
/* Whether completion_type is CHAIN, or unknown. */
bool ls_session_chains_commits(void);
/* Whether the transaction is known to have the session's isolation level, and none of its own. */
bool ls_session_has_usual_isolation(void);
/* alter_algorithm is not DEFAULT. */
bool ls_session_limits_alter(void);
/* The statement with DEFAULT in place of an ALGORITHM for this node only (statement.h), for free().
 * NULL: it has none, or cannot be copied. */
char *ls_session_shared_text(void);
/* The session's, or else the server's default. NULL: it cannot be read from this server. */
const char *ls_session_time_zone(void);
/* The fraction of the statement's time. False: it cannot be read from this server. */
bool ls_session_microseconds(uint32_t *microseconds);
/* Returns the statement's time in whole seconds since 1970, or 0 if it cannot be read. */
int64_t ls_session_seconds(void);
/* False if secure_timestamp makes appliers ignore that time. */
bool ls_session_shares_time(void);
/* Whether secure_timestamp is YES. */
bool ls_session_distrusts_replicated_time(void);
/* Whether this server has character_set_collations; its value, or NULL. */
bool ls_session_has_collations(void);
const char *ls_session_collations(void);
/* Reads old_passwords. False: it cannot be read from this server. */
bool ls_session_prefers_old_passwords(bool *prefers);
/* alter_algorithm is COPY. */
bool ls_session_copies_tables(void);
/* Returns default_storage_engine, or "" if it is unknown. */
const char *ls_session_default_engine(void);
/* enforce_storage_engine is InnoDB. */
bool ls_session_enforces_innodb(void);
/* old_mode lacks UTF8_IS_UTF8MB3. */
bool ls_session_takes_utf8_for_mb4(void);

enum ls_counted {
    LS_COUNTED_BEGIN,
    LS_COUNTED_COMMIT,
    LS_COUNTED_ROLLBACK,
    LS_COUNTED_SAVEPOINT,
    LS_COUNTED_SELECT,
    LS_COUNTED_SHOW_DEFINITION,
    LS_COUNTED_SHOW_TABLE_STATUS,
    LS_COUNTED_KINDS
};
/* Returns how many such statements this thread's session has begun, also in stored programs.
 * ULONG_MAX: that is unknown. */
unsigned long ls_session_count(enum ls_counted statement);

#endif
