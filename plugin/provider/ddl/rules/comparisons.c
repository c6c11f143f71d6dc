/* Keeps one comparison for each object that was touched recently, or differs. */
#include "plugin/provider/ddl/rules/comparisons.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"

#include <search.h>
#include <stdlib.h>
#include <string.h>

static int64_t larger(int64_t a, int64_t b)
{
    return a > b ? a : b;
}

/* ---- the table ---- */

static int by_object(const void *a, const void *b)
{
    return ls_object_compare(a, b);
}

static struct ls_comparison *find_or_add(struct ls_comparisons *all, const struct ls_object *o)
{
    struct ls_comparison *const *known = tfind(o, &all->index, by_object);

    if (known != NULL) {
        return *known;
    }
    struct ls_comparison *c = ls_alloc(sizeof(*c));
    c->object = *o;
    const void *added = tsearch(c, &all->index, by_object);
    LS_ASSERT(added != NULL);
    *(all->last != NULL ? &all->last->next : &all->first) = c;
    all->last = c;
    return c;
}

/* Removes the one after `before`, or the first. */
static void forget(struct ls_comparisons *all, struct ls_comparison *before)
{
    struct ls_comparison **link = before != NULL ? &before->next : &all->first, *c = *link;

    *link = c->next;
    all->last = all->last == c ? before : all->last;
    (void)tdelete(c, &all->index, by_object);
    free(c->nodes);
    free(c);
}

static struct ls_node_reading *reading_of(const struct ls_comparison *c, const struct ls_uuid *id)
{
    for (size_t i = 0; i < c->count; i++) {
        if (ls_uuid_equal(&c->nodes[i].id, id)) {
            return &c->nodes[i];
        }
    }
    return NULL;
}

static struct ls_node_reading *place_for(struct ls_comparison *c, const struct ls_uuid *id)
{
    struct ls_node_reading *n = reading_of(c, id);

    if (n == NULL) {
        c->nodes = ls_resize(c->nodes, (c->count + 1) * sizeof(*c->nodes));
        n = &c->nodes[c->count++];
        *n = (struct ls_node_reading){.id = *id};
    }
    return n;
}

static bool is_shown(const struct ls_comparisons *all, const struct ls_comparison *c)
{
    for (size_t i = 0; i < c->count && c->seqno > all->dismissed_upto; i++) {
        if (c->nodes[i].differs) {
            return true;
        }
    }
    return false;
}

void ls_comparisons_clear(struct ls_comparisons *all)
{
    while (all->first != NULL) {
        forget(all, NULL);
    }
    *all = (struct ls_comparisons){.changes = all->changes + 1};
}

/* Seqnos above that one will be given again. */
void ls_comparisons_restart(struct ls_comparisons *all, int64_t seqno)
{
    for (struct ls_comparison *c = all->first; c != NULL; c = c->next) {
        c->seqno = c->seqno < seqno ? c->seqno : seqno;
        c->open_from = c->seqno;
        c->count = seqno > 0 ? c->count : 0;
        c->own.differs = c->own.differs && seqno > 0;
        c->has_own = c->unsent = c->reading = c->settled = false;
        for (size_t i = 0; i < c->count; i++) {
            c->nodes[i].reading = (struct ls_reading){.digest = c->nodes[i].reading.digest};
        }
    }
    all->dismissed_upto = all->dismissed_upto < seqno ? all->dismissed_upto : seqno;
    all->changes += all->first != NULL;
}

static void send_again(struct ls_comparison *c)
{
    c->unsent = c->has_own;
    c->repeat_us = 0;
}

void ls_comparisons_repeat(struct ls_comparisons *all)
{
    for (struct ls_comparison *c = all->first; c != NULL; c = c->next) {
        if (is_shown(all, c)) {
            send_again(c);
        }
    }
}

void ls_comparisons_dismiss(struct ls_comparisons *all, int64_t upto)
{
    all->changes += upto > all->dismissed_upto;
    all->dismissed_upto = larger(all->dismissed_upto, upto);
}

/* ---- news ---- */

static void note_statement(struct ls_comparisons *all, struct ls_comparison *c, int64_t seqno)
{
    if (seqno > c->seqno) {
        c->open_from = c->settled || c->open_from == 0 ? seqno : c->open_from;
        c->seqno = seqno;
        c->settled = false;
        all->changes += is_shown(all, c);
    }
}

/* The range of an earlier reading ends here, or a table that is created and dropped in turns would
 * seem to be missing all the time. */
