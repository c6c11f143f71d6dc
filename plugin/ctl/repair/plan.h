/* The plan of a repair: the rows that differed when the nodes were compared. What becomes of each
 * is decided again at the moment of its repair (apply.h). */
#ifndef LS_CTL_REPAIR_PLAN_H
#define LS_CTL_REPAIR_PLAN_H

#include "plugin/ctl/repair/vote.h"

enum ls_repair_action {
    LS_REPAIR_KEEP,
    LS_REPAIR_INSERT,
    LS_REPAIR_UPDATE,
    LS_REPAIR_DELETE,
    LS_REPAIR_ACTIONS
};
/* What the peer has to do, in a case that is decided. */
enum ls_repair_action ls_repair_action_of(const struct ls_repair_case *c, size_t peer);

struct ls_repair_entry {
    struct ls_repair_id id;
    char *key;
    int64_t bytes;
    size_t found;     /* counts the entries in the order in which they were found */
    uint8_t *actions; /* one for each peer; NULL: there is no majority */
};

struct ls_repair_table {
    json_t *object; /* as ls_verify_schemas() has it */
    json_t *definition;
    struct ls_repair_entry *entries; /* in the order of their ids, once the plan is finished */
    size_t count, capacity, undecided;
    bool has_exact_ids;  /* a row cannot have two: its key has no text, such as 'a' and 'A' */
    const char *refusal; /* why none of its rows is repaired, and what to do; NULL: they are */
};

struct ls_repair {
    struct ls_verify v;
    struct ls_repair_voters voters;
    struct ls_repair_table *tables;
    size_t count;
};

/* The function for ls_verify_guide.examine, whose ctx is the struct ls_repair. */
bool ls_repair_examine(void *ctx, const json_t *table, const struct ls_ctl_layout *t,
                       const struct ls_ctl_bound *after, const struct ls_ctl_bound *through);
/* After the comparison. Returns the number of rows that can be repaired. */
size_t ls_repair_plan_finish(struct ls_repair *r);
/* Prints it, and returns it for --json. */
json_t *ls_repair_plan_show(const struct ls_repair *r);
void ls_repair_plan_free(struct ls_repair *r);

#endif
