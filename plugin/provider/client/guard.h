/* Does with the events of the server's audit interface what a node with patches does in its hooks
 * (plugin/records/guard_events.h):
 *
 * - It refuses a write outside InnoDB when the statement locks its table. So it also refuses LOCK
 *   TABLES ... WRITE, FOR UPDATE, and a trigger that would not have written.
 * - It refuses the writes of mariadb/server/checks/write_faults.h.
 * - It refuses a CREATE TABLE ... SELECT that the server would not replicate, or whose writes to
 *   other tables would outlast its failure. So it does with a full-text index, whose stop words it
 *   cannot send, and with a foreign key's name, for which no applier could wait.
 * - It notes a statement that fails while both checks are off, or after its trigger or function has
 *   set a savepoint (mariadb/hooks/failed_statement.h). Its transaction cannot commit.
 * - It notes the tables of each LOCK TABLES and CREATE TABLE ... SELECT (locked.h), the
 * settings that a session changes (changed_settings.h), and an applier's errors.
 * - It follows CREATE OR REPLACE TABLE ... SELECT (rule 42), and has all nodes drop a sequence
 *   that the server has dropped unreplicated.
 * - It converts new tables (ddl/origin/late_conversion.h), and commits for a client that quits
 *   (converted_writes.h). No event comes in time for a closed socket or a reset.
 * - It refuses the writes of mariadb/server/session/outsiders.h. */
#ifndef LS_PROVIDER_CLIENT_GUARD_H
#define LS_PROVIDER_CLIENT_GUARD_H

struct ls_provider;

/* Takes the events for this provider. NULL ends that; the server has ended its connections. */
void ls_guard_serve(struct ls_provider *p);

#endif
