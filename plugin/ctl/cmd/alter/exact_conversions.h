/* Which changes a copy makes exactly as ALTER TABLE does. The copy converts values with INSERT,
 * whose rules are others: it turns the FLOAT 1.1 into '1.100000023841858', and accepts '19.99' for
 * an INT. The cluster test alter_types compares both for all pairs of types. */
#ifndef LS_CTL_CMD_ALTER_EXACT_CONVERSIONS_H
#define LS_CTL_CMD_ALTER_EXACT_CONVERSIONS_H

#include "plugin/ctl/cmd/alter/table.h"

/* How a column's type differs from its source's. The first three keep every value that fits, and
 * fail for any other. */
enum ls_alter_conversion {
    LS_ALTER_SAME,
    LS_ALTER_NUMBER, /* between integer types, or to a DECIMAL that keeps all decimal places */
    LS_ALTER_STRING, /* to a string type that holds every value of the old one */
    LS_ALTER_OTHER,
};
enum ls_alter_conversion ls_alter_conversion(const struct ls_table_column *c);

/* Why a copy would not fill this column of the changed table as ALTER TABLE does; NULL: it would.
 */
const char *ls_alter_inexact(const struct ls_table_column *c);
/* SHOW CREATE TABLE may not give this column back: it prints '?' for what utf8mb3 lacks, bytes as
 * text, and six digits of a FLOAT. */
bool ls_alter_prints_inexactly(const struct ls_table_column *c);

#endif
