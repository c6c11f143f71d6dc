/* The server shows one variable, and enforces another. */
#include "plugin/provider/mariadb/server/applier/read_only_level.h"

#include "plugin/provider/mariadb/server/abi/series.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"

#include "wsrep/base/logger.h"

static bool lower(const volatile void *variable, unsigned long from)
{
    volatile unsigned long *level = (volatile unsigned long *)variable;

    return level != NULL && *level == from && __sync_bool_compare_and_swap(level, from, from - 1);
}

void ls_read_only_level_lower(void)
{
    const unsigned long level = ls_series() != NULL ? ls_series()->read_only_for_all : 0;

    if (level == 0 || ls_symbols.enforced_read_only == NULL) {
        return;
    }
    (void)lower(ls_symbols.read_only, level);
    if (lower(ls_symbols.enforced_read_only, level)) {
        ls_error_log(
            "Refusing read_only=NO_LOCK_NO_ADMIN, which is NO_LOCK now: this node could not "
            "apply the other nodes' writes. Accounts with READ_ONLY ADMIN can write here");
    }
}
