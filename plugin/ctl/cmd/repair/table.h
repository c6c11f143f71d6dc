/* What a repair needs to know of a table's definition: how its rows are read and written, whether
 * that is safe, and whether they may be repaired one by one. */
#ifndef LS_CTL_CMD_REPAIR_TABLE_H
#define LS_CTL_CMD_REPAIR_TABLE_H

#include "plugin/ctl/compare/time_zone.h"
#include "plugin/ctl/schema/row_events.h"

struct ls_repair_form {
    struct ls_ctl_layout coarse, layout; /* the second is a fine view of the first */
    struct ls_repair_shape shape;
    struct ls_repair_zone zone;
    bool is_transactional;
    /* A key selects a row with all its versions, and no index ties that row to another. */
    bool has_separate_rows;
};

/* object is as ls_verify_schemas() has it. Returns why the table cannot be repaired, for free();
 * NULL if it can. Free the form in either case. */
char *ls_repair_form_read(struct ls_verify *v, const json_t *object, const char *definition,
                          struct ls_repair_form *out);
void ls_repair_form_free(struct ls_repair_form *f);

#endif
