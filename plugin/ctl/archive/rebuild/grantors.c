/* See grantors.h. */
#include "plugin/ctl/archive/rebuild/grantors.h"

#include "plugin/ctl/cli/output.h"

#define EARLIER "<before the restore>"

/* NULL stands for an applier's name. */
static enum ls_rc replace(struct ls_ctl_node *n, const char *from, const char *to,
                          struct ls_error *err)
{
    static const struct {
        const char *name, *applier;
    } tables[] = {{"tables_priv", "<wsrep_applier>@"},
                  {"procs_priv", "<wsrep_applier>@"},
                  {"proxies_priv", ""}};

    for (size_t i = 0; i < sizeof(tables) / sizeof(tables[0]); i++) {
        if (!ls_ctl_exec(n,
                         "UPDATE mysql.`%s` SET Grantor = '%s', Timestamp = Timestamp"
                         " WHERE Grantor = '%s'",
                         tables[i].name, to != NULL ? to : tables[i].applier,
                         from != NULL ? from : tables[i].applier)) {
            ls_ctl_warn("The grantors in mysql.%s may be wrong: %s", tables[i].name, n->error);
        }
    }
    return ls_check_query(n->mysql != NULL, n, err);
}

enum ls_rc ls_grantors_begin(struct ls_ctl_node *n, struct ls_error *err)
{
    return replace(n, NULL, EARLIER, err);
}

enum ls_rc ls_grantors_name(struct ls_ctl_node *n, const struct ls_query_session *invoker,
                            struct ls_error *err)
{
    LS_AUTO char *grantor = ls_ctl_format("%s@%s", invoker->user, invoker->host);

    return replace(n, NULL, invoker->user[0] != '\0' ? grantor : EARLIER, err);
}

enum ls_rc ls_grantors_end(struct ls_ctl_node *n, struct ls_error *err)
{
    return replace(n, EARLIER, NULL, err);
}
