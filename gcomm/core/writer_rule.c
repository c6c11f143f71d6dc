/* Ranks the successors, and finds a reason to move; see writer_rule.h. */
#include "gcomm/core/writer_rule.h"

#include <stdio.h>

#define SLOW_GRADE 16 /* 33 ms: below that, no client gains enough to lose its session */
#define SLOW_GAP 3
#define BACKOFF_MAX 3
#define FREQUENT_MOVES 4

uint8_t ls_sync_grade(uint32_t sync_us)
{
    uint8_t digits = 0;

    for (; sync_us != 0; sync_us >>= 1) {
        digits++;
    }
    return digits;
}

bool ls_sync_grade_is_slow(uint8_t grade)
{
    return grade >= SLOW_GRADE - 1;
}

static uint32_t weight_if_within(const struct ls_writer_node *n, int grade)
{
    return n->write_ability != LS_WRITE_ABILITY_NONE && n->sync_grade != 0 && n->sync_grade <= grade
               ? n->weight
               : 0;
}

/* Whether a quorum syncs at this grade or faster. */
static bool quorum_is_within(const struct ls_writer_facts *f, int grade)
{
    uint32_t total = f->writer.weight, within = weight_if_within(&f->writer, grade);

    for (uint32_t i = 0; i < f->count; i++) {
        total += f->others[i].weight;
        within += weight_if_within(&f->others[i], grade);
    }
    return 2 * within > total;
}

bool ls_writer_is_slow(const struct ls_writer_facts *f)
{
    return f->writer.sync_grade >= SLOW_GRADE &&
           quorum_is_within(f, f->writer.sync_grade - SLOW_GAP);
}

/* The limits are a grade below those of ls_writer_is_slow(), so that a node near them does not get
 * the role back. */
static bool would_be_slow(const struct ls_writer_facts *f, const struct ls_writer_node *n)
{
    return ls_sync_grade_is_slow(n->sync_grade) &&
           quorum_is_within(f, n->sync_grade - SLOW_GAP + 1);
}

uint32_t ls_writer_backoff(const struct ls_writer_history *h, int64_t now_us)
{
    int64_t forgotten = (now_us - h->stalled_us) / LS_WRITER_MEMORY_US;

    return forgotten >= 0 && forgotten < h->backoff ? h->backoff - (uint32_t)forgotten : 0;
}

void ls_writer_note_move(struct ls_writer_history *h, enum ls_move_reason reason, int64_t now_us)
{
    if (reason == LS_MOVE_STALLED) {
        uint32_t backoff = ls_writer_backoff(h, now_us);

        h->backoff = backoff < BACKOFF_MAX ? backoff + 1 : BACKOFF_MAX;
        h->stalled_us = now_us;
    }
    if (reason == LS_MOVE_STALLED || reason == LS_MOVE_FAILED || reason == LS_MOVE_UNCHECKED) {
        h->moved_us[h->moves++ % LS_WRITER_MOVES_KEPT] = now_us;
    }
}

uint32_t ls_writer_frequent_moves(const struct ls_writer_history *h, int64_t now_us)
{
    uint32_t recent = 0;

    for (uint32_t i = 0; i < h->moves && i < LS_WRITER_MOVES_KEPT; i++) {
        recent += now_us - h->moved_us[i] < LS_WRITER_MEMORY_US;
    }
    bool chased = recent >= BACKOFF_MAX && ls_writer_backoff(h, now_us) == BACKOFF_MAX;

    return recent >= FREQUENT_MOVES || chased ? recent : 0;
}

/* What the back-off adds to a wait. The cause of a stall may follow the writer, and a job that
 * causes it must get the time to end. */
static int64_t added_wait_us(const struct ls_writer_facts *f, int64_t wait_us)
{
    int64_t factor = 1;

    for (uint32_t i = 0; i < f->backoff; i++) {
        factor *= 3;
    }
    return (factor - 1) * wait_us;
}

/* A node that is late or stalled is better than no writer. 0: it is no successor. */
static int fitness(const struct ls_writer_node *n)
{
    return n->write_ability == LS_WRITE_ABILITY_ABLE      ? 3
           : n->write_ability == LS_WRITE_ABILITY_LATE    ? 2
           : n->write_ability == LS_WRITE_ABILITY_STALLED ? 1
                                                          : 0;
}

/* In a rolling restart, the node that has joined last has had its turn. */
static bool is_better(const struct ls_writer_facts *f, const struct ls_writer_node *a,
                      const struct ls_writer_node *b)
{
    bool a_slow = would_be_slow(f, a), b_slow = would_be_slow(f, b);

    return fitness(a) != fitness(b)               ? fitness(a) > fitness(b)
           : a->checked != b->checked             ? a->checked
           : a_slow != b_slow                     ? b_slow
           : a->preferred != b->preferred         ? a->preferred
           : a->limited != b->limited             ? b->limited
           : (a->weight == 0) != (b->weight == 0) ? b->weight == 0
           : a->joined_index != b->joined_index   ? a->joined_index > b->joined_index
           : a->leads != b->leads                 ? a->leads
                                                  : a->applied > b->applied;
}

