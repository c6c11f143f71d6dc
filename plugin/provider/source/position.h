/* Keeps gtid_slave_pos right on a node that follows an asynchronous source, so that it applies each
 * of the source's transactions once.
 *
 * The server writes that position in the transaction, but not into its write-set. So it is lost
 * whenever the write-set commits in the transaction's place: after a crash, after an unknown
 * outcome, and in a replay. Such a write-set therefore ends with two shared keys, which conflict
 * with nothing: a random token of its node, and the source's GTID. A node that finds its own token
 * writes the position. Other nodes leave theirs alone, since they may follow other sources.
 *
 * lockstep-source.dat holds the token, and in place of a seqno an enum ls_source_doubt.
 *
 * A *bar* is a GTID up to which the cluster is known to have the source's transactions. The *doubt*
 * says how far the stored position can be trusted. */
#ifndef LS_PROVIDER_SOURCE_POSITION_H
#define LS_PROVIDER_SOURCE_POSITION_H

#include "plugin/provider/mariadb/server/durability/async_replica.h"

#include "wsrep/writeset/writeset.h"

struct ls_provider;

/* What has happened since replication last ran. A higher value includes the lower ones. */
enum ls_source_doubt {
    LS_SOURCE_SOUND = 0,
    LS_SOURCE_CRASHED = 1, /* only a position that commits with the rows is right */
    LS_SOURCE_UNKNOWN = 2, /* an SST has replaced the position, or it could not be written */
};

/* Reads the file. Returns whether there is one, and so whether this node has been a replica. */
bool ls_source_position_open(struct ls_provider *p);
/* Forgets the token, the doubt and the bars. The file stays. */
void ls_source_position_close(void);

/* Returns how far the stored position can be trusted. */
enum ls_source_doubt ls_source_position_doubt(void);
/* Raises the doubt, durably if the file exists or `creates` is set. */
void ls_source_position_raise_doubt(enum ls_source_doubt doubt, bool creates);
/* Takes back a doubt that has only covered a change of the position. */
void ls_source_position_lower_doubt(enum ls_source_doubt doubt);
/* Resets the doubt, also in the file, unless the last transaction was refused at a bar. */
void ls_source_position_clear_doubt(void);

/* Has ls_source_position_attach() refuse, or accept again, all of a replica's transactions. It is
 * for a node that cannot keep its server from starting the replicas. */
void ls_source_position_suspend(bool is_suspended);

/* Sets a bar: has ls_source_position_attach() refuse this GTID and the earlier ones of its server,
 * until a later one comes or gtid_slave_pos is emptied. */
void ls_source_position_bar(struct ls_server_gtid applied);

/* Attaches the two keys to a write-set that ends a source's transaction, and does nothing for any
 * other. Call it last. Returns false, with the statement's error set, if the write-set must not be
 * sent: above all if the cluster has that transaction already. */
bool ls_source_position_attach(struct ls_ws_builder *b);

/* Gets the source's GTID from a write-set that has this node's token. Returns false for any
 * other. */
bool ls_source_position_find(const struct ls_ws_view *view, struct ls_server_gtid *out);
/* Writes the position of a write-set that an applier commits. Call it when all earlier write-sets
 * are applied. For rows, call it before it is applied itself: after a crash in between the log
 * applies the rows again, whereas in the other order the position would be lost. */
void ls_source_position_applied(struct ls_server_gtid gtid);
/* Writes the position before this write-set is replayed, if it has this node's token. */
void ls_source_position_replays(const struct ls_ws_view *view);
/* Writes the position of the DDL statement to which this thread has last attached the keys, and
 * which has succeeded. The server would do that only once the statement counts as complete after a
 * crash. */
void ls_source_position_executed(void);
/* Writes the position of the transaction that this thread has last committed, in place of the
 * server. Returns false if the thread's last write-set did not get the keys. */
bool ls_source_position_make_up(void);

#endif
