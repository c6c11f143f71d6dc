/* See upgrade.h. */
#include "plugin/provider/mariadb/server/startup/upgrade.h"

#include "plugin/provider/mariadb/server/abi/series.h"

#include "sst/state/upgrade_record.h"
#include "wsrep/base/logger.h"

#include <stdio.h>

void ls_upgrade_after_sst(const char *data_dir)
{
    const unsigned release = ls_series_release();
    char version[sizeof("4294967295.99.99")];
    struct ls_error err;

    snprintf(version, sizeof(version), "%u.%u.%u", release / 10000, release / 100 % 100,
             release % 100);
    if (release != 0 && ls_upgrade_record_follow_sst(data_dir, version, &err) != LS_OK) {
        ls_info("Cannot record whether the system tables need mariadb-upgrade: %s. If the start "
                "script runs it, change no account until it has ended",
                err.text);
    }
}
