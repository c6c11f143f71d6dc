/* The decision at a start: which cluster, which member, whose data (rules 16, 34 and 35).
 *
 * Pure functions from evidence to a plan with a reason. The replication engine, the provider,
 * lockstepctl and the simulator collect the evidence and carry out the plan; none of them decides.
 * Expensive evidence is collected on demand: the plan then names it, and the caller asks again.
 * Files that cannot be read never get here, because collecting the evidence fails. */
#ifndef LS_CORE_START_H
#define LS_CORE_START_H

#include "gcomm/core/message.h"

/* Where a member runs, as hashes; 0: unknown. */
struct ls_start_home {
    uint64_t name;
    uint64_t address;
    uint64_t file;     /* of the identity file; a copy that was made file by file has another */
    uint64_t peers;    /* wsrep_cluster_address */
    uint64_t machine;  /* its IP address and hardware address, which a clone of its disks lacks */
    uint64_t hardware; /* the second alone, which a new IP address leaves as it is */
};

/* Hashes of the addresses at which it has met members from that home (rule 53); 0 ends them. */
struct ls_start_met {
    uint32_t addresses[LS_MAX_MEMBERS];
};

enum ls_start_saved {
    LS_SAVED_OURS = 0, /* grastate.dat is as this provider wrote it */
    LS_SAVED_OTHER,    /* another provider, an older release or an operator wrote it */
    LS_SAVED_MISSING,
    LS_SAVED_NEVER, /* missing, and no start has got far enough to write it */
};

/* What grastate.dat and the storage engine say of the database. */
struct ls_start_data {
    uint8_t saved;          /* enum ls_start_saved */
    struct ls_uuid history; /* its cluster state UUID, also without a position; zero: none */
    bool named;             /* grastate.dat has a cluster state UUID */
    bool unsafe;            /* safe_to_bootstrap: 0 */
    bool clean;             /* the server was shut down cleanly */
    bool interrupted_ddl;   /* rule 22 */
    bool interrupted_sst;
    bool stored_asked;
    struct ls_gtid stored; /* the storage engine's position; seqno undefined: it has none */
    bool view_asked;
    struct ls_lineage view; /* the view that the database has stored, and its position */
};

enum ls_start_file {
    LS_FOUND_UNREAD = 0,
    LS_FOUND_WHOLE,
    LS_FOUND_MISSING, /* the identity file only: a missing log is an empty one */
    LS_FOUND_DAMAGED, /* a log is then valid up to the damage */
    LS_FOUND_RUINED,  /* no part of the log can be opened */
};

/* What the identity file and the write-set log say. */
struct ls_start_files {
    uint8_t identity, log;                     /* enum ls_start_file */
    bool rebooted;                             /* the machine, since the identity was written */
    bool beside_database;                      /* the two are in the data directory */
    struct ls_uuid member_group, member_epoch; /* in the identity file */
    uint64_t member_rank;                      /* ls_epoch_rank() of that epoch */
    uint64_t term;
    uint64_t durable_index;
    int64_t ahead_seqno, paused_seqno, refused_seqno; /* see struct ls_identity */
    struct ls_ahead ahead;
    bool ahead_proven; /* by ls_ahead_check() with this log */
    struct ls_start_home home;
    struct ls_start_met met;
    struct ls_uuid group; /* the log's cluster state UUID; zero: unknown */
    int64_t base_seqno;
    struct ls_log_pos last;
    int64_t last_commit;   /* newest write-set that has not failed certification; or undefined */
    int64_t paused_commit; /* the same up to paused_seqno */
    int64_t voted;         /* seqno at the newest inconsistency vote; or undefined */
    bool listed;           /* this member is in the last configuration, */
    bool alone;            /* and is a quorum of it by itself */
    bool left;             /* it was in an earlier one, and is not in the last */
    uint64_t others[LS_MAX_MEMBERS]; /* hashes of the other expected nodes' names there */
    bool foreign_view; /* the view that the database has stored is none of this log's */
};

struct ls_start_evidence {
    bool bootstrap;
    bool arbitrator;
    bool container; /* of our image: its hardware address is new at each start */
    bool sync_majority;
    bool confirmed;  /* lockstepctl move: this is the member, wherever it runs now */
    bool moved_here; /* node.moved_to names its new address; a template may say so for a copy */
    struct ls_gtid permit; /* log.discard */
    /* lockstepctl follow discards the data that end here, for those of a running cluster. */
    struct ls_gtid given_up;
    struct ls_start_home home;
    struct ls_gtid position; /* of the database, if grastate.dat vouches for it; else undefined */
    struct ls_start_data data;
    struct ls_start_files files;
};

enum ls_start_action {
    LS_START_READ_FILES = 1, /* read them, for a database at the plan's position */
    LS_START_ASK_POSITION,   /* fill in data.stored */
    LS_START_ASK_VIEW,       /* fill in data.view and files.foreign_view */
    LS_START_CONTINUE,       /* as the same member, from the log */
    LS_START_NEW_MEMBER,     /* from the log, under a new member id */
    LS_START_SST,     /* as the same member with its vote; the log does not continue the database */
    LS_START_NEW_LOG, /* as a new member without the log; the data count if rule 31 proves them */
    LS_START_REFUSE,
};

