/* Counts votes. */
#include "plugin/provider/order/ballot.h"

uint64_t ls_ballot_hidden_answer(const struct ls_ballot *b, unsigned error,
                                 const struct ls_uuid *origin)
{
    char text[LS_VOTE_HIDDEN_SIZE];
    uint64_t value = ls_vote_of_error(text, ls_vote_hidden_text(error, text));

    for (uint32_t i = 0; error != 0 && i < b->count; i++) {
        if (b->votes[i].value == value) {
            return value;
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

static uint32_t count_value(const struct ls_ballot *b, const struct ls_config *c, uint64_t value)
{
    uint32_t n = 0;

    for (uint32_t i = 0; i < b->count; i++) {
        const struct ls_member *m = ls_config_find(c, &b->votes[i].voter);
        n += b->votes[i].value == value &&
             (m != NULL ? is_asked(m) : !ls_config_is_replica(c, &b->votes[i].voter));
    }
    return n;
}

/* The error with the most votes; of several, the one with the lowest hash. *next is the count of
 * the runner-up. */
static uint32_t strongest_error(const struct ls_ballot *b, const struct ls_config *c,
                                uint64_t *value, uint32_t *next)
{
    uint32_t most = 0;

    *value = LS_VOTE_SUCCESS;
    *next = 0;
    for (uint32_t i = 0; i < b->count; i++) {
        uint64_t v = b->votes[i].value;
        uint32_t n = v != LS_VOTE_SUCCESS && v != *value ? count_value(b, c, v) : 0;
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

bool ls_ballot_decide(const struct ls_ballot *b, const struct ls_config *c, uint32_t enough,
                      bool late, uint64_t *value)
{
    uint32_t asked = 0, missing = 0, synced = 0, next;
    uint64_t error;

    for (uint32_t i = 0; i < c->count; i++) {
        const struct ls_member *m = &c->members[i];
        if (is_asked(m)) {
            bool misses = !ls_ballot_get(b, &m->id, NULL);
            asked++;
            missing += misses;
            synced += misses && m->state == LS_NODE_SYNCED;
        }
    }
    uint32_t success = count_value(b, c, LS_VOTE_SUCCESS);
    bool may_be_enough = enough > 0 && success + missing >= enough;
    if (late) {
        uint32_t serving = asked - (missing - synced);
        missing = 2 * synced < serving ? 0 : synced;
    }
    uint32_t most = strongest_error(b, c, &error, &next);
    if ((enough > 0 && success >= enough) || success >= most + missing) {
        *value = LS_VOTE_SUCCESS;
        return true;
    }
    *value = error;
    return !may_be_enough && (missing == 0 || (most > success + missing && most > next + missing));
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
