/* A table's definition, as information_schema shows it. */
#ifndef LS_CTL_SCHEMA_TABLE_H
#define LS_CTL_SCHEMA_TABLE_H

#include "plugin/ctl/cluster/node.h"

bool ls_schema_is_generated(const json_t *column);

#endif