/* Why a writer that takes no writes at all is replaced by any successor. */
static enum ls_move_reason why_lost(const struct ls_writer_facts *f)
{
    return !f->has_writer                                         ? LS_MOVE_FIRST
           : f->writer.write_ability == LS_WRITE_ABILITY_NONE     ? LS_MOVE_FAILED
           : f->writer.write_ability == LS_WRITE_ABILITY_STOPPING ? LS_MOVE_STOPPED
           : f->writer.write_ability == LS_WRITE_ABILITY_REFUSES  ? LS_MOVE_REFUSED
                                                                  : LS_MOVE_NONE;
}

/* Why any other writer is replaced by this node. */
static enum ls_move_reason why_replaced(const struct ls_writer_facts *f,
                                        const struct ls_writer_node *by)
{
    const struct ls_writer_node *w = &f->writer;
    bool steady = by->write_ability_us >= LS_WRITER_STEADY_US;

    if (by->write_ability != LS_WRITE_ABILITY_ABLE) {
        return LS_MOVE_NONE;
    }
    if (w->write_ability == LS_WRITE_ABILITY_STALLED && steady &&
        w->write_ability_us >= added_wait_us(f, f->stall_us)) {
        return LS_MOVE_STALLED;
    }
    if (f->tenure_us < LS_WRITER_SETTLE_US) {
        return LS_MOVE_NONE;
    }
    if (w->write_ability == LS_WRITE_ABILITY_DRAINED) {
        return LS_MOVE_DRAINED;
    }
    bool as_good = steady && (by->checked || !w->checked) && !would_be_slow(f, by);

    if (as_good && by->preferred) {
        return LS_MOVE_PREFERRED;
    }
    if (as_good && w->limited && !by->limited && !w->preferred) {
        return LS_MOVE_LIMITED;
    }
    if (as_good && f->slow_us >= LS_WRITER_SLOW_US + added_wait_us(f, LS_WRITER_SLOW_US)) {
        return LS_MOVE_STALLED;
    }
    if (steady && by->checked && !w->checked && by->checked_us >= LS_WRITER_UNCHECKED_US &&
        w->checked_us >= LS_WRITER_UNCHECKED_US) {
        return LS_MOVE_UNCHECKED;
    }
    return LS_MOVE_NONE;
}

struct ls_writer_move ls_writer_decide(const struct ls_writer_facts *f)
{
    const struct ls_writer_node *best = NULL;

    for (uint32_t i = 0; i < f->count; i++) {
        const struct ls_writer_node *n = &f->others[i];

        if (fitness(n) > 0 && (best == NULL || is_better(f, n, best))) {
            best = n;
        }
    }
    if (best == NULL) {
        return (struct ls_writer_move){LS_MOVE_NONE, 0};
    }
    enum ls_move_reason lost = why_lost(f);

    return (struct ls_writer_move){lost != LS_MOVE_NONE ? lost : why_replaced(f, best),
                                   (uint32_t)(best - f->others)};
}

const char *ls_move_text(const struct ls_appointment *a, enum ls_move_cause cause,
                         char out[LS_MOVE_TEXT_SIZE])
{
    struct text {
        const char *before, *after; /* the former writer's name; NULL: the text has none */
    };
    static const struct text reasons[LS_MOVE_MAX + 1] = {
        [LS_MOVE_NONE] = {"", NULL},
        [LS_MOVE_FIRST] = {"the cluster has started", NULL},
        [LS_MOVE_RAISED] = {"it was the writer when the cluster format was raised", NULL},
        [LS_MOVE_FAILED] = {"", " was down or unreachable"},
        [LS_MOVE_STOPPED] = {"", " was stopped"},
        [LS_MOVE_REFUSED] = {"", " was read-only, or took no writes for another reason"},
        [LS_MOVE_DRAINED] = {"", " was drained"},
        [LS_MOVE_STALLED] = {"the clients of ", " could not commit in time"},
        [LS_MOVE_PREFERRED] = {"a switchover prefers it to ", ""},
        [LS_MOVE_UNCHECKED] = {"no proxy checked ", ""},
        [LS_MOVE_LIMITED] = {"the server of ", " lacks patches for cluster.transparent"},
    };
    static const struct text causes[] = {
        [LS_CAUSE_SLOW_SYNCS] = {"the disk of ", " synced many times slower than a quorum's"},
        [LS_CAUSE_INCONSISTENT] = {"", " was inconsistent, and left the cluster"},
        [LS_CAUSE_DISK_FULL] = {"a disk of ", " was full"},
        [LS_CAUSE_SILENT] = {"", " was down, cut off or paused, or its disk was frozen"},
    };
    const struct text *t = cause != LS_CAUSE_UNKNOWN ? &causes[cause] : &reasons[a->reason];

    snprintf(out, LS_MOVE_TEXT_SIZE, "%s%s%s", t->before, t->after != NULL ? a->former : "",
             t->after != NULL ? t->after : "");
    return out;
}
