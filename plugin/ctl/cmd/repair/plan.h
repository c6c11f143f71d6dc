/* The plan of a repair: the rows that differed when the nodes were compared, and for each family of
 * tables the node that is right (compare/source_choice.h). The rows are read again when they are
 * repaired. */
#ifndef LS_CTL_CMD_REPAIR_PLAN_H
#define LS_CTL_CMD_REPAIR_PLAN_H

#include "plugin/ctl/compare/row_vote.h"
#include "plugin/ctl/compare/targets.h"
#include "plugin/ctl/compare/time_zone.h"
#include "plugin/ctl/schema/row_events.h"

/* What a repair needs to know of a table's definition: how its rows are read and written, whether
 * that is safe, and whether they may be repaired one by one. */
struct ls_repair_form {
    struct ls_ctl_layout coarse, layout; /* the second is a fine view of the first */
    struct ls_repair_shape shape;
    struct ls_repair_zone zone;
    bool is_transactional;
    /* A key selects a row with all its versions, and no index ties that row to another. */
    bool has_separate_rows;
};

enum ls_repair_action {
    LS_REPAIR_KEEP,
    LS_REPAIR_INSERT,
    LS_REPAIR_UPDATE,
    LS_REPAIR_DELETE,
    LS_REPAIR_ACTIONS
};

struct ls_repair_step {
    enum ls_repair_action action;
    uint32_t rows; /* more than one only for equal rows without a key */
};

struct ls_repair_entry {
    struct ls_repair_id id;
    char *key;
    int64_t bytes;
    size_t found;                 /* counts the entries in the order in which they were found */
    struct ls_repair_step *steps; /* one for each peer; NULL: there is no majority */
};

struct ls_repair_table {
    json_t *object; /* as ls_verify_schemas() has it */
    const char *db, *name;
    json_t *definition;
    struct ls_repair_entry *entries;
    size_t count, capacity;

    /* Once the plan is finished. The entries are then in the order of their ids. */
    struct ls_repair_form form;
    char *obstacle;       /* in its definition; may be NULL */
    size_t family;        /* the place of its first table */
    bool has_own_parents; /* a foreign key refers to the table itself */
    char *begun_from;     /* the source of a repair that has not finished; may be NULL */
    size_t begun_peer;    /* that node; LS_REPAIR_NO_PEER if it takes no part */
    struct ls_repair_tally *tallies;
    struct ls_repair_facts facts;
    struct ls_repair_choice choice; /* of the family; `table` is a place in the plan */
};

struct ls_repair {
    struct ls_verify v;
    /* It may touch what its command line covers, less what is meant to differ. */
    struct ls_verify_targets targets, excluded; /* the second by the scrub */
    bool excludes_more;                         /* than the scrub could post */
    json_t *scrub;                              /* its state */
    json_t *left_out;                           /* the arguments of --exclude that have applied */
    struct ls_repair_voters voters;
    struct ls_repair_table *tables;
    size_t count;
    bool stale_accounts; /* a server may still have those from before the repair in memory */
};

/* Compares the nodes, and decides. False: a node was lost or a query has failed; see v.error. */
bool ls_repair_plan_make(struct ls_repair *r);
/* The command line of this struct ls_repair covers the object, with "kind", "db" and "name". */
bool ls_repair_covers(void *repair, const json_t *object);
/* The number of rows that it repairs. */
size_t ls_repair_plan_rows(const struct ls_repair *r);
/* The place of that table; r->count if it does not differ. */
size_t ls_repair_plan_find(const struct ls_repair *r, const char *db, const char *name);
void ls_repair_plan_free(struct ls_repair *r);

#endif
