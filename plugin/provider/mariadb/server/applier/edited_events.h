/* Edits the events of a write-set that this server would otherwise apply wrongly. */
#ifndef LS_PROVIDER_MARIADB_SERVER_APPLIER_EDITED_EVENTS_H
#define LS_PROVIDER_MARIADB_SERVER_APPLIER_EDITED_EVENTS_H

#include "certification/traits/traits.h"
#include "plugin/sql/head.h"
#include "wsrep/api/wsrep_api.h"
#include "wsrep/base/hash.h"

/* ---- the current rows of system-versioned tables ---- */

/* Lets servers from before and after MariaDB 11.5 write one system-versioned table, although they
 * mark its current rows differently (plugin/binlog/version_ends.h).
 *
 * After an upgrade a table keeps the older mark until it is rebuilt. mariadb-upgrade does that
 * outside the cluster's order, and an applier that needs the table interrupts it. So the applier
 * rebuilds such a table itself, before its first write. */

/* Prepares the tables of these row events. Points *events to a copy with this server's mark, and
 * returns that for ls_spill_free(). NULL: the events can be applied as they are. */
[[nodiscard]] void *ls_current_versions_adapt(wsrep_buf_t *events);

/* Whether the table is versioned by time, and still has the older mark on a newer server. */
[[nodiscard]] bool ls_current_versions_are_outdated(const struct ls_table_traits *table,
                                                    const struct ls_piece names[2]);

/* ---- statement texts ---- */

/* Shortens or removes the statement texts of a write-set, where an applier must not keep them.
 *
 * An applier copies the rows, but leaves a statement's annotation in the write-set (trap 43). With
 * log_bin it passes a long one straight to write(), which fails if the kernel cannot read that
 * memory (wsrep/os/paged.h). And it keeps the annotation as its query unless the rows behind it
 * succeed. A node that cannot end that query, as without patches, presents no annotation. */

/* Points *events to a copy without annotations, or in which each long one ends early with three
 * dots, and returns that for ls_spill_free(). NULL: the events can be applied as they are. */
void *ls_long_annotations_cut(wsrep_buf_t *events);

/* ---- definitions that the server has printed ---- */

/* Makes appliers read a definition that the server has printed (plugin/sql/generated.h) as the
 * table that the origin has. The server prints it in UTF-8 and with escapes, but its event names
 * the character set and the sql_mode of the client's session. */

/* Corrects the session in the event of a CREATE TABLE ... SELECT, in place, if the transaction has
 * one. Returns the client's error if appliers would still get another table, else NULL. */
const char *ls_generated_table_correct(void *events, size_t size);

/* The next two foresee that error for a CREATE TABLE ... SELECT that this thread's client has sent,
 * because OR REPLACE drops the old table long before there is an event. They return it, or NULL. */

/* Checks what the statement's text defines and names. */
const char *ls_generated_table_foresee(const struct ls_statement *st);
/* Checks what a query may copy from this table. The cursor is at or before that query. */
const char *ls_generated_table_foresee_copy(struct ls_lexer query, const char *db,
                                            const char *table);

/* Checks the temporary model in the events of a CREATE TABLE ... LIKE. Returns the client's error
 * if appliers would get another table, else NULL. ls_rewrite_prelude() corrects its session. */
const char *ls_generated_table_check_model(struct ls_piece events);

#endif
