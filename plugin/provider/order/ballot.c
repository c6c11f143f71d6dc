/* Counts votes. */
#include "plugin/provider/order/ballot.h"

uint64_t ls_ballot_hidden_answer(const struct ls_ballot *b, unsigned error,
                                 const struct ls_uuid *origin)
{
    char text[LS_VOTE_HIDDEN_SIZE];
    uint64_t value = ls_vote_of_error(text, ls_vote_hidden_text(error, text));

    for (uint32_t i = 0; error != 0 && i < b->count; i++) {
        if (b->votes[i].value == value || ls_vote_failure_of(b->votes[i].value).error == error) {
            return b->votes[i].value;
        }
    }
    return error != 0 && ls_ballot_get(b, origin, &value) && ls_vote_is_hidden(value)
               ? value
               : LS_VOTE_SUCCESS;
}

bool ls_ballot_get(const struct ls_ballot *b, const struct ls_uuid *voter, uint64_t *value)
{
    for (uint32_t i = 0; i < b->count; i++) {
        if (ls_uuid_equal(&b->votes[i].voter, voter)) {
            if (value != NULL) {
                *value = b->votes[i].value;
            }
            return true;
        }
    }
    return false;
}

void ls_ballot_add(struct ls_ballot *b, const struct ls_uuid *voter, uint64_t value)
{
    if (b->count < LS_MAX_MEMBERS && !ls_ballot_get(b, voter, NULL)) {
        b->votes[b->count].voter = *voter;
        b->votes[b->count++].value = value;
    }
}

void ls_ballot_retract(struct ls_ballot *b, const struct ls_uuid *voter)
{
    for (uint32_t i = 0; i < b->count; i++) {
        if (ls_uuid_equal(&b->votes[i].voter, voter)) {
            b->votes[i] = b->votes[--b->count];
        }
    }
}

/* After a full outage no node has reported complete data yet, so the voting members are asked. */
static bool is_asked(const struct ls_member *m)
{
    return !m->no_data && !m->replica &&
           (ls_node_is_full(m->state) || ls_member_votes_with_data(m));
}

uint64_t ls_ballot_dropped_answer(const struct ls_ballot *b, const struct ls_config *c,
                                  const struct ls_uuid *self)
{
    uint64_t value = LS_VOTE_SUCCESS;
    uint32_t others = 0;

    for (uint32_t i = 0; i < c->count; i++) {
        if (is_asked(&c->members[i]) && !ls_uuid_equal(&c->members[i].id, self)) {
            others++;
            ls_ballot_get(b, &c->members[i].id, &value);
        }
    }
    return others == 1 ? value : LS_VOTE_SUCCESS;
}

static bool counts(const struct ls_config *c, const struct ls_uuid *voter)
{
    const struct ls_member *m = ls_config_find(c, voter);

    return m != NULL ? is_asked(m) : !ls_config_is_replica(c, voter);
}

typedef bool matches_fn(uint64_t vote, uint64_t value);

static uint32_t count_matches(const struct ls_ballot *b, const struct ls_config *c,
                              matches_fn *matches, uint64_t value)
{
    uint32_t n = 0;

    for (uint32_t i = 0; i < b->count; i++) {
        n += matches(b->votes[i].value, value) && counts(c, &b->votes[i].voter);
    }
    return n;
}

static bool is_equal(uint64_t vote, uint64_t value)
{
    return vote == value;
}

static bool is_local(uint64_t vote, uint64_t value)
{
    return ls_vote_failure_of(vote).is_local;
}

/* Whether a node with this vote stays if that value is the result. */
static bool suits(uint64_t vote, uint64_t value)
{
    const struct ls_vote_failure a = ls_vote_failure_of(vote), b = ls_vote_failure_of(value);

    return vote == value || (a.error != 0 && a.error == b.error) ||
           (a.is_traceless && b.is_traceless);
}

/* The error of the data with the most votes; of several, the one with the lowest value. *next is
 * the count of the runner-up. */
static uint32_t strongest_error(const struct ls_ballot *b, const struct ls_config *c,
                                uint64_t *value, uint32_t *next)
{
    uint32_t most = 0;

    *value = LS_VOTE_SUCCESS;
    *next = 0;
    for (uint32_t i = 0; i < b->count; i++) {
        uint64_t v = b->votes[i].value;
        uint32_t n = v != LS_VOTE_SUCCESS && v != *value && !is_local(v, 0)
                         ? count_matches(b, c, is_equal, v)
                         : 0;
        if (n > most || (n > 0 && n == most && v < *value)) {
            *next = most;
            most = n;
            *value = v;
        } else if (n > *next) {
            *next = n;
        }
    }
    return most;
}

