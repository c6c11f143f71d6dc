/* Decides whether empty nodes bootstrap a cluster; see forming.h. */
#include "gcomm/core/forming.h"

#include "wsrep/base/hash.h"

/* A bootstrap that was interrupted before grastate.dat was written has served no client. */
static bool has_unused_files(const struct ls_start_evidence *ev)
{
    const struct ls_start_files *f = &ev->files;

    if (f->log != LS_FOUND_WHOLE || f->identity == LS_FOUND_DAMAGED || f->last_commit >= 0) {
        return false;
    }
    return (f->last.index == 0 && ls_uuid_is_zero(&f->member_group)) ||
           (ev->data.saved == LS_SAVED_NEVER && f->alone);
}

enum ls_forming_kind ls_forming_classify(const struct ls_start_evidence *ev,
                                         const struct ls_start_plan *plan,
                                         const struct ls_forming_disk *disk)
{
    if (ev->bootstrap || ev->arbitrator || !plan->fresh || ev->data.interrupted_sst || disk->used ||
        !has_unused_files(ev)) {
        return LS_FORMING_USED;
    }
    if (disk->databases) {
        return disk->chosen && disk->system_tables ? LS_FORMING_SEEDED : LS_FORMING_STANDALONE;
    }
    return disk->system_tables ? LS_FORMING_EMPTY : LS_FORMING_BLANK;
}

static uint64_t hash_roster(const struct ls_forming_place *places, uint32_t count)
{
    struct ls_uuid ids[LS_MAX_MEMBERS];

    for (uint32_t i = 0; i < count; i++) {
        ids[i] = places[i].id;
    }
    return ls_hash64(ids, count * sizeof(ids[0])) | 2; /* neither SILENT nor INCOMPLETE */
}

static bool is_repeated(const struct ls_forming_place *places, uint32_t place)
{
    for (uint32_t i = 0; i < place; i++) {
        if (ls_uuid_equal(&places[i].id, &places[place].id)) {
            return true;
        }
    }
    return false;
}

/* Returns a reason to wait; or, if the roster is whole, decision 0 and this node's place. */
static struct ls_forming_step check_roster(const struct ls_forming *f,
                                           const struct ls_forming_place *places, uint32_t count)
{
    struct ls_forming_step step = {.decision = LS_FORMING_UNLISTED};

    if (!f->listed) {
        return step;
    }
    if (count != f->expect || count > LS_MAX_MEMBERS) {
        return (struct ls_forming_step){.decision = LS_FORMING_COUNT};
    }
    for (uint32_t i = 0; i < count; i++) {
        if (ls_uuid_is_zero(&places[i].id)) {
            return (struct ls_forming_step){.decision = LS_FORMING_UNREACHED, .place = i};
        }
        if (is_repeated(places, i)) {
            return (struct ls_forming_step){.decision = LS_FORMING_TWICE, .place = i};
        }
        if (ls_uuid_equal(&places[i].id, &f->self)) {
            bool fits = f->placed ? i == f->place : i == 0 || f->kind != LS_FORMING_SEEDED;
            step =
                (struct ls_forming_step){.decision = fits ? 0 : LS_FORMING_MISPLACED, .place = i};
        }
    }
    return step;
}

struct ls_forming_step ls_forming_decide(struct ls_forming *f,
                                         const struct ls_forming_place *places, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        f->listed = f->listed || ls_uuid_equal(&places[i].id, &f->self);
    }
    if (f->over || f->kind == LS_FORMING_USED || f->kind == LS_FORMING_STANDALONE) {
        bool waits = !f->listed && f->kind != LS_FORMING_USED;
        return (struct ls_forming_step){.decision = waits ? LS_FORMING_UNLISTED : LS_FORMING_OVER};
    }
    struct ls_forming_step step = check_roster(f, places, count);
    if (step.decision != 0) {
        step.statement = LS_FORMING_INCOMPLETE;
        return step;
    }
    f->placed = true;
    f->place = step.place;
    f->first = places[0].id;
    step.statement = hash_roster(places, count);
    for (uint32_t i = 0; i < count; i++) {
        if (i != f->place && places[i].statement != step.statement) {
            step.decision = places[i].statement == LS_FORMING_SILENT ? LS_FORMING_NOT_EMPTY
                                                                     : LS_FORMING_OTHER_ROSTER;
            step.place = i;
            return step;
        }
    }
    step.place = 0;
    step.decision = f->place != 0                 ? LS_FORMING_NOT_FIRST
                    : f->kind == LS_FORMING_BLANK ? LS_FORMING_INSTALL
                                                  : LS_FORMING_BOOTSTRAP;
    return step;
}

/* Any cluster ends the attempt for the life of this process, but for the one that the attempt has
 * produced: its only node may crash before it has any data, and come back empty. */
void ls_forming_on_cluster(struct ls_forming *f, const struct ls_uuid *peer, bool admitted)
{
    f->over = f->over || admitted || !f->placed || !ls_uuid_equal(peer, &f->first);
}

/* The proof covers the listed nodes only, so no other may come to hold data. */
bool ls_forming_may_join(const struct ls_forming *f)
{
    return f->kind == LS_FORMING_USED ||
           (f->listed && (f->kind == LS_FORMING_BLANK || f->kind == LS_FORMING_EMPTY));
}
