/* See upgrade.h. */
#include "plugin/provider/mariadb/server/upgrade.h"

#include "plugin/provider/mariadb/server/symbols.h"

#include "sst/state/upgrade_record.h"
#include "wsrep/base/logger.h"

void ls_upgrade_after_sst(const char *data_dir)
{
    struct ls_error err;

    if (ls_symbols.version != NULL &&
        ls_upgrade_record_follow_sst(data_dir, ls_symbols.version, &err) != LS_OK) {
        ls_info("Cannot record whether the system tables need mariadb-upgrade: %s. If the start "
                "script runs it, change no account until it has ended",
                err.text);
    }
}
