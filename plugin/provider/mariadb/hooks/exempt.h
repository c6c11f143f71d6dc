/* Exempts a TOI statement from the limits of this thread's connection, which come from its session,
 * its account or this node's global variables. The other nodes execute the statement whatever
 * happens here, so a limit could only make this node diverge. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_EXEMPT_H
#define LS_PROVIDER_MARIADB_HOOKS_EXEMPT_H

#include <stddef.h>

struct ls_innodb;
struct ls_sql_text;

/* Looks the variables up; at init, while no plugin is being installed. */
void ls_exempt_find(void);

/* Returns CREATE or ALTER FUNCTION with a comment that lifts log_bin_trust_function_creators=OFF on
 * the appliers, for free(). Returns NULL if the statement needs none, or this node makes that check
 * itself. */
char *ls_exempt_add_trust_comment(const struct ls_sql_text *text, size_t *len);

/* Whether the text has that comment. */
bool ls_exempt_is_trusted(const struct ls_sql_text *text);

/* Whether an applier on this node accepts a function with that comment. */
bool ls_exempt_can_trust(void);
/* Whether an applier on this node can grant and revoke PROXY. */
bool ls_exempt_can_grant_proxy(void);

/* Around the execution. */
void ls_exempt_origin(const struct ls_innodb *innodb);
/* Also from the checks that only the client's session can pass, and has passed. */
void ls_exempt_applier(const void *events, size_t size);
void ls_exempt_end(void);
/* Sets whether this thread's statement wins deadlocks. Call it during the exemption, for a
 * statement that leaves the order and returns. */
void ls_exempt_set_priority(bool has_priority);
/* Kills this thread's statement if its max_statement_time has run out during the exemption. Call it
 * after ls_exempt_end(), for a client's statement that goes on outside the order. */
void ls_exempt_repeat_timeout(void);

/* Lifts for good the limits of this thread's connection, which is about to apply or replay rows. */
void ls_exempt_rows(void);

/* Keeps max_statement_time from ending a client's certified commit while that waits for the binary
 * log. The server puts off a KILL there, but not its own timer, and would fail the commit on this
 * node alone. If it returns true, call ls_exempt_commit_end() after that wait. */
bool ls_exempt_commit_begin(void *connection);
/* Lets max_statement_time end the connection's statements again. */
void ls_exempt_commit_end(void *connection);

/* For hooks.c. From now on an exemption replaces the callback of the connection's timer. */
bool ls_hook_statement_timer(void);

/* ---- deadlocks of metadata locks ---- */

/* Keeps the server from choosing a TOI statement, an applier or a replay as the victim of a
 * deadlock of metadata locks.
 *
 * These abort most sessions in their way, but not one whose LOCK TABLES is still waiting. The
 * server gives them no more weight than that session, and would fail them on this node alone. */

/* For hooks.c. */
bool ls_hook_lock_priority(void);

#endif
