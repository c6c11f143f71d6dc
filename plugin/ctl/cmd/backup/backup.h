/* The commands of lockstepctl backup, as `backup run` and `backup setup` call them. */
#ifndef LS_CTL_CMD_BACKUP_BACKUP_H
#define LS_CTL_CMD_BACKUP_BACKUP_H

#include "plugin/ctl/archive/store/policy.h"

struct ls_backup_choice {
    bool incremental, take_over, new_archive;
};

/* `backup`, `backup test` and `backup prune`, for which -1 stands for an option that is not given.
 * *result is the command's JSON, or NULL after a failure, which it has printed. */
enum ls_ctl_exit ls_backup_take(const char *store, struct ls_backup_choice choice, json_t **result);
enum ls_ctl_exit ls_trial_run(const struct ls_ctl_list *arguments, json_t **result);
enum ls_ctl_exit ls_inventory_prune(const char *store, int64_t keep, int64_t keep_s,
                                    json_t **result);

/* Proposes this node's backup-keep-for to the archive's policy, and ends the policy's hold once all
 * data nodes have proposed theirs. */
void ls_backup_propose_retention(struct ls_policy *policy, const struct ls_ctl_node *n,
                                 int64_t proposed_s);
/* Whether n is the writer, and another node could do the work. */
bool ls_routine_spares(const struct ls_ctl_node *n);
/* Posts what is expected of the backups, so that the cluster notices when it does not happen. */
bool ls_routine_announce(struct ls_ctl_node *n, const struct ls_backups *backups);

#endif