struct turnout {
    uint32_t asked;
    uint32_t missing;
    uint32_t awaited; /* of the missing ones */
};

static struct turnout turnout_of(const struct ls_ballot *b, const struct ls_config *c, bool late)
{
    struct turnout t = {};
    uint32_t synced = 0;

    for (uint32_t i = 0; i < c->count; i++) {
        const struct ls_member *m = &c->members[i];
        if (is_asked(m)) {
            bool misses = !ls_ballot_get(b, &m->id, NULL);
            t.asked++;
            t.missing += misses;
            synced += misses && m->state == LS_NODE_SYNCED;
        }
    }
    const uint32_t serving = t.asked - (t.missing - synced);
    t.awaited = !late ? t.missing : 2 * synced < serving ? 0 : synced;
    return t;
}

bool ls_ballot_decide(const struct ls_ballot *b, const struct ls_config *c, uint32_t enough,
                      bool late, uint64_t *value)
{
    const struct turnout t = turnout_of(b, c, late);
    const uint32_t success = count_matches(b, c, is_equal, LS_VOTE_SUCCESS);
    /* Until a node has succeeded, these may yet win by ls_ballot_decide_unapplied(). */
    const uint32_t local = success == 0 ? count_matches(b, c, is_local, 0) : 0;
    const bool may_be_enough = enough > 0 && success + t.missing >= enough;
    uint32_t next;
    uint64_t error;
    const uint32_t most = strongest_error(b, c, &error, &next);

    if ((enough > 0 && success >= enough) || (local == 0 && success >= most + t.awaited)) {
        *value = LS_VOTE_SUCCESS;
        return true;
    }
    *value = error;
    return !may_be_enough && ((t.awaited == 0 && local == 0) ||
                              (most > success + local + t.awaited && most > next + t.awaited));
}

enum ls_origin_state ls_ballot_origin_state(const struct ls_ballot *b, const struct ls_config *c,
                                            const struct ls_ballot_origin *o)
{
    const struct ls_member *m = ls_config_find(c, &o->id);
    uint64_t value;

    if (o->lacks_ok) {
        return LS_ORIGIN_HAS_FAILED;
    }
    if (m == NULL || m->incarnation != o->incarnation) {
        return o->may_be_mistake ? LS_ORIGIN_HAS_FAILED : LS_ORIGIN_MAY_HAVE_ANSWERED;
    }
    return !ls_ballot_get(b, &o->id, &value) ? LS_ORIGIN_AWAITED
           : value != LS_VOTE_SUCCESS        ? LS_ORIGIN_HAS_FAILED
                                             : LS_ORIGIN_MAY_HAVE_ANSWERED;
}

bool ls_ballot_decide_unapplied(const struct ls_ballot *b, const struct ls_config *c,
                                const struct ls_ballot_terms *terms, uint64_t *value)
{
    const struct turnout t = turnout_of(b, c, terms->late);
    bool may_be_applied = !terms->lacks_ok;
    uint32_t most = 0;

    if (count_matches(b, c, is_local, 0) == 0 ||
        count_matches(b, c, is_equal, LS_VOTE_SUCCESS) > 0) {
        return false;
    }
    *value = LS_VOTE_SUCCESS;
    for (uint32_t i = 0; i < b->count; i++) {
        const uint64_t v = b->votes[i].value;
        const uint32_t n = count_matches(b, c, suits, v);
        may_be_applied = may_be_applied || v == LS_VOTE_SUCCESS;
        if (n > most || (n > 0 && n == most && v < *value)) {
            most = n;
            *value = v;
        }
    }
    if (may_be_applied) {
        *value = LS_VOTE_SUCCESS;
        return t.awaited == 0;
    }
    return t.awaited == 0 || (terms->majority_suffices && 2 * most > t.asked);
}

bool ls_ballot_may_overrule(const struct ls_ballot_prospects *s, int64_t now_us)
{
    return now_us - s->asked_us > LS_VOTE_LATE_US && !s->unjudged && !s->unproven;
}

enum ls_after_crash ls_ballot_after_crash(const struct ls_crash_evidence *e)
{
    if (e->disputed) {
        return LS_AFTER_CRASH_VOTE;
    }
    if (e->applied_elsewhere) {
        return LS_AFTER_CRASH_SST;
    }
    return e->permitted ? LS_AFTER_CRASH_VOTE : LS_AFTER_CRASH_STOP;
}
