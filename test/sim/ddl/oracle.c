/* What must hold. It reads the log and the disks, and calls none of the provider's rules. */
#include "test/sim/ddl/model.h"

#include <stdio.h>

void oracle_fail(struct world *w, const char *oracle, const char *what, int64_t seqno)
{
    if (w->failed == NULL && w->plant == PLANT_NONE) {
        printf("FAILED seed %llu at %.2f s: %s: %s (seqno %lld)\n", (unsigned long long)w->seed,
               (double)w->now_us / 1e6, oracle, what, (long long)seqno);
    }
    w->failed = w->failed != NULL ? w->failed : oracle;
}

/* By the entries up to `last`. */
static enum ls_clearance_word decision(const struct world *w, int64_t seqno, int64_t last)
{
    bool confirmed = false;

    for (int64_t i = seqno + 1; i <= last; i++) {
        const struct ls_clearance *c = &w->log[i].clearance;
        if (w->log[i].type != E_CLEARANCE || c->seqno != seqno) {
            continue;
        }
        confirmed = confirmed || c->word == LS_WORD_CONFIRM;
        if (c->word != LS_WORD_CONFIRM && !(confirmed && c->word == LS_WORD_WITHDRAW)) {
            return c->word == LS_WORD_WITHDRAW || c->word == LS_WORD_BUILD ? LS_WORD_SKIP : c->word;
        }
    }
    return LS_WORD_NONE;
}

static bool has_word(const struct world *w, int64_t seqno, enum ls_clearance_word word)
{
    for (int64_t i = seqno + 1; i <= w->last; i++) {
        const struct ls_clearance *c = &w->log[i].clearance;
        if (w->log[i].type == E_CLEARANCE && c->seqno == seqno && c->word == word) {
            return true;
        }
    }
    return false;
}

void oracle_acts(struct world *w, const struct node *n, int64_t seqno, enum ls_ddl_next as)
{
    const struct entry *e = &w->log[seqno];
    enum ls_clearance_word word = as == LS_NEXT_SKIP   ? LS_WORD_SKIP
                                  : as == LS_NEXT_DROP ? LS_WORD_DROP
                                                       : LS_WORD_EXECUTE;

    if (as == LS_NEXT_EXECUTE && e->runaway && n->p.interrupted) {
        oracle_fail(w, "runaway", "a statement that never ends holds the restart up", seqno);
    }
    if (as == LS_NEXT_ABANDON && (e->acknowledged || !has_word(w, seqno, LS_WORD_LONG))) {
        oracle_fail(w, "abandoned", "a client may have seen an abandoned statement succeed", seqno);
    }
    if (word == LS_WORD_EXECUTE && e->behaviour == FAILS_IF_BUILT) {
        oracle_fail(w, "built", "a statement whose build has failed is executed", seqno);
    }
    if (e->held && decision(w, seqno, n->p.delivered) != word) {
        oracle_fail(w, "guess", "a node acts on a statement that its log has not decided so",
                    seqno);
    }
    if (e->held && w->confirms && word == LS_WORD_EXECUTE && server_has_changed_nothing(e) &&
        !e->ran_long) {
        oracle_fail(w, "refused", "a statement that was refused in time is executed", seqno);
    }
}

/* A hidden error is the operator's choice, and format 3 cannot announce a recovery source. */
static bool may_differ(const struct world *w, int64_t seqno)
{
    const struct entry *e = &w->log[seqno];

    return (e->type == E_STATEMENT && e->behaviour == FAILS_ON_ONE) ||
           (w->recovered && !w->confirms);
}

/* Whether it has succeeded too late for a vote on a shortage, and has yet to read the result. */
static bool is_about_to_leave(const struct world *w, const struct node *n, int64_t seqno)
{
    const struct entry *e = &w->log[seqno];

    return e->short_nodes != 0 && e->result > n->p.delivered &&
           w->log[e->result].value != LS_VOTE_SUCCESS && n->disk.effect[seqno] == WHOLE;
}

