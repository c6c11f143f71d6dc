/* The *self-check* finds out before a node starts which sets of patches work on its build of the
 * server. Most places can be verified only once the storage engines are up, when the node can no
 * longer do without its patches. So the provider runs the server's program again, on a throwaway
 * data directory. A patch that crashes the server then harms no data either. */
#ifndef LS_PROVIDER_MARIADB_SELF_CHECK_H
#define LS_PROVIDER_MARIADB_SELF_CHECK_H

#include "plugin/provider/mariadb/gaps.h"

#include "wsrep/base/error.h"

/* Runs the check of these sets in a folder of the data directory, and adds what it finds. Fails if
 * the throwaway server has not come as far as the patches. */
enum ls_rc ls_self_check_run(unsigned sets, struct ls_gaps *found, struct ls_error *err);

/* Keeps a result there for later starts. It holds for this very server and provider, and for a
 * node that asks for these sets. */
enum ls_rc ls_self_check_keep(unsigned sets, const struct ls_gaps *found, struct ls_error *err);
/* Adds the gaps of that result. False: there is none. */
bool ls_self_check_recall(unsigned sets, struct ls_gaps *found);

/* Returns the sets to check if these provider options are those of the throwaway server; else 0. */
unsigned ls_self_check_asked(const char *options);
/* The throwaway server's part, once the first hooks are installed. Prints the gaps, and exits. */
[[noreturn]] void ls_self_check_perform(const struct ls_innodb *innodb);

#endif
