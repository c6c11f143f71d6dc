/* See step.h. */
#include "plugin/records/step.h"

#include "plugin/records/old_formats.h"

#include "wsrep/base/alloc.h"
#include "wsrep/writeset/writeset.h"

#include <stdlib.h>
#include <string.h>

static bool has(const struct ls_ddl *d, uint32_t flag)
{
    return (d->flags & flag) != 0;
}

static bool is_decided(const struct ls_ddl *d)
{
    return d->state > LS_CLEARANCE_CONFIRMED;
}

static bool is_contradicted(const struct ls_ddl *d)
{
    return d->matches != (d->state < LS_CLEARANCE_EXECUTE ? d->state : LS_CLEARANCE_EXECUTE);
}

static void say(struct ls_ddl *d, enum ls_clearance_word word)
{
    d->due_us = d->says == word ? d->due_us : 0;
    d->says = word;
}

static enum ls_ddl_next decision(const struct ls_ddl *d)
{
    return !is_decided(d)                  ? LS_NEXT_WAIT
           : d->state == LS_CLEARANCE_SKIP ? LS_NEXT_SKIP
           : d->state == LS_CLEARANCE_DROP ? LS_NEXT_DROP
                                           : LS_NEXT_EXECUTE;
}

struct ls_ddl ls_ddl_of(const struct ls_entry *e, uint32_t flags, bool own, int64_t now_us)
{
    return (struct ls_ddl){.seqno = e->seqno,
                           .index = e->index,
                           .origin = e->sub.origin,
                           .incarnation = e->sub.incarnation,
                           .flags = flags,
                           .own = own,
                           .state =
                               (flags & LS_WS_HELD) != 0 ? LS_CLEARANCE_OPEN : LS_CLEARANCE_EXECUTE,
                           .since_us = now_us,
                           .says = LS_WORD_NONE};
}

/* ---- its turn ---- */

/* A statement that has only just been sent needs no confirmation: no node withdraws it that early.
 */
static enum ls_ddl_next origin_turn(struct ls_ddl *d, const struct ls_ddl_event *ev)
{
    bool prompt = d->state == LS_CLEARANCE_OPEN && d->says == LS_WORD_NONE && ev->members != NULL &&
                  ev->now_us - ev->turn.sent_us < LS_DDL_LATE_US;

    if (has(d, LS_WS_BUILT) && d->twin == 0) { /* a "cancel" has come first */
        say(d, LS_WORD_SKIP);
        return LS_NEXT_SKIP;
    }
    if (!has(d, LS_WS_HELD) || d->state == LS_CLEARANCE_CONFIRMED ||
        (has(d, LS_WS_PROMPT) ? prompt : ls_ddl_old_begins_unconfirmed(d->flags))) {
        d->stage = LS_STAGE_RUNNING;
        d->since_us = ev->now_us;
        d->for_client = d->executes = true;
        d->may_be_long = has(d, LS_WS_PROMPT) && ev->turn.repeat == LS_REPEAT_IF_UNCHANGED;
        d->may_build = has(d, LS_WS_HELD) && ev->turn.can_build;
        d->ends_first = has(d, LS_WS_BUILT) || (has(d, LS_WS_HELD) && ev->turn.ends_first);
        if (has(d, LS_WS_HELD) && ev->turn.is_certain && !d->ends_first && !d->may_build) {
            say(d, LS_WORD_EXECUTE);
        }
        return LS_NEXT_EXECUTE;
    }
    d->stage = LS_STAGE_CONFIRMING;
    bool waits = !is_decided(d) && ev->members != NULL;
    say(d, waits ? LS_WORD_CONFIRM : LS_WORD_SKIP);
    return waits ? LS_NEXT_WAIT : is_decided(d) ? LS_NEXT_SKIP : LS_NEXT_CUT_OFF;
}

