/* Planted bugs: known ways to be wrong, each of which the oracles must find (protocol, section 6).
 *
 * They live in the host and the server, the parts of the simulator that stand where the engine and
 * the provider stand; the core is never touched. */
#ifndef LS_SIM_PLANT_H
#define LS_SIM_PLANT_H

enum ls_plant {
    LS_PLANT_NONE = 0,
    LS_PLANT_FORGET_VOTE,     /* PERSIST is not written: a restart forgets term and vote */
    LS_PLANT_AMNESIA,         /* a wiped node keeps its identity (rule 16) */
    LS_PLANT_ACK_UNSYNCED,    /* LOG_HELD before the sync: a power cut takes back what was acked */
    LS_PLANT_ACK_ANY,         /* acknowledgements of other terms and other logs are counted */
    LS_PLANT_SUBMIT_TWICE,    /* a reconnect submits what is under way once more, as if new */
    LS_PLANT_DELIVER_EARLY,   /* everything in the log counts as committed */
    LS_PLANT_READ_LOCAL,      /* reads are answered from the own commit index */
    LS_PLANT_SKIP_PRELOAD,    /* a joiner's certification index starts empty */
    LS_PLANT_FORGET_TRUNCATE, /* TRUNCATE leaves the old tail behind what is written anew */
    LS_PLANT_LOSE_SUBMIT,     /* some submissions never reach the core */
    LS_PLANT_SKIP_ADOPT,      /* a candidate does not see whose log is better than its own */
    LS_PLANT_IMPATIENT,       /* who stands does not ask whether there is a leader (no PreVote) */
    LS_PLANT_DROP_TAIL,       /* an arbitrator keeps nothing that is committed */
    LS_PLANT_KEEP_STREAMS,    /* a view that readmits a node leaves its streams open */
    LS_PLANT_DROP_UNDECIDED,  /* a commit in flight rolls back when the component is lost */
    LS_PLANT_LATE_FRAGMENT,   /* a fragment passes behind the view that ended its stream */
    LS_PLANT_OVERTAKE_ROLLBACK, /* write-sets do not wait for rollback fragments */
    LS_PLANT_RAISE_EARLY,       /* every peer counts as of the new release */
    LS_PLANT_ADMIT_OLD,         /* neither handshake nor core turns an old joiner away */
    LS_PLANT_FORGET_VIEW,       /* a database that diverged has not stored the view of that */
    LS_PLANT_SLOW_CLOCK,        /* a lease holder's clock runs at half speed */
    LS_PLANT_PASS_LEASE,        /* followers are not told of read leases */
    LS_PLANT_ACK_UNWRITTEN,     /* the core is not told that large entries are written later */
    LS_PLANT_MUTE_JOINER,       /* a joiner does not offer its vote during its SST */
    LS_PLANT_READ_UNPREPARED,   /* every entry counts as at hand */
    LS_PLANT_TRUST_DIFFERING,   /* the core is not told that its database may differ */
    LS_PLANT_PROMOTE_UNASKED,   /* the leader overlooks that a joiner is a replica */
    LS_PLANT_TRUST_OPTION,      /* a rebuilt node gets the role of its option, not of its record */
    LS_PLANT_COUNT_REPLICA,     /* a replica acknowledges for an absent voter */
    LS_PLANT_AWAIT_REPLICA,     /* the commit cut waits for the replicas */
    LS_PLANT_DROP_DEMOTED,    /* the leader orders nothing for a member that has become a replica */
    LS_PLANT_TAKE_OVER_BLIND, /* a takeover does not compare the logs */
    LS_PLANT_PLAIN_EPOCH,     /* a takeover is taken for any other epoch */
    LS_PLANT_KEEP_QUIET,      /* a node does not tell its site of a takeover */
    LS_PLANT_FORGET_TAKEOVER, /* nor its disk */
    LS_PLANT_DISCARD_UNASKED, /* the old site joins whatever it has */
    LS_PLANT_DROP_UNCERTIFIED, /* a write-set without a certification result counts as none */
    LS_PLANT_ANSWER_ORDERED,   /* a client is answered at the early commit */
    LS_PLANT_EARLY_FOREIGN,    /* another node's write-set is committed early */
    LS_PLANT_TRUST_SEQNO,      /* a database beyond its log continues by its seqno */
    LS_PLANT_FORGET_EARLY,     /* a start takes all that the database has for committed */
    LS_PLANT_TERM_UNSYNCED,    /* a new term is stored before the early entries are synced */
    LS_PLANT_NO_GAP,           /* most leaders skip no seqnos */
    LS_PLANT_ANSWER_QUORUM,    /* under a manager, a client is answered at the commit */
    LS_PLANT_APPLY_ORDERED,    /* an applier commits what its log has only written */
    LS_PLANT_EARLY_LEASED,     /* an origin commits early beside a read lease */
    LS_PLANT_OUTRUN_LOG,       /* a database runs ahead of its log beside an arbitrator */
    LS_PLANT_ANSWER_UNSYNCED,  /* a client is answered before its own node's log is synced */
    LS_PLANT_VET_TIEBREAKER,   /* the tiebreaker's JOIN waits for the allow list */
    LS_PLANT_FORGET_STOPPED,   /* a node that stops gives its vote up */
    LS_PLANT_HASTY_TIE,        /* starting nodes break a tie at once */
    LS_PLANT_EMPTY_PLEDGE,     /* a pledge is given, and no read waits for it */
    LS_PLANT__COUNT
};

/* NULL for a number out of range; "none" for LS_PLANT_NONE. */
const char *ls_plant_name(enum ls_plant p);
/* LS_PLANT__COUNT when there is no such name. */
enum ls_plant ls_plant_parse(const char *name);

#endif
