/* What a node refuses or sets because it lacks the patches that would keep the nodes equal.
 *
 * Without log_bin the server keeps the row events of rows that it rolls back, and after a failed
 * write of those events it stops replicating the session. A stream can send rows that a failed
 * statement takes back later. No public function shows either, so such a node needs log_bin, and
 * does not stream. It also repeats no autocommit statement, since it cannot tell which are safe. */
#ifndef LS_PROVIDER_NODE_RESTRICTIONS_H
#define LS_PROVIDER_NODE_RESTRICTIONS_H

struct ls_provider;

/* Returns the name of the start-up setting that this server lacks, or NULL. */
const char *ls_restrictions_missing_setting(void);
/* Returns the name of a variable that keeps new sessions from replicated writes, or NULL. */
const char *ls_restrictions_write_obstacle(void);

/* Fails this thread's statement if this node takes no writes, and returns whether it has. Call it
 * for each key: the server may commit a row without a further call. */
bool ls_restrictions_refuse_write(void);
/* Whether this node's clients may stream a transaction. It applies other nodes' streams anyway. */
bool ls_restrictions_permit_streams(struct ls_provider *p);

/* Logs a missing setting. Call it once, when the storage engines are up. */
void ls_restrictions_report(void);
/* Loads the audit plugin, and sets the global variables that this node needs. It waits for SQL if
 * there is something to do. */
void ls_restrictions_enforce(struct ls_provider *p);

#endif