/* A held statement is skipped, because its server has not checked it. */
static enum ls_ddl_next yield(struct ls_ddl *d, const struct ls_ddl_event *ev)
{
    say(d, LS_WORD_SKIP);
    if (is_decided(d)) {
        return decision(d);
    }
    if (!ls_ddl_old_begins_unconfirmed(d->flags)) {
        return LS_NEXT_SKIP;
    }
    return ev->members != NULL ? LS_NEXT_WAIT : LS_NEXT_CUT_OFF;
}

/* The log arbitrates between "abandon" and the "finish" for which an origin waits. A write-set that
 * has seen the statement may depend on it. */
static enum ls_ddl_next resume(struct ls_ddl *d, const struct ls_ddl_turn *t)
{
    if (t->repeat != LS_REPEAT_IF_UNCHANGED) {
        return t->repeat == LS_REPEAT_ALWAYS ? LS_NEXT_EXECUTE : LS_NEXT_OMIT;
    }
    if (t->before == LS_FINGERPRINT_NONE || t->before != t->now) {
        return LS_NEXT_OMIT;
    }
    if (has(d, LS_WS_PROMPT) && d->state < LS_CLEARANCE_FINISHED) {
        say(d, LS_WORD_ABANDON);
        return LS_NEXT_WAIT;
    }
    return d->state == LS_CLEARANCE_ABANDONED && t->seen_upto < d->seqno ? LS_NEXT_ABANDON
                                                                         : LS_NEXT_EXECUTE;
}

/* Any other node than the recovery source would leave at its RECOVERED entry, but only after it had
 * executed the statement. lockstepctl, which sets no flags, is no such node. */
static bool is_abandoned(const struct ls_ddl *d)
{
    return d->state == LS_CLEARANCE_ABANDONED && has(d, LS_WS_PROMPT);
}

static enum ls_ddl_next applier_turn(struct ls_ddl *d, const struct ls_ddl_event *ev)
{
    enum ls_ddl_next next = is_abandoned(d) && !ev->turn.again ? LS_NEXT_WAIT : decision(d);

    /* A stalled origin is waited for once, however many statements it has ordered. */
    if (d->stage != LS_STAGE_AWAITING &&
        (d->state != LS_CLEARANCE_OPEN || ls_ddl_old_begins_unconfirmed(d->flags))) {
        d->since_us = ev->now_us;
    }
    next = next == LS_NEXT_EXECUTE && ev->turn.again ? resume(d, &ev->turn) : next;
    d->stage = next == LS_NEXT_WAIT ? LS_STAGE_AWAITING : LS_STAGE_RUNNING;
    d->for_client = false; /* its origin leaves it to an applier after a local failure */
    d->executes = next == LS_NEXT_EXECUTE && !ev->turn.again;
    return d->build == LS_BUILD_OPEN && ev->turn.can_build ? LS_NEXT_BUILD : next;
}

/* The statement can leave the order only while no other node may have begun it. */
static enum ls_ddl_next long_work(struct ls_ddl *d, const struct ls_ddl_event *ev)
{
    d->ends_first =
        d->may_build && ev->turn.can_build && !is_decided(d) && d->says != LS_WORD_EXECUTE;
    d->may_build = false;
    return d->ends_first ? LS_NEXT_BUILD : LS_NEXT_EXECUTE;
}

/* ---- its end ---- */

/* "Execute" stands if it was said while the statement ran. */
static void report(struct ls_ddl *d, const struct ls_ddl_ending *e)
{
    /* What a build has met on its way may not fail the statement at its seqno. */
    bool in_vain = d->ends_first && e->error != 0 && e->change == LS_EFFECT_NOTHING;
    bool refused = (e->refused || e->by_own_rows || in_vain) && d->says != LS_WORD_EXECUTE &&
                   d->says != LS_WORD_LONG && d->state < LS_CLEARANCE_EXECUTE;
    bool dropped = e->change == LS_EFFECT_DROPPED && has(d, LS_WS_CONFIRMS);
    enum ls_clearance_word word = e->builds  ? LS_WORD_BUILD
                                  : !refused ? LS_WORD_EXECUTE
                                  : dropped  ? LS_WORD_DROP
                                             : LS_WORD_SKIP;

    d->matches = ls_clearance_next(LS_CLEARANCE_OPEN, word);
    say(d, d->says == LS_WORD_LONG ? LS_WORD_FINISH : word);
}

