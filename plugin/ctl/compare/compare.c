/* See compare.h. */
#include "plugin/ctl/compare/compare.h"

#include "plugin/ctl/cluster/privileges.h"
#include "plugin/ctl/compare/definitions.h"
#include "plugin/ctl/compare/report.h"
#include "plugin/ctl/compare/rows.h"

static bool sees_all(const struct ls_verify *v, const char *db)
{
    bool all = true;

    for (size_t i = 0; i < v->count && all; i++) {
        all = ls_ctl_has_privilege(v->peers[i].reader, "SELECT", db);
    }
    return all;
}

void ls_verify_compare(struct ls_verify *v, struct ls_verify_targets *targets)
{
    if (!ls_verify_goes_on(v)) {
        return;
    }
    json_auto_t *tables = ls_verify_schemas(v, targets->at, targets->count);
    for (size_t i = 0; i < targets->count && ls_verify_goes_on(v); i++) {
        const struct ls_verify_target *t = &targets->at[i];
        const struct ls_verify_object o = {t->table != NULL ? "table" : "database", t->db,
                                           t->table != NULL ? t->table : ""};
        if (!t->found) {
            ls_verify_report_not_compared(v, &o, "no node has it, or this account cannot see it");
            if (sees_all(v, t->db)) {
                json_object_set_new(
                    json_array_get(v->not_compared, json_array_size(v->not_compared) - 1), "absent",
                    json_true());
            }
        }
    }
    ls_verify_rows(v, tables);
}
