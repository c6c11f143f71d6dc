/* A node: its delivery thread, its applier, the thread of transparent/client/sequence_rows.c, and a
 * session. */
#include "test/sim/sequences/model.h"

static const struct ls_sequence_definition definition = {
    .first = 1, .limit = VALUES_MAX, .step = 1, .cache = 2};

static struct ls_uuid id_of(unsigned n)
{
    return (struct ls_uuid){{(uint8_t)(n + 1)}};
}

static void deliver_view(struct world *w, unsigned n, const struct view *v)
{
    static struct ls_config c;
    struct node *node = &w->nodes[n];
    const struct ls_uuid self = id_of(n);

    node->delivered_since = v->since;
    if (node->joined == 0 || node->delivered < (int64_t)node->joined) {
        return;
    }
    if (v->joined[n] != node->joined) {
        node_disconnect(w, n);
        return;
    }
    if (w->plant == PLANT_AWAIT_LEFT && v->since == node->exchange.since) {
        return;
    }
    c.count = 0;
    c.plan.transparent_since = v->since;
    for (unsigned i = 0; i < NODES; i++) {
        if (v->joined[i] != 0) {
            c.members[c.count++] = (struct ls_member){
                .id = id_of(i), .state = LS_NODE_SYNCED, .joined_index = v->joined[i]};
        }
    }
    ls_exchange_note_view(&node->exchange, node->delivered, &c, &self);
}

static void deliver_reservation(struct node *node, const struct entry *e, bool is_own)
{
    struct row *row = &node->rows[e->sequence];

    if (is_own && e->from.at == e->until.at) {
        node->raises--;
    } else if (is_own) {
        node->has_reservation = false;
        if (e->since == node->delivered_since) {
            ls_ranges_grant(&row->range,
                            ls_point_later(e->from, ls_ranges_unseen(&row->reserved, e->last_seen)),
                            e->until, definition.step);
        }
    }
    ls_ranges_note(&row->reserved, node->delivered, e->last_seen, e->until);
}

void node_deliver(struct world *w, unsigned n)
{
    struct node *node = &w->nodes[n];

    if (node->delivered == w->last || node->joined == 0) {
        return;
    }
    const struct entry *e = &w->log[++node->delivered];
    const struct ls_uuid origin = id_of(e->origin);
    struct ls_sequence_report report = e->report;

    if (e->kind == VIEW) {
        deliver_view(w, n, &e->view);
    } else if (e->kind == RESERVATION) {
        deliver_reservation(node, e, e->origin == n && e->joined == node->joined);
    } else {
        report.since = w->plant == PLANT_OLD_REPORT ? node->exchange.since : report.since;
        ls_exchange_note_report(&node->exchange, &origin, &report,
                                &node->rows[e->sequence].reported);
    }
}

static void drop_ranges(struct node *node)
{
    for (unsigned s = 0; s < SEQUENCES; s++) {
        node->rows[s].range = (struct ls_range){0};
    }
}

void node_apply(struct world *w, unsigned n)
{
    struct node *node = &w->nodes[n];

    if (node->applied == node->delivered) {
        return;
    }
    const struct entry *e = &w->log[++node->applied];
    if (e->kind == RESERVATION) {
        node->rows[e->sequence].ceiling = ls_point_later(node->rows[e->sequence].ceiling, e->until);
    } else if (e->kind == VIEW && e->view.since != node->applied_since) {
        node->applied_since = e->view.since;
        drop_ranges(node);
    }
}

void node_disconnect(struct world *w, unsigned n)
{
    struct node *node = &w->nodes[n];

    ls_exchange_end(&node->exchange);
    drop_ranges(node);
    node->joined = node->raises = 0;
    node->has_reservation = false;
}

/* ---- the exchange ---- */

static void report(struct world *w, unsigned n, enum ls_sequence_report_kind kind,
                   unsigned sequence)
{
    const struct node *node = &w->nodes[n];

    submit(w, n,
           (struct entry){
               REPORT, .sequence = sequence,
               .report = {kind, node->part.since, .ceiling = node->rows[sequence].ceiling}});
}

static void reserve(struct world *w, unsigned n, unsigned sequence, struct ls_point from,
                    struct ls_point until)
{
    const struct node *node = &w->nodes[n];

