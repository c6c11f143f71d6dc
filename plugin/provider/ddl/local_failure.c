/* Asks for a listed kind of statement, a listed error, and unchanged definition files. */
#include "plugin/provider/ddl/local_failure.h"

#include "plugin/provider/apply/error_rule.h"
#include "plugin/provider/ddl/driver.h"
#include "plugin/provider/ddl/rules/error_classes.h"
#include "plugin/provider/mariadb/hooks/stored_position.h"
#include "plugin/provider/mariadb/server/applier/apply_failure.h"
#include "plugin/provider/node/node.h"
#include "plugin/server/constants.h"

/* The first error is the statement's. Later ones may show that its rollback has failed too. */
static bool is_local(unsigned error)
{
    const struct ls_raised_error *e = ls_apply_failure_error(0);

    if (e == NULL || e->code != error || !ls_error_is_local_to_ddl(e->code, e->message)) {
        return false;
    }
    for (size_t i = 1; (e = ls_apply_failure_error(i)) != NULL; i++) {
        if (ls_refusal_is_of_swap(e->code) ||
            ls_error_cause_of(e->code, e->message) == LS_CAUSE_DAMAGE) {
            return false;
        }
    }
    return true;
}

/* Whether CREATE OR REPLACE DATABASE has emptied the database, and left a directory with other
 * files. That is not harmless, since later tables would lack the database's character set. */
static bool has_left_directory(const struct ls_ddl_run *r, unsigned error)
{
    const struct ls_raised_error *e = ls_apply_failure_error(0);

    return r->replaces_database && error == LS_ER_DB_DROP_RMDIR && e != NULL && e->code == error;
}

/* Other storage engines than InnoDB change some tables in place, without a rollback. */
static bool has_changed_nothing(struct ls_provider *p, const struct ls_ddl_run *r, unsigned error)
{
    const struct ls_definitions *before = &r->before;
    struct ls_definitions now;

    if (!r->is_atomic || !before->known || before->first == 0 || before->has_own_rows ||
        before->uses_sequences || !is_local(error)) {
        return false;
    }
    ls_definitions_read(p->server.data_dir, r->note.ptr, r->note.len, &now);
    return ls_definitions_fingerprint(&now) == ls_definitions_fingerprint(before);
}

/* An origin of an older cluster format would not put its own failure to the vote. */
bool ls_ddl_has_failed_locally(struct ls_provider *p, const struct ls_ddl_run *r, unsigned error)
{
    return r->marked && r->gtids.is_known && ls_stored_position_is_hooked() &&
           ls_ddl_is_incidental(error) &&
           (has_left_directory(r, error) || has_changed_nothing(p, r, error));
}