static void touch(struct ls_comparisons *all, struct ls_comparison *c, int64_t seqno,
                  int64_t now_us)
{
    note_statement(all, c, seqno);
    c->open_from = seqno < c->open_from ? seqno : c->open_from;
    c->has_own = c->unsent = c->reading = c->settled = false;
    c->busy_us = now_us >= c->due_us ? now_us + LS_COMPARE_BUSY_US : c->busy_us;
    c->due_us = now_us + LS_COMPARE_QUIET_US;
    c->news_us = now_us;
}

/* A DROP TRIGGER that has waited behind a rename names the former table. The new one is among those
 * whose triggers that rename has touched too. */
void ls_comparisons_touch(struct ls_comparisons *all, const struct ls_object *o, int64_t seqno,
                          int64_t now_us)
{
    struct ls_comparison *c = find_or_add(all, o);
    const int64_t last = c->seqno;

    if (o->kind == LS_OBJECT_TRIGGERS && last > 0 && last < seqno) {
        for (struct ls_comparison *other = all->first; other != NULL; other = other->next) {
            if (other != c && other->object.kind == LS_OBJECT_TRIGGERS && other->seqno == last) {
                touch(all, other, seqno, now_us);
            }
        }
    }
    touch(all, c, seqno, now_us);
}

static bool is_same(const struct ls_reading *a, const struct ls_reading *b)
{
    return a->seqno == b->seqno && a->digest == b->digest && a->from == b->from && a->to == b->to &&
           a->differs == b->differs;
}

void ls_comparisons_take(struct ls_comparisons *all, struct ls_digest_report report,
                         const struct ls_uuid *origin, int64_t at, const struct ls_uuid *self,
                         int64_t now_us)
{
    struct ls_reading r;
    struct ls_object o;

    if (report.dismissed_upto <= at) {
        ls_comparisons_dismiss(all, report.dismissed_upto);
    }
    while (ls_digest_report_next(&report, &o, &r)) {
        if (r.seqno > at || r.from > at || r.to > at) {
            continue; /* no node writes that */
        }
        struct ls_comparison *c = find_or_add(all, &o);
        struct ls_node_reading *n = place_for(c, origin);

        if (ls_uuid_equal(origin, self)) {
            c->unsent = c->unsent && (c->repeat_us == 0 || !is_same(&c->own, &r));
        } else if (r.asks) {
            send_again(c);
        }
        c->news_us = is_same(&n->reading, &r) ? c->news_us : now_us;
        note_statement(all, c, r.seqno);
        all->changes += n->differs && n->reading.digest != r.digest;
        memcpy(n->node, report.node, sizeof(n->node));
        n->reading = r;
    }
}

void ls_comparisons_restore(struct ls_comparisons *all, const struct ls_object *o,
                            const struct ls_node_reading *n)
{
    struct ls_comparison *c = find_or_add(all, o);
    struct ls_node_reading *place = place_for(c, &n->id);

    *place = *n;
    place->reading = (struct ls_reading){.digest = n->reading.digest};
    place->differs = true;
    c->open_from = c->seqno = larger(c->seqno, n->reading.seqno);
}

/* ---- this node's readings ---- */

static bool are_all_equal(const struct ls_comparison *c)
{
    for (size_t i = 1; i < c->count; i++) {
        if (c->nodes[i].reading.digest != c->nodes[0].reading.digest) {
            return false;
        }
    }
    return true;
}

/* The seqno that all ranges must reach in order to overlap. */
static int64_t common_seqno(const struct ls_comparison *c)
{
    int64_t seqno = c->seqno;

    for (size_t i = 0; i < c->count; i++) {
        seqno = larger(seqno, c->nodes[i].reading.from);
    }
    return seqno;
}

static bool takes_part(const struct ls_member *m)
{
    return !m->no_data && ls_node_is_full(m->state);
}

static bool is_alone(const struct ls_compare_now *now)
{
    for (uint32_t i = 0; i < now->config->count; i++) {
        const struct ls_member *m = &now->config->members[i];
        if (takes_part(m) && !ls_uuid_equal(&m->id, &now->self)) {
            return false;
        }
    }
    return true;
}

static bool needs_reading(const struct ls_comparisons *all, const struct ls_comparison *c,
                          const struct ls_compare_now *now)
{
    if (c->seqno == 0 || now->applied < c->seqno) {
        return false;
    }
    if (!c->has_own || c->own.seqno < c->seqno) {
        return now->us >= c->due_us || now->us >= c->busy_us;
    }
    int64_t common = common_seqno(c);
    if (!are_all_equal(c) && c->own.to < common && now->applied >= common) {
        return true;
    }
    return is_shown(all, c) &&
           now->us - c->read_us >=
               larger(LS_COMPARE_WATCH_US, (int64_t)all->shown * LS_COMPARE_WATCH_EACH_US);
}

