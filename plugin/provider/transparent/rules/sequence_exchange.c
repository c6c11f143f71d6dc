/* See sequence_exchange.h. */
#include "plugin/provider/transparent/rules/sequence_exchange.h"

#include "wsrep/base/text.h"

static_assert(LS_MAX_MEMBERS <= 64, "a sequence has one bit for each reporter");

void ls_exchange_end(struct ls_sequence_exchange *x)
{
    x->since = 0;
    x->count = 0;
    x->is_part_due = false;
}

const struct ls_exchange_member *ls_exchange_awaited(const struct ls_sequence_exchange *x)
{
    for (uint32_t i = 0; i < x->count; i++) {
        if (!x->members[i].has_left && !x->members[i].is_ready) {
            return &x->members[i];
        }
    }
    return NULL;
}

static void end_if_ready(struct ls_sequence_exchange *x)
{
    if (ls_exchange_awaited(x) == NULL) {
        ls_exchange_end(x);
    }
}

static void begin(struct ls_sequence_exchange *x, int64_t seqno, const struct ls_config *c,
                  const struct ls_uuid *self)
{
    ls_exchange_end(x);
    x->since = seqno;
    x->number++;
    for (uint32_t i = 0; i < c->count; i++) {
        const struct ls_member *m = &c->members[i];

        if (m->no_data || m->replica || !ls_node_is_full(m->state)) {
            continue;
        }
        if (ls_uuid_equal(&m->id, self)) {
            x->self = x->count;
            x->is_part_due = true;
        }
        struct ls_exchange_member *added = &x->members[x->count++];
        *added = (struct ls_exchange_member){.id = m->id, .joined_index = m->joined_index};
        ls_text_copy(added->name, sizeof(added->name), m->name);
    }
}

void ls_exchange_note_view(struct ls_sequence_exchange *x, int64_t seqno, const struct ls_config *c,
                           const struct ls_uuid *self)
{
    if (c->plan.transparent_since == seqno && !c->is_bootstrap) {
        begin(x, seqno, c, self);
    }
    for (uint32_t i = 0; i < x->count; i++) {
        struct ls_exchange_member *m = &x->members[i];
        const struct ls_member *now = ls_config_find(c, &m->id);

        m->has_left |= now == NULL || now->joined_index != m->joined_index ||
                       c->plan.transparent_since != x->since;
    }
    end_if_ready(x);
}

static void note_row(struct ls_sequence_exchange *x, uint32_t member, struct ls_point ceiling,
                     struct ls_reported_rows *rows)
{
    if (rows->number != x->number) {
        *rows = (struct ls_reported_rows){.number = x->number, .lowest = ceiling};
    } else if (ls_point_is_before(ceiling, rows->lowest)) {
        rows->lowest = ceiling;
    }
    rows->reporters |= UINT64_C(1) << member;
    x->members[member].rows++;
}

void ls_exchange_note_report(struct ls_sequence_exchange *x, const struct ls_uuid *origin,
                             const struct ls_sequence_report *r, struct ls_reported_rows *rows)
{
    for (uint32_t i = 0; i < x->count && r->since == x->since; i++) {
        struct ls_exchange_member *m = &x->members[i];

        if (!ls_uuid_equal(&m->id, origin)) {
            continue;
        }
        if (r->kind == LS_SEQUENCE_ROW) {
            note_row(x, i, r->ceiling, rows);
        } else {
            m->has_listed = true;
            m->is_ready |= r->kind == LS_SEQUENCES_READY;
        }
    }
    end_if_ready(x);
}

bool ls_exchange_take_part(struct ls_sequence_exchange *x, struct ls_exchange_part *part)
{
    if (!x->is_part_due) {
        return false;
    }
    *part = (struct ls_exchange_part){x->since, x->number, LS_EXCHANGE_SEND_ROWS, 0};
    x->is_part_due = false;
    return true;
}

bool ls_exchange_has_part(const struct ls_sequence_exchange *x, const struct ls_exchange_part *part)
{
    return x->since != 0 && x->number == part->number;
}

static bool have_all_listed(const struct ls_sequence_exchange *x)
{
    for (uint32_t i = 0; i < x->count; i++) {
        if (!x->members[i].has_left && !x->members[i].has_listed) {
            return false;
        }
    }
    return true;
}

/* A node's records can overtake each other, by rule 4 (at most once). The other members would take
 * a row that comes after LISTED for a sequence that this node lacks. */
enum ls_exchange_step ls_exchange_step(const struct ls_sequence_exchange *x,
                                       struct ls_exchange_part *part, bool are_rows_final)
{
    const enum ls_exchange_step step = part->next;

    if (step == LS_EXCHANGE_END || !ls_exchange_has_part(x, part)) {
        return LS_EXCHANGE_END;
    }
    if ((step == LS_EXCHANGE_SEND_ROWS && !are_rows_final) ||
        (step == LS_EXCHANGE_SEND_LISTED && x->members[x->self].rows < part->rows_sent) ||
        (step == LS_EXCHANGE_RAISE_ROWS && !have_all_listed(x))) {
        return LS_EXCHANGE_WAIT;
    }
    part->next = (enum ls_exchange_step)(step + 1);
    return step;
}

/* A reservation would fail on a member that lacks the sequence, and the vote would evict a node. */
bool ls_exchange_must_raise(const struct ls_sequence_exchange *x,
                            const struct ls_reported_rows *rows, struct ls_point ceiling)
{
    if (x->since == 0 || rows->number != x->number) {
        return false;
    }
    for (uint32_t i = 0; i < x->count; i++) {
        if (!x->members[i].has_left && (rows->reporters >> i & 1) == 0) {
            return false;
        }
    }
    return ls_point_is_before(rows->lowest, ceiling);
}
