/* Reads and sets the variable by SQL, which needs no patch. */
#include "plugin/provider/ddl/ignored_errors.h"

#include "plugin/provider/mariadb/server/sql/local_sql.h"

#include <string.h>

#define MASK "@@GLOBAL.wsrep_ignore_apply_errors"

static void read_bit(void *is_set, const struct ls_own_row *row)
{
    *(bool *)is_set = row->values[0] != NULL && strcmp(row->values[0], "4") == 0;
}

bool ls_ignored_errors_reveal(void)
{
    bool is_set = false;

    return ls_local_sql_ask("SELECT " MASK " & 4", LS_PATIENT, read_bit, &is_set) == 0 && is_set &&
           ls_local_sql_ask("SET " MASK " = " MASK " & 3", LS_PATIENT, NULL, NULL) == 0;
}

/* After a failure the node only ignores less. */
void ls_ignored_errors_restore(void)
{
    (void)ls_local_sql_ask("SET " MASK " = " MASK " | 4", LS_PATIENT, NULL, NULL);
}
