/* The `ddl:` line of grastate.dat (rule 22). It is there from before a TOI statement begins until
 * the node has proof that it has ended as on the other nodes. A start that finds it trusts neither
 * the database nor its position, whatever that is. */
#ifndef LS_PROVIDER_DDL_MARK_H
#define LS_PROVIDER_DDL_MARK_H

#include <stdint.h>

struct ls_provider;

/* Around the execution. fingerprint: of the definition files, see plugin/records/step.h. The end
 * syncs the statement's files and the storage engine's position first, or a power cut could undo it
 * in part, or have it executed twice. If that fails, the line stays and the node leaves. */
void ls_ddl_mark_begin(struct ls_provider *p, int64_t seqno, uint64_t fingerprint);
void ls_ddl_mark_end(struct ls_provider *p);

/* Part of the begin. The server's recovery may complete an interrupted statement, and earlier
 * commits could then not be re-applied to their tables. So they go to the disk first. */
void ls_ddl_mark_sync_earlier(struct ls_provider *p);

/* Between begin and end: the line also stays until the release, because the log has yet to confirm
 * the outcome. Any thread may release. `lock` is not held. */
void ls_ddl_mark_hold(struct ls_provider *p, int64_t seqno);
void ls_ddl_mark_release(struct ls_provider *p);

/* Marks the file like the begin, but names no statement. */
void ls_ddl_mark_doubt(struct ls_provider *p);

/* The last statement that an interrupted database may have executed; 0: none. */
int64_t ls_ddl_mark_interrupted(struct ls_provider *p);
/* The interrupted DDL has been completed, or an SST has replaced the database. */
void ls_ddl_mark_settle(struct ls_provider *p);

/* The connection has ended. Outcomes that are unconfirmed stay so: the statement then counts as
 * interrupted, as after a crash. */
void ls_ddl_mark_disconnected(struct ls_provider *p);

#endif