/* If the origin was refused after some change, no other node can do what it has done. It loses the
 * vote on its error, and takes an SST. If it has the only data it wins, and later nodes lose. */
static enum ls_ddl_next outcome(const struct ls_ddl *d, const struct ls_ddl_ending *e)
{
    if (d->for_client && (d->matches == LS_CLEARANCE_DROP ||
                          (d->matches == LS_CLEARANCE_SKIP && e->change == LS_EFFECT_NOTHING))) {
        return LS_NEXT_UNKNOWN;
    }
    if (e->passed || e->refused || e->killed || e->incidental) {
        return d->executes ? LS_NEXT_VOTE : LS_NEXT_UNKNOWN;
    }
    if (e->error != 0 && d->executes) {
        return LS_NEXT_REPORT;
    }
    return d->executes && !e->unsure ? LS_NEXT_SUCCEEDED : LS_NEXT_UNKNOWN;
}

static void end(struct ls_ddl *d, const struct ls_ddl_event *ev, struct ls_ddl_actions *out)
{
    if (d->for_client && d->stage == LS_STAGE_RUNNING) {
        report(d, &ev->ending);
    }
    d->stage = LS_STAGE_REPORTED;
    bool unfinished = d->says == LS_WORD_FINISH && d->state != LS_CLEARANCE_FINISHED;
    if (d->for_client && ev->members != NULL &&
        (!is_decided(d) || (unfinished && d->state != LS_CLEARANCE_ABANDONED))) {
        return;
    }
    d->stage = LS_STAGE_ENDED;
    if (d->for_client) {
        d->left_open = !is_decided(d);
        out->releases = has(d, LS_WS_HELD) && is_decided(d);
        out->leaves = is_decided(d) && is_contradicted(d);
        /* Where only the origin can say "execute", a refusal without a change is certain. */
        bool harmless = d->state == LS_CLEARANCE_SKIP ||
                        (d->left_open && d->matches == LS_CLEARANCE_SKIP &&
                         has(d, LS_WS_CONFIRMS) && ev->ending.change == LS_EFFECT_NOTHING);
        out->closes = unfinished || (is_contradicted(d) && !(ev->ending.refused && harmless));
    }
    out->next = out->leaves ? LS_NEXT_UNKNOWN : outcome(d, &ev->ending);
}

/* ---- words ---- */

static void take_word(struct ls_ddl *d, const struct ls_ddl_event *ev, struct ls_ddl_actions *out)
{
    enum ls_clearance_state next = ls_clearance_next(d->state, ev->word);

    if ((next != d->state || ev->word == LS_WORD_CONFIRM) && d->stage != LS_STAGE_RUNNING) {
        d->since_us = ev->now_us;
    }
    if (ev->word == LS_WORD_BUILD && !is_decided(d)) {
        d->build = LS_BUILD_OPEN;
    } else if (ev->word == LS_WORD_CANCEL && d->build == LS_BUILD_OPEN) {
        d->build = LS_BUILD_CANCELLED;
    }
    d->state = next;
    out->leaves = is_abandoned(d) && d->stage == LS_STAGE_RUNNING && d->executes;
    if (d->left_open && is_decided(d)) {
        d->left_open = false;
        out->releases = true;
        out->leaves = is_contradicted(d);
    }
}

static bool is_origin_gone(const struct ls_ddl *d, const struct ls_config *members)
{
    const struct ls_member *m = ls_config_find(members, &d->origin);

    return m == NULL || m->incarnation != d->incarnation;
}