enum ls_start_reason {
    LS_WHY_NOTHING = 0,
    LS_WHY_UNSAFE,
    LS_WHY_NO_POSITION,
    LS_WHY_INTERRUPTED_SST,
    LS_WHY_NO_SAVED_STATE,
    LS_WHY_IDENTITY_LOST,
    LS_WHY_LOG_CORRUPT,
    LS_WHY_LOG_SHORT, /* it may lack entries that this member has acknowledged */
    LS_WHY_LOG_MISSING,
    LS_WHY_OTHER_CLUSTER,
    LS_WHY_DATA_BEHIND,
    LS_WHY_DATA_AHEAD,
    LS_WHY_OTHER_PROVIDER,
    LS_WHY_COPY,
    LS_WHY_SNAPSHOT,
    LS_WHY_LOSES_COMMITS,
    LS_WHY_PERMITTED,
};

#define LS_START_TEXT_SIZE 720

struct ls_start_plan {
    uint8_t action;          /* enum ls_start_action */
    uint8_t reason;          /* enum ls_start_reason */
    struct ls_gtid position; /* where the database is taken to be; seqno undefined: nowhere */
    bool log_usable;         /* the log continues the database */
    bool set_aside;          /* NEW_LOG: keep the old one until ls_start_admitted() has answered */
    bool offers_view;        /* only its stored view can spare the database an SST (rule 31) */
    struct ls_ahead ahead;   /* to store, and for the leader to compare (rule 56) */
    struct ls_uuid keeps;    /* it joins no cluster with another state UUID (rule 35); zero: any */
    bool new_history;        /* a bootstrap would make a new cluster state UUID */
    bool fresh;        /* it has no grastate.dat, and no file shows that it was in a cluster */
    bool transplanted; /* NEW_MEMBER: the file keeps the old id until an admission (rule 16) */
    bool remembers;    /* the members and addresses in the log count (rule 34) */
    bool renews_id;    /* SST: it has no log and no vote, and may share its id with a copy */
    bool in_place;     /* this is the member of the identity file, and no copy of it */
    uint8_t level;     /* enum ls_logger_level, of: */
    char text[LS_START_TEXT_SIZE]; /* the reason, for the error log; may be empty */
};

void ls_start_decide(const struct ls_start_evidence *ev, struct ls_start_plan *plan);

/* Why the log may lack what this member has acknowledged; LS_WHY_NOTHING: it is fit to vote with.
 * why may be NULL. */
enum ls_start_reason ls_start_check_files(const struct ls_start_files *f, char *why, size_t size);

/* Fills in f->others. */
void ls_start_note_others(struct ls_start_files *f, const struct ls_config *config,
                          const struct ls_uuid *self);

/* Whether the database's stored view can be that of this configuration, or stand in for it. */
bool ls_start_view_fits(const struct ls_lineage *stored, const struct ls_config *config,
                        bool beyond_log);

/* ---- what the cluster answers (start_answer.c) ---- */

struct ls_start_answer {
    struct ls_gtid joined; /* the view that admits this node */
    struct ls_uuid epoch_id;
    bool diverged;     /* the cluster lacks entries that this node's log has as committed */
    uint8_t lineage;   /* enum ls_lineage_result; 0: the leader has not compared views */
    bool lacks_commit; /* with `diverged`: its last committed write-set is among them */
    uint64_t rank;     /* ls_epoch_rank() of that epoch */
    struct ls_takeover takeover;
    int64_t continued; /* the cluster's log equals this node's up to this seqno; 0: unknown */
};

/* The newest seqno at which this node may have a commit; undefined: it has none. That is in_log, if
 * its log has a write-set after `base`. Otherwise any seqno up to `base` may be one that an SST has
 * brought or a purge has removed. database: its position, or undefined. admitted: since the start,
 * so that a database without a position is one that awaits its SST. */
int64_t ls_start_newest_commit(const struct ls_start_evidence *ev, int64_t in_log, int64_t base,
                               int64_t database, bool admitted);

/* Rule 50, before an admission by the same cluster. rank and last: this node's, and its newest
 * commit, counting each write-set that has not failed certification. False: no takeover has left
 * that out. Else the plan is LS_START_CONTINUE or LS_START_REFUSE. The advice goes by
 * files.base_seqno. */
bool ls_start_taken_over(const struct ls_start_evidence *ev, const struct ls_start_answer *answer,
                         uint64_t rank, int64_t last, struct ls_start_plan *plan);

/* Whether the answer is about a database that no log continues: `by_view` below. */
bool ls_start_is_by_view(const struct ls_start_plan *plan, const struct ls_start_answer *answer);

/* Rule 35, before an admission replaces the log: LS_START_CONTINUE or LS_START_REFUSE. The plan's
 * position is then the commit to name. committed: the newest write-set that the log has as
 * committed. by_view: the database has no log that continues it. */
void ls_start_welcomed(const struct ls_start_evidence *ev, const struct ls_start_answer *answer,
                       int64_t committed, bool by_view, struct ls_start_plan *plan);

/* After the admission of a node that has set its log aside. LS_START_CONTINUE: delete that log.
 * Otherwise LS_START_ASK_POSITION or LS_START_REFUSE. */
void ls_start_admitted(const struct ls_start_evidence *ev, const struct ls_start_answer *answer,
                       struct ls_start_plan *plan);

/* Whether an operator has discarded the very data that this start has found. */
bool ls_start_is_given_up(const struct ls_start_evidence *ev);

/* Whether the log has commits that the database lacks at its position. */
bool ls_start_has_unapplied(const struct ls_start_evidence *ev);

#endif
