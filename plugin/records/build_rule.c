/* See build_rule.h. */
#include "plugin/records/build_rule.h"

#include "gcomm/core/config.h"

#include <string.h>

const char *ls_build_origin_obstacle(const struct ls_build_origin_facts *f)
{
    if (!f->is_on) {
        return "ddl.build_ahead is off on its node";
    }
    if (f->size >= 0 && f->size < f->min_size) {
        return "its table is smaller than ddl.build_min_size";
    }
    if (f->under_lock_tables) {
        return "its session holds LOCK TABLES";
    }
    if (f->from_primary) {
        return "it comes from an asynchronous primary";
    }
    if (f->has_partitions && f->format < LS_FORMAT_11) { /* 0.8.0 sees only the first partition */
        return "its table is partitioned, and the cluster's format is below 11";
    }
    return f->rests_on_rows ? "its result depends on each node's copy of the rows" : NULL;
}

const char *ls_build_node_obstacle(const struct ls_build_node_facts *f)
{
    if (!f->has_hooks || (f->has_binlog && !f->has_binlog_hook)) {
        return "this server cannot build a table ahead; see lockstepctl doctor";
    }
    if (f->is_in_sst) {
        return "its node takes part in an SST";
    }
    if (f->renames) {
        return "it renames its table";
    }
    if (!f->is_innodb) {
        return "its table is not in InnoDB";
    }
    return strcmp(f->db, "mysql") == 0 ? "its table belongs to the server" : NULL;
}
