/* See source_choice.h. */
#include "plugin/ctl/compare/source_choice.h"

#include "wsrep/base/assert.h"

#define SHARE 10 /* a tenth of a table is much of it, unless that is fewer than ten rows */
#define MANY (LS_REPAIR_COUNTED / SHARE)

/* Where rows have no unique key, a changed one counts as deleted and inserted. So a few of them
 * are much only if they halve the table. */
static bool is_heavy(const struct ls_repair_tally *t, int64_t right_rows)
{
    int64_t shrinks = t->deleted - t->inserted, own_rows = right_rows + shrinks;

    return t->deleted >= MANY || (t->deleted >= SHARE && SHARE * t->deleted >= own_rows) ||
           (shrinks > 0 && 2 * shrinks >= own_rows);
}

size_t ls_repair_heavy_loser(const struct ls_repair_facts *table, size_t peers)
{
    const struct ls_repair_tally *t = table->tallies;
    size_t loser = LS_REPAIR_NO_PEER;

    for (size_t i = 0; i < peers; i++) {
        if (is_heavy(&t[i], table->right_rows) &&
            (loser == LS_REPAIR_NO_PEER || t[i].deleted > t[loser].deleted)) {
            loser = i;
        }
    }
    return loser;
}

bool ls_repair_is_right(const struct ls_repair_facts *f, size_t peer)
{
    const struct ls_repair_tally *t = &f->tallies[peer];

    return f->undecided == 0 && t->inserted + t->updated + t->deleted == 0;
}

static size_t find_source(const struct ls_repair_facts *family, size_t count, size_t voters)
{
    for (size_t i = 0; i < voters; i++) {
        bool right = true;

        for (const struct ls_repair_facts *f = family; f < family + count; f++) {
            right = right && ls_repair_is_right(f, i);
        }
        if (right) {
            return i;
        }
    }
    return LS_REPAIR_NO_PEER;
}

static enum ls_repair_verdict check_table(const struct ls_repair_facts *f, size_t peers,
                                          bool by_vote, bool has_source)
{
    if (!f->is_asked || f->needs_name) {
        return f->is_asked ? LS_REPAIR_NOT_NAMED : LS_REPAIR_NOT_ASKED;
    }
    if (by_vote && !f->is_replicated) {
        return LS_REPAIR_NOT_REPLICATED;
    }
    if (by_vote && f->has_accounts) {
        return LS_REPAIR_ACCOUNTS;
    }
    if (!f->is_compared) {
        return LS_REPAIR_NOT_COMPARED;
    }
    if (by_vote && f->is_mixed) {
        return LS_REPAIR_UNFINISHED;
    }
    if (f->undecided > 0) {
        return LS_REPAIR_NO_MAJORITY;
    }
    if (!has_source) {
        return LS_REPAIR_NO_SOURCE;
    }
    if (by_vote && ls_repair_heavy_loser(f, peers) != LS_REPAIR_NO_PEER) {
        return LS_REPAIR_ONLY_COPY;
    }
    return f->is_writable ? LS_REPAIR_GOES_AHEAD : LS_REPAIR_NOT_WRITABLE;
}

/* Of several refusals, the first in the order of the verdicts counts. So a rebuild is advised only
 * once it is clear which node is right. */
struct ls_repair_choice ls_repair_choose(const struct ls_repair_facts *family, size_t count,
                                         size_t peers, size_t voters, size_t from)
{
    bool by_vote = from == LS_REPAIR_NO_PEER;
    struct ls_repair_choice c = {.source = by_vote ? find_source(family, count, voters) : from};

    for (size_t i = 0; i < count; i++) {
        enum ls_repair_verdict v =
            check_table(&family[i], peers, by_vote, c.source != LS_REPAIR_NO_PEER);

        if (v != LS_REPAIR_GOES_AHEAD && (c.verdict == LS_REPAIR_GOES_AHEAD || v < c.verdict)) {
            c.verdict = v;
            c.table = i;
        }
    }
    /* A vote never changes its source, lets a replica win, deletes much of a table, or changes an
     * account. */
    for (size_t i = 0; c.verdict == LS_REPAIR_GOES_AHEAD && i < count; i++) {
        const struct ls_repair_facts *f = &family[i];

        LS_ASSERT(f->is_asked && f->is_compared && f->is_writable && f->undecided == 0);
        LS_ASSERT(by_vote ? c.source < voters && ls_repair_is_right(f, c.source)
                          : c.source == from);
        LS_ASSERT(!by_vote ||
                  (!f->has_accounts && ls_repair_heavy_loser(f, peers) == LS_REPAIR_NO_PEER));
    }
    return c;
}
