/* Compares how TOI statements have ended on the nodes, where no vote does, by rule 33 (outcomes
 * of DDL). It uses no clock and no lock.
 *
 * With wsrep_ignore_apply_errors the server hides a statement's error from the provider's vote. A
 * node then orders FAILED. A node on which that statement succeeded answers with MISMATCH, which
 * every node shows until an operator orders DISMISSED. No node waits for any of this, but the
 * commit cut waits for FAILED, so that a reader of the log knows where those end.
 *
 * A node that is left with none of the statement's tables orders ABSENT instead, which is not
 * answered. It has no rows that could differ unseen: if another node has one of those tables, the
 * comparison of definitions shows that for as long as it is so (comparisons.h).
 *
 * The nodes may have restarted, and forgotten their outcomes, before one that was away fails. That
 * node orders MISMATCH itself if the commit cut passes the statement without another FAILED.
 *
 * RECOVERED comes from a recovery source of rule 22 (interrupted DDL). No other database can prove
 * that it equals the source's, unless it is a copy of that one. */
#ifndef LS_PROVIDER_DDL_RULES_OUTCOMES_H
#define LS_PROVIDER_DDL_RULES_OUTCOMES_H

#include "gcomm/core/config.h"
#include "plugin/provider/ddl/rules/mismatches.h"
#include "plugin/records/outcome.h"

#define LS_OUTCOME_REPEAT_US 1000000 /* an entry can be lost with its leader */
#define LS_OUTCOMES_KEPT 1024        /* this node's own errors */
#define LS_ACKNOWLEDGED_KEPT 64      /* its clients' last successful statements */

struct ls_outcome_list {
    struct ls_outcome *at;
    size_t count, capacity;
};

struct ls_own_failure {
    int64_t seqno;
    uint32_t error;
    struct ls_uuid origin; /* of the statement; zero: it ran for a client of this node */
};

/* All zero: empty. */
struct ls_outcomes {
    /* Above this seqno, `own` has every statement that did not succeed on this node. */
    int64_t known_above;
    struct ls_own_failure own[LS_OUTCOMES_KEPT]; /* a ring */
    uint64_t own_count;
    struct ls_outcome_list unchecked; /* FAILED entries of statements not yet applied here */
    struct ls_outcome_list lone;   /* late failures of this node that no other is known to share */
    struct ls_outcome_list unsent; /* until the log has them */
    size_t sent;                   /* of those, since the last repetition */
    int64_t repeat_us;
    int64_t acknowledged[LS_ACKNOWLEDGED_KEPT]; /* a ring */
    uint64_t acknowledged_count;
    struct ls_mismatches mismatches;
    char self[LS_NAME_SIZE]; /* this node's name; set before the first entry is taken */
    bool is_replica;         /* its success then puts no other node in doubt */
    char donor[LS_NAME_SIZE];
    int64_t copied_upto;  /* the database may have the donor's statements up to here */
    int64_t recovered_at; /* the last seqno before the last RECOVERED that counted; 0: none */
};

void ls_outcomes_clear(struct ls_outcomes *all);
/* Forgets this node's own errors, because the database has its statements up to this seqno from an
 * earlier process or from a donor. */
void ls_outcomes_inherit(struct ls_outcomes *all, int64_t seqno);

/* Records that a statement did not succeed on this node. Call it before its seqno counts as
 * applied. */
void ls_outcomes_note(struct ls_outcomes *all, struct ls_own_failure f);
/* Records that the server ignored the error of a DDL statement which was ordered while this node
 * was down. Call ls_outcomes_note() for the same seqno first. */
void ls_outcomes_note_late(struct ls_outcomes *all, int64_t seqno);
/* Queues a MISMATCH for each such error that no other node has reported by the time that the commit
 * cut passes it. `cut` is the last one that was delivered. */
void ls_outcomes_check_late(struct ls_outcomes *all, int64_t applied, int64_t cut);
/* Records that a statement of this node's client has succeeded here. */
void ls_outcomes_acknowledge(struct ls_outcomes *all, int64_t seqno);
/* Makes the donor's mismatches up to this seqno this node's too. Call it after an SST. */
void ls_outcomes_copied(struct ls_outcomes *all, const char *donor, int64_t upto,
                        const struct ls_config *config);
/* Queues the mismatches again, for a member whose log begins after them. Call it at each view. */
void ls_outcomes_repeat(struct ls_outcomes *all);
/* Returns this node's error for that statement; all zero if it had none, or that is not known. */
struct ls_own_failure ls_outcomes_failure(const struct ls_outcomes *all, int64_t seqno);
/* Queues an outcome, which ls_outcomes_next_due() then repeats until the log has it. */
void ls_outcomes_queue(struct ls_outcomes *all, const struct ls_outcome *o);
/* Returns the lowest seqno whose FAILED the log still lacks; 0: none. */
int64_t ls_outcomes_first_unlogged(const struct ls_outcomes *all);
/* Gets a queued outcome that is to be sent now, or returns false. `applied` is this node's
 * position. */
bool ls_outcomes_next_due(struct ls_outcomes *all, int64_t applied, int64_t now_us,
                          struct ls_outcome *out);
/* Takes the log's next outcome, which follows the seqno `at`. Returns whether it is news: a
 * mismatch that is now shown, or a recovery that counts. Of two recovery sources only the first
 * counts, unless the second was admitted after it. */
bool ls_outcomes_take(struct ls_outcomes *all, const struct ls_outcome *o, int64_t at,
                      const struct ls_config *config);

/* The state of a database when a RECOVERED entry that counts has its turn. */
struct ls_recovery_witness {
    bool is_source;      /* or its SST came from the source */
    bool ahead;          /* it has a seqno from behind the entry, so it was checked before */
    bool checked_before; /* an earlier process, or its donor, has delivered the entry */
};

bool ls_outcomes_survives_recovery(const struct ls_recovery_witness *w);

#endif
