/* The log as the core sees it: entries, configurations and the commit index. */
#ifndef LS_CORE_STORE_H
#define LS_CORE_STORE_H

#include "gcomm/core/internal.h"

bool core_store_pos_at(struct ls_core *c, uint64_t index, struct ls_log_pos *out);
void core_store_append(struct ls_core *c, struct ls_entry *e);
void core_store_refresh_base(struct ls_core *c);
void core_store_truncate(struct ls_core *c, uint64_t index);
void core_store_set_commit(struct ls_core *c, uint64_t index);
void core_store_act_commit(struct ls_core *c);
/* Discards the log and starts a new one after `base`. diverged: see ls_action's `reset`. */
void core_store_reset_log(struct ls_core *c, const struct ls_log_pos *base, int64_t cut,
                          const struct ls_config *config, uint64_t config_index, bool diverged);
/* Makes this the committed configuration, and drops all uncommitted control entries. */
void core_store_adopt_config(struct ls_core *c, const struct ls_config *config, uint64_t index);
/* Makes this the committed configuration as of `at`. Later control entries of our log stay
 * pending. */
void core_store_catch_up_config(struct ls_core *c, const struct ls_config *config,
                                const struct ls_log_pos *at);
enum ls_rc core_store_load(struct ls_core *c, const struct ls_core_start *start,
                           struct ls_error *err);
uint64_t core_store_self_held(const struct ls_core *c);
void core_store_written(struct ls_core *c, uint64_t index);

/* The index of the last configuration entry beyond the commit index that a later one proves to be
 * committed (rule 8); 0: none. A restart can lose the commit index, but not this proof. */
uint64_t core_store_last_proven_config(const struct ls_core *c);

#endif
