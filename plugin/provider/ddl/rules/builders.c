/* See builders.h. */
#include "plugin/provider/ddl/rules/builders.h"

/* Between what the write-set log leaves free, and what disconnects a node. */
#define LEAST_BYTES (UINT64_C(128) << 20)
#define MOST_IN_A_LOOK (UINT64_C(256) << 20) /* more is one allocation, and not a pace */

void ls_builders_note(struct ls_builders *all, const struct ls_builder_seen *seen)
{
    size_t oldest = 0;

    for (size_t i = 0; i < all->count; i++) {
        if (ls_uuid_equal(&all->at[i].id, &seen->id)) {
            all->at[i] = *seen;
            return;
        }
        oldest = all->at[i].heard_us < all->at[oldest].heard_us ? i : oldest;
    }
    all->at[all->count < LS_MAX_MEMBERS ? all->count++ : oldest] = *seen;
}

const struct ls_builder_seen *ls_builders_find(const struct ls_builders *all,
                                               const struct ls_member *m)
{
    for (size_t i = 0; i < all->count; i++) {
        if (ls_uuid_equal(&all->at[i].id, &m->id) && all->at[i].incarnation == m->incarnation) {
            return &all->at[i];
        }
    }
    return NULL;
}

struct ls_builders_verdict ls_builders_judge(const struct ls_builders *all,
                                             const struct ls_config *members,
                                             const struct ls_uuid *origin, int64_t now_us)
{
    const bool is_early = now_us - all->since_us < LS_BUILD_SILENCE_US;
    struct ls_builders_verdict v = {};

    for (size_t i = 0; i < members->count; i++) {
        const struct ls_member *m = &members->members[i];
        const struct ls_builder_seen *seen = ls_builders_find(all, m);

        if (m->no_data || m->replica || ls_uuid_equal(&m->id, origin)) {
            continue;
        }
        if (seen == NULL || seen->progress.part == LS_PART_QUEUED) {
            v.waits |= is_early && m->state == LS_NODE_SYNCED;
        } else if (seen->progress.part == LS_PART_WORKING) {
            v.waits |= is_early || now_us - seen->heard_us < LS_BUILD_SILENCE_US;
        } else if (seen->progress.part == LS_PART_FAILED) {
            v.failed = m;
            v.error = seen->progress.error;
            v.message = seen->message;
        }
    }
    return v;
}

bool ls_builders_lack_space(uint64_t before, uint64_t now)
{
    const uint64_t used = before > now ? before - now : 0;

    return now < LEAST_BYTES + 2 * (used < MOST_IN_A_LOOK ? used : MOST_IN_A_LOOK);
}
