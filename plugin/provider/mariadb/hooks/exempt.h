/* Exempts a TOI statement from the limits of this thread's connection, which come from its session,
 * its account or this node's global variables. The other nodes execute the statement whatever
 * happens here, so a limit could only make this node diverge. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_EXEMPT_H
#define LS_PROVIDER_MARIADB_HOOKS_EXEMPT_H

#include <stdbool.h>
#include <stddef.h>

struct ls_innodb;
struct ls_sql_text;

/* Looks the variables up; at init, while no plugin is being installed. */
void ls_exempt_find(void);

/* CREATE or ALTER FUNCTION with a comment that lifts log_bin_trust_function_creators=OFF on the
 * appliers, for free(). NULL: the statement needs none, or this node makes that check itself. */
char *ls_exempt_mark_trusted(const struct ls_sql_text *text, size_t *len);

/* Whether the text has that comment. */
bool ls_exempt_is_trusted(const struct ls_sql_text *text);

/* Whether an applier here accepts such a function, and a statement on proxies. */
bool ls_exempt_can_trust(void);
bool ls_exempt_can_grant_proxy(void);

/* Around the execution. */
void ls_exempt_origin(const struct ls_innodb *innodb);
/* Also from the checks that only the client's session can pass, and has passed. */
void ls_exempt_applier(const void *events, size_t size);
void ls_exempt_end(void);
/* Between those, for a statement that leaves the order and returns: whether it wins deadlocks. */
void ls_exempt_set_priority(bool has_priority);
/* After the end, for a client's statement that goes on outside the order: kills it if its
 * max_statement_time has run out meanwhile. */
void ls_exempt_repeat_timeout(void);

/* Lifts for good the limits of this thread's connection, which is about to apply or replay rows. */
void ls_exempt_rows(void);

/* Keeps max_statement_time from ending a client's certified commit while that waits for the binary
 * log. The server puts off a KILL there, but not its own timer, and would fail the commit on this
 * node alone. If the first function returns true, call the second after that wait. */
bool ls_exempt_commit_begin(void *connection);
void ls_exempt_commit_end(void *connection);

/* For hooks.c. From now on an exemption replaces the callback of the connection's timer. */
bool ls_hook_statement_timer(void);

#endif