/* What a node says of a statement that it has not begun. Only the origin knows that nothing has
 * begun there either. So another node that ends the wait may cost the origin an SST, and does that
 * only when the origin is gone, or has been silent for much longer than any hiccup. */
static enum ls_clearance_word impatient_word(const struct ls_ddl *d, const struct ls_ddl_event *ev)
{
    int64_t waited_us = is_origin_gone(d, ev->members) ? INT64_MAX : ev->now_us - d->since_us;

    if (d->state != LS_CLEARANCE_OPEN) {
        return waited_us >= LS_DDL_PATIENCE_US ? LS_WORD_SKIP : LS_WORD_NONE;
    }
    if (!has(d, LS_WS_PROMPT)) {
        return d->stage == LS_STAGE_AWAITING ? ls_ddl_old_word(d->flags, waited_us) : LS_WORD_NONE;
    }
    return waited_us >= (d->own ? LS_DDL_LATE_US << d->doublings : LS_DDL_PATIENCE_US)
               ? LS_WORD_WITHDRAW
               : LS_WORD_NONE;
}

static enum ls_clearance_word due_word(struct ls_ddl *d, const struct ls_ddl_event *ev)
{
    int64_t running_us =
        d->for_client && d->stage == LS_STAGE_RUNNING ? ev->now_us - d->since_us : 0;
    bool late = d->stage == LS_STAGE_QUEUED && d->own && ev->members->count > 1;
    bool repeats = false; /* although the word does not change the state */

    if (d->build == LS_BUILD_OPEN && (d->cancels || is_origin_gone(d, ev->members))) {
        say(d, LS_WORD_CANCEL);
        repeats = true;
    } else if (!is_decided(d) && running_us >= LS_DDL_RUNNING_US) {
        repeats = d->ends_first || (d->may_build && running_us < LS_DDL_PREPARING_US);
        d->may_build &= repeats;
        say(d, repeats ? LS_WORD_CONFIRM : LS_WORD_EXECUTE);
    } else if (d->state == LS_CLEARANCE_EXECUTE && d->may_be_long && running_us >= LS_DDL_LONG_US) {
        say(d, LS_WORD_LONG);
    } else if (d->state == LS_CLEARANCE_LONG && d->executes && d->stage > LS_STAGE_RUNNING) {
        say(d, LS_WORD_FINISH);
    } else if (!is_decided(d) && d->says != LS_WORD_SKIP &&
               (late || d->stage == LS_STAGE_AWAITING)) {
        enum ls_clearance_word word = impatient_word(d, ev);
        /* The origin must remember that it has withdrawn a statement. */
        say(d, word == LS_WORD_NONE && late ? d->says : word);
    }
    if (d->due_us > ev->now_us || (!repeats && ls_clearance_next(d->state, d->says) == d->state)) {
        return LS_WORD_NONE;
    }
    d->due_us = ev->now_us + LS_DDL_REPEAT_US;
    return d->says;
}

struct ls_ddl_actions ls_ddl_step(struct ls_ddl *d, const struct ls_ddl_event *ev)
{
    struct ls_ddl_actions out = {.next = LS_NEXT_WAIT, .says = LS_WORD_NONE};

    switch (ev->type) {
    case LS_DDL_TICK:
        break;
    case LS_DDL_WORD:
        take_word(d, ev, &out);
        break;
    case LS_DDL_ORIGIN_TURN:
        out.next = origin_turn(d, ev);
        break;
    case LS_DDL_YIELD:
        out.next = yield(d, ev);
        break;
    case LS_DDL_APPLIER_TURN:
        out.next = applier_turn(d, ev);
        out.leaves = is_abandoned(d) && !ev->turn.again;
        break;
    case LS_DDL_END:
        end(d, ev, &out);
        break;
    case LS_DDL_LONG_WORK:
        out.next = long_work(d, ev);
        break;
    case LS_DDL_RETRY:
        d->doublings = ev->attempts % LS_DDL_ATTEMPTS;
        out.next = LS_NEXT_UNKNOWN;
        break;
    case LS_DDL_CANCEL:
        d->cancels = true;
        out.next = LS_NEXT_SKIP;
        break;
    }
    if (ev->members != NULL) {
        out.says = due_word(d, ev);
    } else {
        d->since_us = ev->now_us; /* no node can speak meanwhile */
    }
    return out;
}

