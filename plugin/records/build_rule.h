/* Decides whether a statement's table is built ahead, by rule 62 (long DDL is built ahead). The
 * provider follows the answer, and `lockstepctl alter` foresees it. plugin/sql/buildable.h decides
 * what the statement's text allows. Both functions return a static text that says why not, or NULL.
 */
#ifndef LS_RECORDS_BUILD_RULE_H
#define LS_RECORDS_BUILD_RULE_H

#include <stdint.h>

/* What only the statement's own node decides by. */
struct ls_build_origin_facts {
    bool is_on;       /* ddl.build_ahead */
    int64_t min_size; /* ddl.build_min_size */
    int64_t size;     /* of the table's files; -1: that is unknown, and it counts as large */
    bool under_lock_tables;
    bool from_primary;   /* it comes from an asynchronous primary */
    bool rests_on_rows;  /* its result depends on each node's copy of the rows */
    bool has_partitions; /* the table, before or afterwards */
    unsigned format;     /* of the cluster */
};

/* What every node decides by, the origin too. One that cannot build executes the whole statement
 * at its second seqno. */
struct ls_build_node_facts {
    bool has_hooks; /* those of the guarantee build-ahead */
    bool has_binlog, has_binlog_hook;
    bool is_in_sst;
    bool renames; /* the table does not exist under the statement's first name, or may not */
    bool is_innodb;
    const char *db;
};

const char *ls_build_origin_obstacle(const struct ls_build_origin_facts *f);
const char *ls_build_node_obstacle(const struct ls_build_node_facts *f);

#endif
