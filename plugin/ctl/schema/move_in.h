/* The rules for the data of a single server that moves into a cluster, for `migrate check` and
 * `init`. A dump is checked as the server into which its definitions have been loaded. */
#ifndef LS_CTL_SCHEMA_MOVE_IN_H
#define LS_CTL_SCHEMA_MOVE_IN_H

#include "plugin/ctl/schema/conversion.h"

/* The findings of these checks prevent the start of a node, and the conversion of the tables. */
#define LS_MOVE_CHECK_START "start"
#define LS_MOVE_CHECK_CONVERSION "conversion"

enum ls_move_way { LS_MOVE_BY_INIT, LS_MOVE_FROM_SERVER, LS_MOVE_FROM_DUMP };

struct ls_move_in {
    enum ls_move_way way;             /* from a server, it can still go any way */
    struct ls_conversion_trial trial; /* needs no judge if there are no tables */
    bool is_transparent;              /* the cluster will have cluster.transparent */
    bool keeps_engines;               /* and cluster.other_engines=keep */
};

/* Returns findings in the form of `doctor`, for json_decref(). `tables` is what
 * ls_other_engines_find() has found on the source. */
json_t *ls_move_in_findings(const struct ls_move_in *m, json_t *tables);

#endif