    submit(w, n,
           (struct entry){RESERVATION, .sequence = sequence, .from = from, .until = until,
                          .last_seen = node->applied, .since = node->applied_since});
}

static void visit_row(struct world *w, unsigned n, unsigned sequence)
{
    struct node *node = &w->nodes[n];
    const struct row *row = &node->rows[sequence];
    struct ls_reported_rows reported = row->reported;

    if (!row->exists) {
        return;
    }
    if (node->step == LS_EXCHANGE_SEND_ROWS) {
        report(w, n, LS_SEQUENCE_ROW, sequence);
        node->part.rows_sent += w->plant != PLANT_LISTED_EARLY;
        return;
    }
    reported.reporters = w->plant == PLANT_RAISE_ANY ? UINT64_MAX : reported.reporters;
    if (ls_exchange_must_raise(&node->exchange, &reported, row->ceiling)) {
        check_raise(w, n, sequence);
        reserve(w, n, sequence, row->ceiling, row->ceiling);
        node->raises++;
        w->raises++;
    }
}

static enum ls_exchange_step next_step(const struct world *w, struct node *node)
{
    const bool are_rows_final = node->applied_since == node->part.since &&
                                (!node->draws_locally || w->plant == PLANT_ROWS_EARLY);

    if (w->plant == PLANT_RAISE_EARLY && node->part.next == LS_EXCHANGE_RAISE_ROWS) {
        node->part.next = LS_EXCHANGE_SEND_READY;
        return LS_EXCHANGE_RAISE_ROWS;
    }
    return ls_exchange_step(&node->exchange, &node->part, are_rows_final);
}

void node_exchange(struct world *w, unsigned n)
{
    struct node *node = &w->nodes[n];

    if (node->raises > 0 && w->plant != PLANT_READY_EARLY) {
        return;
    }
    if (!node->has_part || !ls_exchange_has_part(&node->exchange, &node->part)) {
        node->has_part = ls_exchange_take_part(&node->exchange, &node->part);
        node->step = LS_EXCHANGE_WAIT;
        return;
    }
    if ((node->step == LS_EXCHANGE_SEND_ROWS || node->step == LS_EXCHANGE_RAISE_ROWS) &&
        node->next_row < SEQUENCES) {
        visit_row(w, n, node->next_row++);
        return;
    }
    node->step = next_step(w, node);
    node->next_row = 0;
    if (node->step == LS_EXCHANGE_SEND_LISTED) {
        report(w, n, LS_SEQUENCES_LISTED, 0);
    } else if (node->step == LS_EXCHANGE_SEND_READY) {
        report(w, n, LS_SEQUENCES_READY, 0);
        w->exchanges++;
    }
}

/* ---- a session ---- */

/* Its transaction is rolled back, so no other node learns of the value. */
static void end_plain_draw(struct world *w, unsigned n, unsigned sequence)
{
    struct node *node = &w->nodes[n];

    w->drawn_by[sequence][node->rows[sequence].ceiling.at++] |= (uint8_t)(1U << n);
    node->draws_locally = false;
}

void node_draw(struct world *w, unsigned n, unsigned sequence)
{
    struct node *node = &w->nodes[n];
    struct row *row = &node->rows[sequence];
    struct ls_point value;

    if (!row->exists) {
        return;
    }
    if (node->draws_locally) {
        end_plain_draw(w, n, sequence);
    } else if (node->applied_since == 0) {
        node->draws_locally = node->joined != 0;
    } else if (node->applied_since != node->delivered_since ||
               node->applied < (int64_t)node->joined ||
               (ls_exchange_awaited(&node->exchange) != NULL && w->plant != PLANT_DRAW_EARLY)) {
        return;
    } else if (ls_ranges_peek(&definition, &row->range, &value)) {
        ls_ranges_skip(&row->range, (struct ls_point){0, value.at + 1});
        check_value(w, n, sequence, value.at);
    } else if (!node->has_reservation && node->joined != 0) {
        const struct ls_point from =
            ls_point_later(row->ceiling, ls_ranges_unseen(&row->reserved, node->applied));

        reserve(w, n, sequence, from, ls_ranges_until(&definition, from, definition.cache));
        node->has_reservation = true;
    }
}
