/* What a joiner's server needs to open the files that an SST brings. The inviter describes it, and
 * the joiner checks it before it changes anything.
 *
 * The description has the form of provider options, and a joiner skips names that it does not know:
 * sst, the method; newest, the newest series among the nodes; page, innodb_page_size; site, the
 * primary site, if the votes were ever moved; log-key, if the inviter encrypts its write-set log;
 * keys, the key management plugin, if it is in use; and
 * for each key in use key.ID, a digest of it or "?". */
#ifndef LS_CTL_HOST_JOIN_REQUIREMENTS_H
#define LS_CTL_HOST_JOIN_REQUIREMENTS_H

#include "plugin/ctl/cluster/node.h"
#include "plugin/ctl/host/machine.h"

/* n is the local server. Prints nothing. */
enum ls_rc ls_setup_needs_describe(struct ls_ctl_node *n, char *out, size_t size,
                                   struct ls_error *err);

/* Sets m's SST method. Prints why the result is not LS_CTL_OK. */
enum ls_ctl_exit ls_setup_needs_check(const struct ls_enrol_answer *a, struct ls_setup_member *m);
/* Whether an arbitrator must encrypt its log, which has the rows too. */
bool ls_setup_needs_log_key(const struct ls_enrol_answer *a);
/* Prints what follows if this server is of a newer series than the inviter. */
void ls_setup_needs_show_plan(const struct ls_enrol_answer *a);

#endif
