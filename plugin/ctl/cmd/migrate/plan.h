/* What the steps of a migration share: the target, and the state file that `fence` writes. An
 * isolated node no longer lists the other nodes, so only that file lets a step be repeated. */
#ifndef LS_CTL_CMD_MIGRATE_PLAN_H
#define LS_CTL_CMD_MIGRATE_PLAN_H

#include "plugin/ctl/cluster/cluster.h"
#include "wsrep/base/error.h"
#include "wsrep/base/uuid.h"

struct ls_migrate_plan {
    enum ls_ctl_provider target;
    struct ls_gtid position; /* seqno -1: the fence is not complete */
    int64_t fenced_ms;       /* wall clock */
    int64_t pause_ms;        /* from then to the first commit; 0: not measured yet */
    bool pause_is_bound;     /* the cluster was up before `verify` looked */
    int64_t members;         /* with arbitrators */
    json_t *addresses;
    json_t *endpoints; /* see endpoints.h; NULL: none */
    bool ends_backups;
    json_t *stamps; /* the newest stamp of each node at the fence; NULL or too short: unknown */
};

/* The options --to and --state. */
extern const char *ls_migrate_to, *ls_migrate_state_path;
#define LS_MIGRATE_STATE_OPTION                                                                    \
    {"state", "FILE", "The migration's state file. Default: `~/.lockstep-migrate.json`.",          \
     .text = &ls_migrate_state_path}

/* --to. LS_CTL_NO_PROVIDER after printing that it is missing or invalid. */
enum ls_ctl_provider ls_migrate_target(void);
/* "Lockstep" or "Galera"; the same as a value of --to. */
const char *ls_migrate_name(enum ls_ctl_provider p);
const char *ls_migrate_word(enum ls_ctl_provider p);

/* LS_E_NOTFOUND: there is no file. */
enum ls_rc ls_migrate_plan_load(struct ls_migrate_plan *plan, struct ls_error *err);
enum ls_ctl_exit ls_migrate_plan_save(const struct ls_migrate_plan *plan);
void ls_migrate_plan_remove(void);
void ls_migrate_plan_free(struct ls_migrate_plan *plan);

/* As ls_ctl_cluster_open(), with the nodes after the first in the order of their names, so that
 * `check` and `fence` print the same steps. */
bool ls_migrate_cluster_open(struct ls_ctl_cluster *c);
/* Exactly the nodes of the plan, connected where that is possible. */
void ls_migrate_plan_open(const struct ls_migrate_plan *plan, struct ls_ctl_cluster *c);
/* Reads the status of the nodes again, and reconnects. The list stays as it is. */
void ls_migrate_refresh(struct ls_ctl_cluster *c);
/* Zero UUID if the node shows none. */
struct ls_gtid ls_migrate_position(const struct ls_ctl_node *n);
/* When some files that every SST replaces were last written on this node; 0: unknown. */
struct ls_migrate_stamps {
    int64_t oldest, newest;
};
struct ls_migrate_stamps ls_migrate_stamps(struct ls_ctl_node *n);

/* ---- the operator's steps ---- */

/* The commands that the operator runs on each node after the fence. */

/* Prints them as text or JSON. in_turn: the nodes are not isolated, so each stop makes a view and
 * their order matters. The first node is the one to bootstrap. */
void ls_migrate_print_steps(const struct ls_ctl_cluster *c, const struct ls_migrate_plan *plan,
                            bool in_turn);
/* Prints the same steps before the fence, with UUID:SEQNO for the position. Returns their JSON. */
json_t *ls_migrate_predict_steps(const struct ls_ctl_cluster *c, enum ls_ctl_provider target,
                                 bool in_turn);

#endif
