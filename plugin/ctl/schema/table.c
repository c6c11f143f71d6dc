/* See table.h. */
#include "plugin/ctl/schema/table.h"

#include <string.h>

bool ls_schema_is_generated(const json_t *column)
{
    return strcmp(ls_ctl_json_get(column, "is_generated"), "ALWAYS") == 0;
}
