/* Ranks the successors, and finds a reason to move; see writer_rule.h. */
#include "gcomm/core/writer_rule.h"

#include <stdio.h>

/* A node that is late or stalled is better than no writer. 0: it is no successor. */
static int fitness(const struct ls_writer_node *n)
{
    return n->standing == LS_STANDING_ABLE      ? 3
           : n->standing == LS_STANDING_LATE    ? 2
           : n->standing == LS_STANDING_STALLED ? 1
                                                : 0;
}

static bool is_better(const struct ls_writer_node *a, const struct ls_writer_node *b)
{
    return fitness(a) != fitness(b)         ? fitness(a) > fitness(b)
           : a->checked != b->checked       ? a->checked
           : a->preferred != b->preferred   ? a->preferred
           : a->weightless != b->weightless ? b->weightless
           : a->leads != b->leads           ? a->leads
                                            : a->applied > b->applied;
}

/* Why a writer that takes no writes at all is replaced by any successor. */
static enum ls_move_reason why_lost(const struct ls_writer_facts *f)
{
    return !f->has_writer                               ? LS_MOVE_FIRST
           : f->writer.standing == LS_STANDING_NONE     ? LS_MOVE_FAILED
           : f->writer.standing == LS_STANDING_STOPPING ? LS_MOVE_STOPPED
           : f->writer.standing == LS_STANDING_REFUSES  ? LS_MOVE_REFUSED
                                                        : LS_MOVE_NONE;
}

/* Why any other writer is replaced by this node. */
static enum ls_move_reason why_replaced(const struct ls_writer_facts *f,
                                        const struct ls_writer_node *by)
{
    const struct ls_writer_node *w = &f->writer;
    bool steady = by->standing_us >= LS_WRITER_STEADY_US;

    if (by->standing != LS_STANDING_ABLE) {
        return LS_MOVE_NONE;
    }
    if (w->standing == LS_STANDING_STALLED && steady) {
        return LS_MOVE_STALLED;
    }
    if (f->tenure_us < LS_WRITER_SETTLE_US) {
        return LS_MOVE_NONE;
    }
    if (w->standing == LS_STANDING_DRAINED) {
        return LS_MOVE_DRAINED;
    }
    if (steady && by->preferred && (by->checked || !w->checked)) {
        return LS_MOVE_PREFERRED;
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

        if (fitness(n) > 0 && (best == NULL || is_better(n, best))) {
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

const char *ls_move_text(const struct ls_appointment *a, char out[LS_MOVE_TEXT_SIZE])
{
    static const struct {
        const char *before, *after; /* the former writer's name; NULL: the text has none */
    } texts[LS_MOVE_MAX + 1] = {
        [LS_MOVE_NONE] = {"", NULL},
        [LS_MOVE_FIRST] = {"the cluster has started", NULL},
        [LS_MOVE_RAISED] = {"it was the writer when the cluster format was raised", NULL},
        [LS_MOVE_FAILED] = {"", " was down or unreachable"},
        [LS_MOVE_STOPPED] = {"", " was stopped"},
        [LS_MOVE_REFUSED] = {"", " was read-only, or took no writes for another reason"},
        [LS_MOVE_DRAINED] = {"", " was drained"},
        [LS_MOVE_STALLED] = {"the clients of ", " could not commit for 3 s"},
        [LS_MOVE_PREFERRED] = {"a switchover prefers it to ", ""},
        [LS_MOVE_UNCHECKED] = {"no proxy checked ", ""},
    };
    const char *after = texts[a->reason].after;

    snprintf(out, LS_MOVE_TEXT_SIZE, "%s%s%s", texts[a->reason].before,
             after != NULL ? a->former : "", after != NULL ? after : "");
    return out;
}
