/* The file in which a node with log.sync=none keeps its last configurations (rule 55). A power cut
 * can take them from its log, and the next start discards that log and the identity. */
#ifndef LS_ENGINE_LAST_MEMBERS_H
#define LS_ENGINE_LAST_MEMBERS_H

#include "gcomm/core/start.h"

struct last_members {
    /* The file is true only if the identity file has one of these incarnations: that of the last
     * start as a member, or that of the last start since. No other process has run then. */
    uint64_t member_incarnation, waiting_incarnation;
    struct ls_uuid id;
    uint64_t term; /* the highest that the member has seen; set once it has lost its log */
    struct ls_start_home home;
    bool full; /* the cluster knew its data to be complete */
    struct ls_config latest, old;
};

/* Equal for two states of which the file would say the same, so it ignores other nodes' states. */
uint64_t last_members_fingerprint(const struct last_members *m);
enum ls_rc last_members_write(const char *dir, const struct last_members *m, struct ls_error *err);
/* LS_E_NOTFOUND: there is none. */
enum ls_rc last_members_read(const char *dir, struct last_members *m, struct ls_error *err);
/* Durably. LS_OK also if there is none. */
enum ls_rc last_members_remove(const char *dir, struct ls_error *err);

#endif
