/* Decides when the origin of a build orders its last step, and when a node gives up. A wrong answer
 * costs time, never data: a node that is not ready finishes later. Pure functions. */
#ifndef LS_PROVIDER_DDL_RULES_BUILDERS_H
#define LS_PROVIDER_DDL_RULES_BUILDERS_H

#include "gcomm/core/config.h"
#include "plugin/records/build_report.h"

#define LS_BUILD_SILENCE_US 10000000 /* then a member is not waited for */

struct ls_builder_seen {
    struct ls_uuid id;
    uint64_t incarnation;
    struct ls_build_progress progress;
    int64_t heard_us;
    char message[LS_BUILD_TEXT_SIZE]; /* with LS_PART_FAILED; may be empty */
};

struct ls_builders {
    int64_t since_us; /* from when this node could hear reports */
    size_t count;
    struct ls_builder_seen at[LS_MAX_MEMBERS];
};

/* Replaces that member's last report, or the oldest one if there is no room. */
void ls_builders_note(struct ls_builders *all, const struct ls_builder_seen *seen);
/* Returns NULL if the member's present process has not reported. */
const struct ls_builder_seen *ls_builders_find(const struct ls_builders *all,
                                               const struct ls_member *m);

struct ls_builders_verdict {
    bool waits;
    const struct ls_member *failed; /* NULL: none has */
    uint32_t error;
    const char *message; /* of that error, until the next report */
};

/* Replicas, arbitrators and the origin itself do not count. */
struct ls_builders_verdict ls_builders_judge(const struct ls_builders *all,
                                             const struct ls_config *members,
                                             const struct ls_uuid *origin, int64_t now_us);

/* Whether a build must give up before the disk is so full that its node disconnects. The arguments
 * are the free bytes a fifth of a second ago, or 0, and now. */
bool ls_builders_lack_space(uint64_t before, uint64_t now);

#endif