struct ls_comparison *ls_comparisons_next_to_read(struct ls_comparisons *all,
                                                  struct ls_comparison *after,
                                                  const struct ls_compare_now *now)
{
    struct ls_comparison *c = after != NULL ? after->next : all->first;

    if (is_alone(now)) { /* a node that returns reports what it has applied, and is answered */
        return NULL;
    }
    while (c != NULL && !needs_reading(all, c, now)) {
        c = c->next;
    }
    if (c != NULL) {
        c->reading = true;
    }
    return c;
}

void ls_comparisons_read(struct ls_comparison *c, struct ls_reading r, int64_t now_us)
{
    bool same = c->has_own && c->own.digest == r.digest;

    if (!c->reading || r.to < c->seqno) { /* another statement has come between */
        return;
    }
    c->reading = false;
    c->read_us = now_us;
    r.seqno = c->seqno;
    r.differs = c->own.differs;
    if (same && c->own.seqno == r.seqno && c->own.to >= common_seqno(c)) {
        return;
    }
    r.from = same ? c->own.from : r.from;
    c->own = r;
    c->has_own = true;
    send_again(c);
}

bool ls_comparisons_write(struct ls_comparisons *all, struct ls_writer *w, int64_t now_us)
{
    bool any = false;

    for (struct ls_comparison *c = all->first; c != NULL; c = c->next) {
        if (c->unsent && now_us >= c->repeat_us) {
            if (!ls_digest_report_add(w, &c->object, &c->own)) {
                break;
            }
            c->repeat_us = now_us + LS_COMPARE_REPEAT_US;
            c->own.asks = false;
            any = true;
        }
    }
    return any;
}

/* ---- the verdict ---- */

struct trial {
    struct ls_comparisons *all;
    const struct ls_compare_now *now;
    ls_comparison_fn *changed;
    void *ctx;
};

static void set_differs(const struct trial *t, struct ls_comparison *c, struct ls_node_reading *n,
                        bool differs)
{
    if (ls_uuid_equal(&n->id, &t->now->self) && c->own.differs != differs) {
        c->own.differs = differs;
        send_again(c);
    }
    if (n->differs == differs) {
        return;
    }
    n->differs = differs;
    t->all->changes++;
    if (c->seqno > t->all->dismissed_upto) {
        t->changed(t->ctx, c, n);
    }
}

/* A node that was rebuilt from an empty directory has a new id. The verdict passes to that one. */
static void drop_predecessors(struct ls_comparison *c, const struct ls_config *config)
{
    for (size_t i = c->count; i-- > 0;) {
        const struct ls_node_reading *old = &c->nodes[i];
        for (size_t k = 0; k < c->count && ls_config_find(config, &old->id) == NULL; k++) {
            if (strcmp(c->nodes[k].node, old->node) == 0 &&
                ls_config_find(config, &c->nodes[k].id) != NULL) {
                c->nodes[k].differs = c->nodes[k].differs || old->differs;
                c->nodes[i] = c->nodes[--c->count];
                break;
            }
        }
    }
}

/* Whether each other member has read the object after the last statement, and up to `seqno`. This
 * node must have too, unless it is alone. */
static bool have_answered(struct ls_comparison *c, const struct ls_compare_now *now, int64_t seqno)
{
    size_t members = 0;
    bool all = true;

    for (uint32_t i = 0; i < now->config->count; i++) {
        const struct ls_member *m = &now->config->members[i];
        const struct ls_node_reading *n = reading_of(c, &m->id);
        if (takes_part(m) && (!m->replica || ls_uuid_equal(&m->id, &now->self))) {
            members++;
            all = all && n != NULL && n->reading.seqno >= c->seqno && n->reading.to >= seqno;
        }
    }
    c->expected = members > c->expected ? members : c->expected;
    return all || is_alone(now);
}

/* How many voters have the digest of n, if n counts; else 0. An older reading counts if a node has
 * proven the same digest at the common seqno. */
static size_t group_size(const struct ls_comparison *c, const struct ls_node_reading *n,
                         int64_t common)
{
    size_t size = 0;
    bool proven = false;

    for (size_t i = 0; i < c->count; i++) {
        const struct ls_reading *r = &c->nodes[i].reading;
        size += r->digest == n->reading.digest && !c->nodes[i].replica;
        proven = proven || (r->digest == n->reading.digest && r->to >= common);
    }
    return proven ? size : 0;
}

