/* The release in the table's .frm file tells whether an older server has written it last. */
#include "plugin/provider/mariadb/server/applier/routine_table.h"

#include "plugin/provider/mariadb/server/abi/series.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"

#include "wsrep/base/logger.h"

void ls_routine_table_complete(void)
{
    struct ls_frm frm;

    if (!ls_series_routines_have_path(ls_series_release()) ||
        !ls_frm_read("mysql", "proc", 0, &frm) || ls_series_routines_have_path(frm.release)) {
        return;
    }
    const unsigned error =
        ls_local_sql_ask("ALTER TABLE mysql.proc ADD IF NOT EXISTS path TEXT NOT NULL DEFAULT "
                         "'CURRENT_SCHEMA' COLLATE utf8mb3_bin, FORCE",
                         LS_PATIENT, NULL, NULL);
    if (error != 0) {
        ls_warn("Cannot add the column path to mysql.proc (error %u), so DDL on a stored routine "
                "would make this node leave the cluster. Run mariadb-upgrade on this node",
                error);
    }
}
