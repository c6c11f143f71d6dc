/* See ranges.h. */
#include "plugin/provider/transparent/rules/ranges.h"

#define SIGN (UINT64_C(1) << 63)
constexpr int DOUBLINGS_MAX = 16;
/* One node must not cache a short sequence whole: the other nodes would find it used up. */
#define SHARES 64
/* With INCREMENT BY 0, a server that opens the sequence rounds its next value up from the row's
 * ceiling to its own offset, which can skip as many values as the cluster has nodes. Its applier
 * ignores a new ceiling that is not above that value. So a reservation is at least this long, if
 * the sequence allows. */
#define ALIGNED_CACHE_MIN 64

static uint64_t smaller(uint64_t a, uint64_t b)
{
    return a < b ? a : b;
}

static uint64_t larger(uint64_t a, uint64_t b)
{
    return a > b ? a : b;
}

/* start + count * step, but not beyond the limit. */
static uint64_t advance(uint64_t start, uint64_t count, uint64_t step, uint64_t limit)
{
    return start >= limit || count > (limit - start) / step ? limit : start + count * step;
}

uint64_t ls_ranges_number(uint64_t value, bool is_unsigned, bool descends)
{
    return value ^ (is_unsigned ? 0 : SIGN) ^ (descends ? UINT64_MAX : 0);
}

uint64_t ls_ranges_value(uint64_t number, bool is_unsigned, bool descends)
{
    return ls_ranges_number(number, is_unsigned, descends);
}

/* The count doubles with each loss, so that a distant node can overtake one that reserves again and
 * again. */
uint64_t ls_ranges_count(const struct ls_sequence_definition *d, uint64_t sessions, unsigned losses)
{
    const uint64_t cache = larger(d->cache, d->is_aligned ? ALIGNED_CACHE_MIN : 1);
    const uint64_t share = (d->limit - d->first) / d->step / SHARES;
    const uint64_t count = larger(smaller(cache, share), larger(sessions, 1));

    return advance(0, count, UINT64_C(1) << smaller(losses, DOUBLINGS_MAX), UINT64_MAX);
}

bool ls_ranges_start(const struct ls_sequence_definition *d, struct ls_point ceiling,
                     struct ls_point *from)
{
    *from = ceiling.at < d->limit ? ceiling : (struct ls_point){ceiling.round + 1, d->first};
    return ceiling.at < d->limit || d->cycles;
}

struct ls_point ls_ranges_until(const struct ls_sequence_definition *d, struct ls_point from,
                                uint64_t count)
{
    return (struct ls_point){from.round, advance(from.at, count, d->step, d->limit)};
}

struct ls_point ls_ranges_unseen(const struct ls_reserved *r, int64_t last_seen)
{
    return r->seqno > last_seen ? r->top : (struct ls_point){};
}

/* The first reservation after DDL on the sequence has seen all earlier ones, or it would have
 * failed certification. So the top follows a RESTART. */
void ls_ranges_note(struct ls_reserved *r, int64_t seqno, int64_t last_seen, struct ls_point until)
{
    r->top = ls_point_later(ls_ranges_unseen(r, last_seen), until);
    r->seqno = seqno;
}

void ls_ranges_grant(struct ls_range *r, struct ls_point from, struct ls_point until, uint64_t step)
{
    if (from.round != until.round || from.at >= until.at) {
        return;
    }
    const bool continues = r->step == step && r->round == from.round && r->end == from.at;
    *r = (struct ls_range){from.round, continues ? r->next : from.at, until.at, step};
}

void ls_ranges_skip(struct ls_range *r, struct ls_point floor)
{
    if (r->step == 0 || !ls_point_is_before((struct ls_point){r->round, r->next}, floor)) {
        return;
    }
    if (r->round < floor.round) {
        *r = (struct ls_range){};
        return;
    }
    r->next = advance(r->next, (floor.at - r->next - 1) / r->step + 1, r->step, UINT64_MAX);
}

/* A value counts only with its whole step: a pool such as Hibernate's uses the numbers in between,
 * and after a SETVAL the range's end need not be a whole number of steps away. */
bool ls_ranges_peek(const struct ls_sequence_definition *d, const struct ls_range *r,
                    struct ls_point *value)
{
    const uint64_t gap = d->is_aligned ? (d->phase + d->step - r->next % d->step) % d->step : 0;

    *value = (struct ls_point){r->round, advance(r->next, gap, 1, UINT64_MAX)};
    return value->at < smaller(r->end, d->limit) &&
           (d->is_aligned || r->end >= d->limit || r->end - value->at >= d->step);
}
