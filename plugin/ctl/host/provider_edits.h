/* Finds the edits that take the server's option files to another provider, or to none. */
#ifndef LS_CTL_HOST_PROVIDER_EDITS_H
#define LS_CTL_HOST_PROVIDER_EDITS_H

#include "plugin/ctl/cluster/node.h"
#include "plugin/ctl/host/option_edits.h"

/* migrate switch --tune */
enum ls_provider_tune {
    LS_PROVIDER_TUNE_NONE,
    LS_PROVIDER_TUNE_SAFE,   /* InnoDB does not sync at commit */
    LS_PROVIDER_TUNE_GALERA, /* cluster.guarantees=galera */
};

/* Finds the lines that must change so that the server loads `library`, and can start with it.
 * add_plugin: Lockstep is to get its status plugin. */
void ls_provider_edits_find(struct ls_option_edits *edits, enum ls_ctl_provider target,
                            const char *library, bool add_plugin, enum ls_provider_tune tune);

/* Whether only a server with Lockstep has this variable. The name has dashes, and no "loose-". */
bool ls_option_is_own_variable(const char *name);

/* For a stand-alone server. They add the lines that make each commit durable, and those that take
 * replication and the status plugin away. */
void ls_provider_edits_find_durable(struct ls_option_edits *edits);
void ls_provider_edits_find_replication(struct ls_option_edits *edits);

#endif
