/* Sets and reads marks. A *mark* is a durable note in the data directory for a later start. Each of
 * those here is a small file beside grastate.dat. Two are for cluster managers that bootstrap the
 * node with the highest seqno and get that seqno from the write-set log (lockstep-mariadbd-safe).
 *
 * lockstep-no-quorum.dat holds the last position that this node knew to be committed when it lost
 * quorum. Its log may go on with entries that no other node received. They must not outbid a node
 * that continued with the quorum, and whose shorter log has acknowledged commits in their place.
 *
 * lockstep-reported.dat shows that a manager was given a seqno which the storage engine has not
 * reached. mariadb-operator copies that seqno into grastate.dat, and a node that believed it would
 * skip the write-sets in between.
 *
 * lockstep-gtid-domain.dat holds the cluster's wsrep_gtid_domain_id in place of a seqno.
 *
 * lockstep-no-arbitrator.dat holds the end of the log at which an operator has said that the
 * arbitrator is gone (rule 36, a log without a database). lockstep-take-over.dat holds the one at
 * which this site is to take over from a lost one (rule 50, takeover), and lockstep-alone.dat the
 * one at which a removed node may bootstrap to become a stand-alone server (rule 52, removed nodes
 * and revoked keys). lockstep-with-arbitrator.dat says that lockstepctl recover has promised to
 * wait for the arbitrator, which a copy would not.
 *
 * lockstep-moved.dat says that this node is the member, and no copy (rule 16, identity).
 * lockstep-follow.dat holds the end of the log at which an operator has discarded this node's data
 * for those of a running cluster (rule 74, one cluster of a name).
 *
 * lockstep-differs.dat holds the last DDL mismatch that puts this database in doubt (rule 33,
 * outcomes of DDL). lockstep-outnumbered.dat says that one of its definitions differs from the
 * majority's (rule 47, comparison of definitions), and lockstep-scrub.dat that the scrub has found
 * a difference.
 *
 * lockstep-binlog.dat holds, in place of a seqno, the number of the first binary log file that can
 * have transactions which InnoDB has not synced (rule 46, the binary log at a recovery).
 * plugin/provider/recovery/binlog.c says what the higher bits of that number mean.
 * lockstep-binlog-unsynced.dat holds the machine's boot id in place of a UUID, and the seqno up to
 * which a binary log without sync_binlog=1 is on disk. lockstep-unlogged.dat holds a seqno that the
 * server has rolled back, because it could not log it.
 *
 * lockstep-restored.dat holds the position in the old cluster that lockstepctl restore has made
 * this database from. The node takes no SST from that cluster.
 *
 * lockstep-source.dat belongs to plugin/provider/source/position.h.
 *
 * lockstep-own-links.dat belongs to outside.h.
 *
 * lockstep-events.dat says that an SST has brought events which may be enabled, as on its donor.
 *
 * lockstep-transparent.dat holds the seqno since which cluster.transparent is on, or 0 once it has
 * been turned off, for a bootstrap without a log (rule 65, the switch). lockstep-other-engines.dat
 * holds the number of cluster.other_engines likewise. */
#ifndef LS_STATE_RECOVERY_MARKS_H
#define LS_STATE_RECOVERY_MARKS_H

#include "wsrep/base/error.h"
#include "wsrep/base/uuid.h"

enum ls_recovery_mark {
    LS_MARK_NO_QUORUM,
    LS_MARK_REPORTED,
    LS_MARK_GTID_DOMAIN,
    LS_MARK_NO_ARBITRATOR,
    LS_MARK_DIFFERS,
    LS_MARK_OUTNUMBERED,
    LS_MARK_SCRUB,
    LS_MARK_RESTORED,
    LS_MARK_BINLOG,
    LS_MARK_BINLOG_UNSYNCED,
    LS_MARK_UNLOGGED,
    LS_MARK_TAKE_OVER,
    LS_MARK_ALONE,
    LS_MARK_WITH_ARBITRATOR,
    LS_MARK_TRANSPARENT,
    LS_MARK_OTHER_ENGINES,
    LS_MARK_SOURCE,
    LS_MARK_EVENTS,
    LS_MARK_OWN_LINKS,
    LS_MARK_MOVED,
    LS_MARK_GIVEN_UP
};

/* Sets a mark to this position, durably. */
enum ls_rc ls_recovery_mark_set(const char *dir, enum ls_recovery_mark mark,
                                const struct ls_gtid *position, struct ls_error *err);
/* Removes a mark, durably. That costs no sync if the mark is not set. */
enum ls_rc ls_recovery_mark_clear(const char *dir, enum ls_recovery_mark mark,
                                  struct ls_error *err);
/* Whether the mark is set. It is true also if the mark cannot be read. */
bool ls_recovery_mark_is_set(const char *dir, enum ls_recovery_mark mark);
/* Reads a mark's position. Returns LS_E_NOTFOUND if the mark is not set. After any other error the
 * mark may hold any position. */
enum ls_rc ls_recovery_mark_read(const char *dir, enum ls_recovery_mark mark,
                                 struct ls_gtid *position, struct ls_error *err);

#endif
