/* Keeps the outcomes that are still to be compared, sent or shown. */
#include "plugin/provider/ddl/rules/outcomes.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"

#include <stdlib.h>
#include <string.h>

#define FIRST_CAPACITY 8

static bool is_same(const struct ls_outcome *a, const struct ls_outcome *b)
{
    return a->kind == b->kind && a->seqno == b->seqno && strcmp(a->node, b->node) == 0;
}

/* Returns count if there is none. */
static size_t find(const struct ls_outcome *at, size_t count, const struct ls_outcome *o)
{
    size_t i = 0;

    while (i < count && !is_same(&at[i], o)) {
        i++;
    }
    return i;
}

static void append(struct ls_outcome_list *l, const struct ls_outcome *o)
{
    if (l->count == l->capacity) {
        l->capacity = l->capacity == 0 ? FIRST_CAPACITY : 2 * l->capacity;
        l->at = ls_resize(l->at, l->capacity * sizeof(*l->at));
    }
    l->at[l->count++] = *o;
}

void ls_outcomes_clear(struct ls_outcomes *all)
{
    free(all->unchecked.at);
    free(all->lone.at);
    free(all->unsent.at);
    memset(all, 0, sizeof(*all));
}

void ls_outcomes_inherit(struct ls_outcomes *all, int64_t seqno)
{
    all->known_above = seqno;
    all->own_count = 0;
}

void ls_outcomes_note(struct ls_outcomes *all, struct ls_own_failure f)
{
    size_t i = all->own_count % LS_OUTCOMES_KEPT;

    if (all->own_count++ >= LS_OUTCOMES_KEPT && all->own[i].seqno > all->known_above) {
        all->known_above = all->own[i].seqno;
    }
    all->own[i] = f;
}

struct ls_own_failure ls_outcomes_failure(const struct ls_outcomes *all, int64_t seqno)
{
    for (size_t i = 0; i < LS_OUTCOMES_KEPT && i < all->own_count; i++) {
        if (all->own[i].seqno == seqno) {
            return all->own[i];
        }
    }
    return (struct ls_own_failure){};
}

void ls_outcomes_queue(struct ls_outcomes *all, const struct ls_outcome *o)
{
    if (find(all->unsent.at, all->unsent.count, o) == all->unsent.count) {
        append(&all->unsent, o);
    }
}

int64_t ls_outcomes_first_unlogged(const struct ls_outcomes *all)
{
    int64_t first = 0;

    for (size_t i = 0; i < all->unsent.count; i++) {
        const struct ls_outcome *o = &all->unsent.at[i];
        if (ls_outcome_is_failure(o->kind) && (first == 0 || o->seqno < first)) {
            first = o->seqno;
        }
    }
    return first;
}

static struct ls_mismatch mismatch_of(const struct ls_outcome *o)
{
    struct ls_mismatch m = {.seqno = o->seqno, .error = o->error};

    memcpy(m.node, o->node, sizeof(m.node));
    return m;
}

void ls_outcomes_note_late(struct ls_outcomes *all, int64_t seqno)
{
    struct ls_outcome o = {.kind = LS_OUTCOME_MISMATCH,
                           .seqno = seqno,
                           .error = ls_outcomes_failure(all, seqno).error};

    memcpy(o.node, all->self, sizeof(o.node));
    append(&all->lone, &o);
}

static void note_shared(struct ls_outcomes *all, const struct ls_outcome *failed)
{
    struct ls_outcome_list *l = &all->lone;

    for (size_t i = 0; i < l->count && strcmp(failed->node, all->self) != 0; i++) {
        if (l->at[i].seqno == failed->seqno) {
            l->at[i] = l->at[--l->count];
            return;
        }
    }
}

static void check_applied(struct ls_outcomes *all, int64_t applied)
{
    size_t kept = 0;

    for (size_t i = 0; i < all->unchecked.count; i++) {
        struct ls_outcome o = all->unchecked.at[i];
        if (o.seqno > applied) {
            all->unchecked.at[kept++] = o;
            continue;
        }
        note_shared(all, &o);
        if (o.kind == LS_OUTCOME_ABSENT) {
            continue;
        }
        o.kind = LS_OUTCOME_MISMATCH;
        const struct ls_mismatch m = mismatch_of(&o);
        if (!all->is_replica && o.seqno > all->known_above &&
            ls_outcomes_failure(all, o.seqno).error == 0 &&
            !ls_mismatches_is_known(&all->mismatches, &m)) {
            ls_outcomes_queue(all, &o);
        }
    }
    all->unchecked.count = kept;
}