/* ---- the records of a node ---- */

void ls_ddls_clear(struct ls_ddls *all)
{
    free(all->at);
    *all = (struct ls_ddls){};
}

/* The first record at or above the seqno. */
static size_t place_of(const struct ls_ddls *all, int64_t seqno)
{
    size_t low = 0, high = all->count;

    while (low < high) {
        size_t middle = low + (high - low) / 2;
        low = all->at[middle].seqno < seqno ? middle + 1 : low;
        high = all->at[middle].seqno < seqno ? high : middle;
    }
    return low;
}

struct ls_ddl *ls_ddls_find(const struct ls_ddls *all, int64_t seqno)
{
    size_t i = place_of(all, seqno);

    return i < all->count && all->at[i].seqno == seqno ? &all->at[i] : NULL;
}

bool ls_ddl_is_building(const struct ls_ddl *d, int64_t applied)
{
    return d->build == LS_BUILD_OPEN || (d->build == LS_BUILD_ORDERED && d->twin > applied);
}

void ls_ddls_pair(struct ls_ddls *all, struct ls_ddl *second, int64_t first)
{
    struct ls_ddl *d = ls_ddls_find(all, first);

    if (d != NULL && d->build == LS_BUILD_OPEN && ls_uuid_equal(&d->origin, &second->origin) &&
        d->incarnation == second->incarnation) {
        d->build = LS_BUILD_ORDERED;
        d->twin = second->seqno;
        second->twin = first;
    }
}

struct ls_ddl_actions ls_ddls_step(struct ls_ddls *all, struct ls_ddl *d,
                                   const struct ls_ddl_event *ev)
{
    const struct ls_ddl_actions out = ls_ddl_step(d, ev);
    struct ls_ddl *first = has(d, LS_WS_BUILT) && d->state == LS_CLEARANCE_SKIP && d->twin != 0
                               ? ls_ddls_find(all, d->twin)
                               : NULL;

    if (first != NULL) {
        first->build = LS_BUILD_OPEN;
        first->twin = d->twin = 0;
    }
    return out;
}

static void make_room(struct ls_ddls *all, int64_t applied)
{
    size_t kept = 0;

    for (size_t i = 0; i < all->count; i++) {
        if (all->at[i].seqno >= applied - LS_DDL_KEPT || all->at[i].left_open ||
            ls_ddl_is_building(&all->at[i], applied - LS_DDL_KEPT)) {
            all->at[kept++] = all->at[i];
        }
    }
    all->count = kept;
    all->capacity = 2 * kept + 8;
    all->at = ls_resize(all->at, all->capacity * sizeof(*all->at));
}

/* After an SST from another cluster state a seqno can come a second time. */
struct ls_ddl *ls_ddls_add(struct ls_ddls *all, struct ls_ddl d, int64_t applied)
{
    if (all->count == all->capacity) {
        make_room(all, applied);
    }
    size_t i = place_of(all, d.seqno);
    if (i == all->count || all->at[i].seqno != d.seqno) {
        memmove(&all->at[i + 1], &all->at[i], (all->count++ - i) * sizeof(d));
    }
    all->at[i] = d;
    return &all->at[i];
}

void ls_ddls_note_time(struct ls_ddls *all, int64_t now_us, bool is_tick)
{
    bool stalled = all->tick_us != 0 && now_us - all->tick_us > LS_DDL_STALL_US;

    for (size_t i = 0; stalled && i < all->count; i++) {
        all->at[i].since_us = now_us;
    }
    all->tick_us = is_tick ? now_us : all->tick_us;
}
