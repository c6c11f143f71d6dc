/* Reads what gives a statement's text its meaning in the session of this thread: sql_mode, default
 * database, account and character sets. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_STATEMENT_SESSION_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_STATEMENT_SESSION_H

#include "plugin/server/constants.h"
#include "plugin/sql/statement.h"

/* Looks up what the functions of this paragraph need. Returns false if the server lacks it; they
 * must not be called then. */
bool ls_statement_session_init(void);
/* Whether ls_statement_session_init() has run and succeeded. */
bool ls_statement_session_is_known(void);
struct ls_sql_text ls_statement_session_text(void);
/* Returns all bits of sql_mode; 0 if they cannot be read. */
uint64_t ls_statement_session_sql_mode(void);
/* Whether SHOW CREATE TABLE omits options in its sql_mode. */
bool ls_statement_session_omits_options(void);
/* Whether the session is a client's, and its DDL is replicated. */
bool ls_statement_session_uses_toi(void);
uint64_t ls_statement_session_insert_id(void);
/* Completes a name in UTF-8 with the default database. False: there is none. */
bool ls_statement_session_resolve(const struct ls_sql_name *name, struct ls_table_name *out);
/* Whether the session has a temporary table of this name. */
bool ls_statement_session_is_temporary(const struct ls_table_name *n);
/* Resolves the table of an ALTER TABLE in UTF-8. Returns false also for a temporary table, which is
 * not replicated. */
bool ls_statement_session_altered_table(const struct ls_sql_text *text, struct ls_table_name *out);

/* Whether this thread applies the binary log of an asynchronous primary. */
bool ls_statement_session_follows_primary(void);
/* Whether it does so as one of several parallel workers. */
bool ls_statement_session_is_worker(void);
/* Such a thread has no account. */
bool ls_statement_session_lacks_account(void);
/* Returns what CURRENT_USER or CURRENT_ROLE stands for, quoted and for free(); or NULL. */
char *ls_statement_session_account(bool role);

/* Returns the character set of the client, or NULL if it is unknown. */
const void *ls_statement_session_charset(void);
/* Returns a copy for free() in the client's character set, or NULL if that lacks a character. */
char *ls_statement_session_from_utf8(const char *utf8, size_t *len);
/* Encodes "utf8mb4=utf8mb4_uca1400_ai_ci,..." as a query event has it: a count, then two numbers
 * each. Returns the size, or 0. */
size_t ls_statement_session_encode_collations(const char *map,
                                              uint8_t out[1 + 4 * LS_SESSION_COLLATIONS_MAX]);
/* Returns "?" for an unknown number. */
const char *ls_statement_session_collation_name(unsigned number);

#endif
