/* Compares the definitions that statements have touched (rule 47), without clock, lock or server.
 *
 * No statement waits for this. A node reads a definition a moment after the last statement on it,
 * and orders the digest. A node that takes a report answers with its own, so all nodes compare an
 * object even if only one knows that it has changed.
 *
 * Unequal digests prove nothing yet: the nodes read at different positions, and a statement can
 * change an object that it does not name. Each node then reads again, until the ranges of seqnos in
 * which they had their digests overlap. A node *differs* if it is then outside the largest group of
 * equal digests. Without one largest group, all do. A replica is in no group and is not waited
 * for; it differs unless a largest group has its digest.
 *
 * Each node reads an object that differs again and again, because a repair need not be replicated.
 * The difference ends with equal digests, or is hidden by a dismissal of its seqno. */
#ifndef LS_PROVIDER_DDL_RULES_COMPARISONS_H
#define LS_PROVIDER_DDL_RULES_COMPARISONS_H

#include "plugin/records/digest_report.h"

#define LS_COMPARE_QUIET_US 400000     /* a dump has several statements for each table */
#define LS_COMPARE_BUSY_US 2000000     /* after this an object is read even if more come */
#define LS_COMPARE_REPEAT_US 2000000   /* a report can be lost with its leader */
#define LS_COMPARE_PATIENCE_US 3000000 /* for a member's answer */
#define LS_COMPARE_WATCH_US 2000000    /* between readings of an object that differs, */
#define LS_COMPARE_WATCH_EACH_US 20000 /* or this for each of them, if that is longer */
#define LS_COMPARE_KEEP_US 30000000    /* else a late report would be answered again and again */
#define LS_COMPARE_ABSENT_US INT64_C(3600000000) /* for a node that has left without an answer */

/* The last reading of one node that the log has. */
struct ls_node_reading {
    struct ls_uuid id;
    char node[LS_NAME_SIZE];
    struct ls_reading reading;
    bool differs;
    bool replica; /* as of the last verdict */
};

struct ls_comparison {
    struct ls_object object; /* first: the key of the index */
    struct ls_comparison *next;
    int64_t seqno;     /* the last statement on it that any node has named */
    int64_t open_from; /* the first such statement since it was last settled */
    struct ls_node_reading *nodes;
    size_t count;
    size_t expected; /* how many members with data it has met */
    bool settled;    /* each member has read it after that statement, and has been judged */
    struct ls_reading own;
    bool has_own, unsent;
    bool reading; /* between ls_comparisons_next_to_read() and its result */
    int64_t busy_us, due_us, read_us, repeat_us, news_us, asked_us;
};

/* All zero: empty. */
struct ls_comparisons {
    struct ls_comparison *first, *last; /* in the order of their creation */
    void *index;
    int64_t dismissed_upto;
    size_t shown;     /* objects that differ, as of the last ls_comparisons_judge() */
    uint64_t changes; /* rises whenever the differences that are shown change */
};

/* What the rules need to know of this node at one moment. */
struct ls_compare_now {
    int64_t us;
    int64_t applied;
    struct ls_uuid self;
    const struct ls_config *config;
};

void ls_comparisons_clear(struct ls_comparisons *all);
/* This node joins a cluster whose history ends at `seqno`; 0: it is another history. Its database
 * may be another one now. */
void ls_comparisons_restart(struct ls_comparisons *all, int64_t seqno);
/* Sends this node's readings of the objects that differ again. */
void ls_comparisons_repeat(struct ls_comparisons *all);
void ls_comparisons_dismiss(struct ls_comparisons *all, int64_t upto);

/* A statement on the object has its turn on this node; before its seqno counts as applied. */
void ls_comparisons_touch(struct ls_comparisons *all, const struct ls_object *o, int64_t seqno,
                          int64_t now_us);
/* Takes the log's next report, which `origin` has ordered after the seqno `at`. */
void ls_comparisons_take(struct ls_comparisons *all, struct ls_digest_report report,
                         const struct ls_uuid *origin, int64_t at, const struct ls_uuid *self,
                         int64_t now_us);
/* A difference that an earlier process has stored. */
void ls_comparisons_restore(struct ls_comparisons *all, const struct ls_object *o,
                            const struct ls_node_reading *n);

/* The next object after `after` (NULL: the first) that is to be read now; NULL: none. It stays
 * valid until the next ls_comparisons_judge(). */
struct ls_comparison *ls_comparisons_next_to_read(struct ls_comparisons *all,
                                                  struct ls_comparison *after,
                                                  const struct ls_compare_now *now);
/* Its result, unless it could not be read. r->to: the seqno that was applied before the reading
 * began. r->from: the last one that may have begun when it ended. */
void ls_comparisons_read(struct ls_comparison *c, struct ls_reading r, int64_t now_us);
/* Writes the readings that are due into a report that was begun. False: there are none. */
bool ls_comparisons_write(struct ls_comparisons *all, struct ls_writer *w, int64_t now_us);

typedef void ls_comparison_fn(void *ctx, const struct ls_comparison *c,
                              const struct ls_node_reading *n);

/* Decides which nodes differ, and forgets what is over. Calls `changed` for each node that has
 * begun or ceased to differ. */
void ls_comparisons_judge(struct ls_comparisons *all, const struct ls_compare_now *now,
                          ls_comparison_fn *changed, void *ctx);
/* Calls fn for each node that differs in an object, unless that is dismissed. */
void ls_comparisons_each_difference(const struct ls_comparisons *all, ls_comparison_fn *fn,
                                    void *ctx);
/* Whether that node differs, or says so itself. A joiner has to choose
 * its donor before it can judge. */
bool ls_comparisons_suspects(const struct ls_comparisons *all, const struct ls_uuid *id);
/* Whether that node differs in an object on which a majority agrees. */
bool ls_comparisons_outnumber(const struct ls_comparisons *all, const struct ls_uuid *id);
/* The seqno up to which each member's definitions have been compared. */
int64_t ls_comparisons_upto(const struct ls_comparisons *all, int64_t applied);

#endif
