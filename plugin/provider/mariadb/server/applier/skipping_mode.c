/* Clears the mode's bit in the server's variable. */
#include "plugin/provider/mariadb/server/applier/skipping_mode.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/server/constants.h"

#include "wsrep/base/logger.h"

void ls_skipping_mode_report(void)
{
    ls_error_log("Refusing wsrep_mode=" LS_SKIPPING_MODE ", which is off now: an IST would skip "
                 "the cascades of foreign keys, and this node would differ. Remove it from the "
                 "option file");
}

void ls_skipping_mode_refuse(void)
{
    if (ls_server_skips_foreign_keys()) {
        __sync_fetch_and_and((volatile unsigned long long *)ls_symbols.mode,
                             ~LS_WSREP_MODE_APPLIER_SKIP_FK_CHECKS_IN_IST);
        ls_skipping_mode_report();
    }
}
