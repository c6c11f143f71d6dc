/* Generated columns can depend on the time zone, as DATE(ts) of a TIMESTAMP does. Rows are compared
 * in UTC, but an index on such a column must get the values of the zone that appliers have. */
#ifndef LS_CTL_COMPARE_TIME_ZONE_H
#define LS_CTL_COMPARE_TIME_ZONE_H

#include "plugin/ctl/compare/peers.h"

struct ls_repair_zone {
    bool is_local;    /* rows are read and written in the servers' zone */
    json_t *compared; /* holds the expressions that the layout has got */
};

/* Chooses the zone for a fine layout, whose hashes it then makes independent of that. parts are the
 * rows of SHOW INDEX. Returns why the table cannot be repaired safely, for free(), or NULL. */
char *ls_repair_zone_choose(const struct ls_verify *v, struct ls_ctl_layout *t,
                            const char *definition, const json_t *parts,
                            struct ls_repair_zone *out);
/* The name of the server's zone; "UTC" also for +00:00. */
const char *ls_zone_of(const struct ls_ctl_node *n);
/* Sets the session's zone. */
bool ls_repair_zone_enter(struct ls_ctl_node *n, bool is_local);

#endif