void ls_outcomes_check_late(struct ls_outcomes *all, int64_t applied, int64_t cut)
{
    size_t kept = 0;

    check_applied(all, applied);
    for (size_t i = 0; i < all->lone.count; i++) {
        const struct ls_outcome o = all->lone.at[i];
        const struct ls_mismatch m = mismatch_of(&o);
        if (o.seqno > applied || o.seqno > cut) {
            all->lone.at[kept++] = o;
        } else if (!ls_mismatches_is_known(&all->mismatches, &m)) {
            ls_outcomes_queue(all, &o);
        }
    }
    all->lone.count = kept;
}

bool ls_outcomes_next_due(struct ls_outcomes *all, int64_t applied, int64_t now_us,
                          struct ls_outcome *out)
{
    check_applied(all, applied);
    if (now_us >= all->repeat_us) {
        all->sent = 0;
        all->repeat_us = now_us + LS_OUTCOME_REPEAT_US;
    }
    if (all->sent == all->unsent.count) {
        return false;
    }
    *out = all->unsent.at[all->sent++];
    return true;
}

static void stop_sending(struct ls_outcomes *all, const struct ls_outcome *o)
{
    struct ls_outcome_list *l = &all->unsent;
    size_t i = find(l->at, l->count, o);

    if (i < l->count) {
        memmove(&l->at[i], &l->at[i + 1], (--l->count - i) * sizeof(*l->at));
        all->sent -= i < all->sent;
    }
}

void ls_outcomes_acknowledge(struct ls_outcomes *all, int64_t seqno)
{
    all->acknowledged[all->acknowledged_count++ % LS_ACKNOWLEDGED_KEPT] = seqno;
}

static void queue_mismatch(struct ls_outcomes *all, const struct ls_mismatch *m)
{
    struct ls_outcome o = {.kind = LS_OUTCOME_MISMATCH, .seqno = m->seqno, .error = m->error};

    memcpy(o.node, m->node, sizeof(o.node));
    ls_outcomes_queue(all, &o);
}

void ls_outcomes_repeat(struct ls_outcomes *all)
{
    for (size_t i = 0; i < all->mismatches.count; i++) {
        queue_mismatch(all, &all->mismatches.at[i]);
    }
}

/* What a listed mismatch means for this node. A copy of its node is listed too. */
static void assess(struct ls_outcomes *all, struct ls_mismatch m, const struct ls_config *config)
{
    bool acknowledged = false;

    if (m.seqno <= all->copied_upto && strcmp(m.node, all->donor) == 0) {
        memcpy(m.node, all->self, sizeof(m.node));
        if (ls_mismatches_add(&all->mismatches, &m)) {
            queue_mismatch(all, &m);
        }
    }
    for (size_t i = 0; i < LS_ACKNOWLEDGED_KEPT; i++) {
        acknowledged |= all->acknowledged[i] == m.seqno;
    }
    ls_mismatches_assess(&all->mismatches, &m, all->self, config, acknowledged);
}

void ls_outcomes_copied(struct ls_outcomes *all, const char *donor, int64_t upto,
                        const struct ls_config *config)
{
    ls_text_copy(all->donor, sizeof(all->donor), donor);
    all->copied_upto = upto;
    for (size_t i = 0; i < all->mismatches.count; i++) {
        assess(all, all->mismatches.at[i], config);
    }
}

static bool take_mismatch(struct ls_outcomes *all, const struct ls_outcome *o,
                          const struct ls_config *config)
{
    const struct ls_mismatch m = mismatch_of(o);
    const struct ls_outcome dismissal = {.kind = LS_OUTCOME_DISMISSED,
                                         .seqno = all->mismatches.dismissed_upto};
    bool news = ls_mismatches_add(&all->mismatches, &m);

    if (news) {
        assess(all, m, config);
    } else if (m.seqno <= dismissal.seqno) {
        ls_outcomes_queue(all, &dismissal); /* an SST may have taken the sender past that entry */
    }
    return news;
}

bool ls_outcomes_take(struct ls_outcomes *all, const struct ls_outcome *o, int64_t at,
                      const struct ls_config *config)
{
    stop_sending(all, o);
    if (o->seqno > at) {
        return false; /* no node writes that */
    }
    switch (o->kind) {
    case LS_OUTCOME_FAILED:
    case LS_OUTCOME_ABSENT:
        append(&all->unchecked, o);
        return false;
    case LS_OUTCOME_MISMATCH:
        return take_mismatch(all, o, config);
    case LS_OUTCOME_DISMISSED:
        ls_mismatches_dismiss(&all->mismatches, o->seqno);
        return false;
    default:
        if (o->seqno <= all->recovered_at) {
            return false;
        }
        all->recovered_at = at;
        return true;
    }
}

bool ls_outcomes_survives_recovery(const struct ls_recovery_witness *w)
{
    return w->is_source || w->ahead || w->checked_before;
}