static void judge_unequal(const struct trial *t, struct ls_comparison *c, int64_t common)
{
    size_t largest = 0, in_largest = 0, counted = 0;

    for (size_t i = 0; i < c->count; i++) {
        size_t size = c->nodes[i].replica ? 0 : group_size(c, &c->nodes[i], common);
        counted += size > 0;
        in_largest = size > largest ? 1 : in_largest + (size == largest);
        largest = size > largest ? size : largest;
    }
    for (size_t i = 0; i < c->count; i++) {
        struct ls_node_reading *n = &c->nodes[i];
        size_t size = group_size(c, n, common);
        bool differs = size < largest || (in_largest > largest && !n->replica);
        bool judged = n->replica ? counted > 0 : counted > 1 && size > 0;
        if (judged && (!differs || n->reading.to >= common)) {
            set_differs(t, c, n, differs);
        }
    }
}

static void judge(const struct trial *t, struct ls_comparison *c)
{
    drop_predecessors(c, t->now->config);
    for (size_t i = 0; i < c->count; i++) {
        c->nodes[i].replica = ls_config_is_replica(t->now->config, &c->nodes[i].id);
    }
    bool equal = are_all_equal(c);
    int64_t common = common_seqno(c);

    c->settled = have_answered(c, t->now, equal ? 0 : common);
    if (!c->settled && t->now->us - c->news_us < LS_COMPARE_PATIENCE_US) {
        return;
    }
    if (!c->settled && t->now->us - c->asked_us >= c->asked_us - c->news_us) { /* ever rarer */
        c->asked_us = t->now->us;
        c->own.asks = true;
        send_again(c);
    }
    if (!equal) {
        judge_unequal(t, c, common);
    }
    for (size_t i = 0; equal && c->count > 1 && i < c->count; i++) {
        if (c->nodes[i].reading.seqno > 0) { /* else it is only stored */
            set_differs(t, c, &c->nodes[i], false);
        }
    }
}

static bool is_over(const struct ls_comparisons *all, const struct ls_comparison *c, int64_t now_us)
{
    bool complete = c->settled && (c->count >= c->expected || c->expected == 1);

    return c->seqno == 0 ||
           (!is_shown(all, c) &&
            now_us - c->news_us >= (complete ? LS_COMPARE_KEEP_US : LS_COMPARE_ABSENT_US));
}

void ls_comparisons_judge(struct ls_comparisons *all, const struct ls_compare_now *now,
                          ls_comparison_fn *changed, void *ctx)
{
    const struct trial t = {all, now, changed, ctx};
    struct ls_comparison *before = NULL;

    all->shown = 0;
    for (struct ls_comparison *c = all->first, *next; c != NULL; c = next) {
        next = c->next;
        c->news_us = c->news_us != 0 ? c->news_us : now->us; /* it was restored */
        judge(&t, c);
        all->shown += is_shown(all, c);
        if (is_over(all, c, now->us)) {
            forget(all, before);
        } else {
            before = c;
        }
    }
}

void ls_comparisons_each_difference(const struct ls_comparisons *all, ls_comparison_fn *fn,
                                    void *ctx)
{
    for (const struct ls_comparison *c = all->first; c != NULL; c = c->next) {
        for (size_t i = 0; i < c->count && c->seqno > all->dismissed_upto; i++) {
            if (c->nodes[i].differs) {
                fn(ctx, c, &c->nodes[i]);
            }
        }
    }
}

bool ls_comparisons_suspects(const struct ls_comparisons *all, const struct ls_uuid *id)
{
    for (const struct ls_comparison *c = all->first; c != NULL; c = c->next) {
        const struct ls_node_reading *n = c->seqno > all->dismissed_upto ? reading_of(c, id) : NULL;

        if (n != NULL && (n->differs || n->reading.differs)) {
            return true;
        }
    }
    return false;
}

bool ls_comparisons_outnumber(const struct ls_comparisons *all, const struct ls_uuid *id)
{
    for (const struct ls_comparison *c = all->first; c != NULL; c = c->next) {
        const struct ls_node_reading *n = c->seqno > all->dismissed_upto ? reading_of(c, id) : NULL;
        size_t agree = 0, voters = 0;

        for (size_t i = 0; n != NULL && n->differs && i < c->count; i++) {
            voters += !c->nodes[i].replica;
            agree += !c->nodes[i].replica && !c->nodes[i].differs;
        }
        if (2 * agree > voters) {
            return true;
        }
    }
    return false;
}

int64_t ls_comparisons_upto(const struct ls_comparisons *all, int64_t applied)
{
    for (const struct ls_comparison *c = all->first; c != NULL; c = c->next) {
        if (!c->settled && c->open_from > 0 && c->open_from <= applied) {
            applied = c->open_from - 1;
        }
    }
    return applied;
}