static bool is_settled(const struct node *n)
{
    return n->p.synced && n->p.step == IDLE;
}

void oracle_step(struct world *w)
{
    for (int i = 0; i < w->count; i++) {
        const struct node *a = &w->nodes[i], *b = &w->nodes[(i + 1) % w->count];
        bool comparable = is_settled(a) && is_settled(b) && a->p.passed == b->p.passed;

        if (comparable && a->p.replacing == NOT_REPLACING && b->p.replacing == NOT_REPLACING &&
            a->disk.table != b->disk.table && (w->confirms || !w->recovered)) {
            oracle_fail(w, "table", "two Synced nodes differ after a replacement", a->p.passed);
        }
        for (int64_t seqno = 1; seqno <= w->last; seqno++) {
            if (a->disk.effect[seqno] == TWICE) {
                oracle_fail(w, "once", "a statement has taken effect twice", seqno);
            }
            if (w->log[seqno].acknowledged && w->log[seqno].short_nodes != 0 &&
                w->log[w->log[seqno].result].value != LS_VOTE_SUCCESS) {
                oracle_fail(w, "taken-back", "a shortage has voted a statement with an OK down",
                            seqno);
            }
            if (comparable && a->disk.effect[seqno] != b->disk.effect[seqno] &&
                !may_differ(w, seqno) && !is_about_to_leave(w, a, seqno) &&
                !is_about_to_leave(w, b, seqno)) {
                oracle_fail(w, "equal", "two Synced nodes differ", seqno);
            }
        }
    }
}

static bool shows(const struct node *n, int64_t seqno)
{
    for (size_t i = 0; i < n->p.outcomes.mismatches.count; i++) {
        if (n->p.outcomes.mismatches.at[i].seqno == seqno) {
            return true;
        }
    }
    return false;
}

void oracle_end(struct world *w)
{
    for (int i = 0; i < w->count; i++) {
        const struct node *n = &w->nodes[i];

        if (!is_settled(n) || n->p.passed != w->last || n->disk.marks > 0) {
            oracle_fail(w, "live", "a node is not Synced after the faults", n->p.passed + 1);
        }
        if (build_any_lives(w, n)) {
            oracle_fail(w, "orphan", "a build never ends", n->p.passed);
        }
        for (int64_t seqno = 1; seqno <= w->last; seqno++) {
            if (w->log[w->log[seqno].first].cancelled && n->disk.effect[seqno] != ABSENT &&
                !w->recovered) {
                oracle_fail(w, "cancelled", "a cancelled statement has taken effect", seqno);
            }
        }
        for (int64_t seqno = 1; seqno <= w->last && w->recovered && w->confirms; seqno++) {
            const struct entry *e = &w->log[seqno];
            if (e->acknowledged && e->behaviour == SUCCEEDS &&
                has_word(w, seqno, LS_WORD_ABANDON) && n->disk.effect[seqno] != WHOLE) {
                oracle_fail(w, "abandoned", "a statement that succeeded is lost", seqno);
            }
        }
        for (int64_t seqno = 1; seqno <= w->last && !w->recovered; seqno++) {
            const struct entry *e = &w->log[seqno];
            bool hidden = e->type == E_STATEMENT && e->behaviour == FAILS_ON_ONE &&
                          (!e->held || decision(w, seqno, w->last) == LS_WORD_EXECUTE);
            if (e->acknowledged && !hidden && n->disk.effect[seqno] != WHOLE) {
                oracle_fail(w, "acknowledged", "a node lacks a statement that succeeded", seqno);
            }
            if (e->type == E_COMMIT && n->disk.effect[seqno] != WHOLE) {
                oracle_fail(w, "stream", "a node lacks a stream that was committed", seqno);
            }
            if (shows(n, seqno) ? !hidden : hidden && w->confirms && !w->faulted) {
                oracle_fail(w, "mismatch", "the report of a hidden error is wrong", seqno);
            }
        }
    }
}
