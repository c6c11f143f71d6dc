/* See needed_accounts.h. */
#include "plugin/ctl/host/needed_accounts.h"

#include "plugin/ctl/cluster/admin_login.h"
#include "plugin/ctl/host/donor_trial.h"
#include "plugin/ctl/os/digests.h"

#include <string.h>

#define DONOR "mysql@localhost"
#define DONOR_ROW "FROM mysql.global_priv WHERE User = 'mysql' AND Host = 'localhost'"
#define DONOR_PRIVILEGES "RELOAD, PROCESS, LOCK TABLES, BINLOG MONITOR"
#define DONOR_BITS "(1 << 6 | 1 << 8 | 1 << 17 | 1 << 20)"
#define HAS_SOCKET "JSON_SEARCH(Priv, 'one', 'unix_socket') IS NOT NULL"
#define ACCESS "CAST(JSON_VALUE(Priv, '$.access') AS UNSIGNED)"
#define ADMIN_BITS "((1 << 30) - 1)" /* the privileges that every series has */

/* Each check is false also if its query fails. */

static bool lacks_donor(struct ls_ctl_node *n)
{
    LS_AUTO char *count = ls_ctl_value(n, "SELECT COUNT(*) " DONOR_ROW " AND " HAS_SOCKET
                                          " AND " ACCESS " & " DONOR_BITS " = " DONOR_BITS);

    return count != NULL && strcmp(count, "0") == 0;
}

static bool has_lost_donor(struct ls_ctl_node *n)
{
    return ls_donor_logs_in_by_socket(n) && lacks_donor(n);
}

/* The hash is compared here, because other sessions can see the text of a query. */
static bool has_lost_admin(struct ls_ctl_node *n)
{
    char hash[LS_NATIVE_HASH_SIZE];
    struct ls_ctl_admin admin;

    if (ls_ctl_admin_read_datadir(ls_ctl_variable(n, "datadir"), &admin, NULL) != LS_OK ||
        !ls_native_password_hash(admin.password, hash)) {
        return false;
    }
    json_auto_t *accounts =
        ls_ctl_rows(n, "SELECT JSON_VALUE(Priv, '$.authentication_string') AS hash, " ACCESS
                       " & " ADMIN_BITS " = " ADMIN_BITS " AS has_all FROM mysql.global_priv "
                       "WHERE User = '" LS_CTL_ADMIN_USER "'");
    LS_EACH_JSON (row, accounts) {
        if (!ls_ctl_json_is(row, "hash", hash) || !ls_ctl_json_is(row, "has_all", "1")) {
            return true;
        }
    }
    return accounts != NULL && json_array_size(accounts) == 0;
}

void ls_needed_accounts_add_problems(struct ls_problems *p, struct ls_ctl_node *n)
{
    if (!ls_ctl_is_local(n) || !ls_ctl_is_synced(n)) {
        return;
    }
    const bool admin_is_lost = has_lost_admin(n), donor_is_lost = has_lost_donor(n);

    if (admin_is_lost || donor_is_lost) {
        ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_ACCOUNTS, NULL,
                        "Accounts that Lockstep needs are missing or changed, as after the load of "
                        "a dump: %s%s%s",
                        admin_is_lost ? LS_CTL_ADMIN_USER " (for its commands and services)" : "",
                        admin_is_lost && donor_is_lost ? " and " : "",
                        donor_is_lost ? DONOR " (for an SST)" : "");
        ls_problems_detail(p, "run 'lockstepctl admin-login' as root on a node%s",
                           admin_is_lost ? ", with the same --from as before, if any" : "");
    }
}

/* An account that has a password keeps it. */
static bool add_socket_login(struct ls_ctl_node *n)
{
    LS_AUTO char *other = ls_ctl_value(
        n, "SELECT IF(JSON_VALUE(Priv, '$.authentication_string') <> '', CONCAT(QUOTE(JSON_VALUE("
           "Priv, '$.plugin')), ' USING ', QUOTE(JSON_VALUE(Priv, '$.authentication_string')), "
           "' OR'), '') " DONOR_ROW " AND NOT " HAS_SOCKET);

    return other != NULL
               ? ls_ctl_exec(n, "ALTER USER " DONOR " IDENTIFIED VIA %s unix_socket", other)
               : n->error_number == 0;
}

enum ls_rc ls_needed_accounts_add_donor(struct ls_ctl_node *n, struct ls_error *err)
{
    const bool ok =
        lacks_donor(n)
            ? ls_ctl_exec(n, "CREATE USER IF NOT EXISTS " DONOR " IDENTIFIED VIA unix_socket") &&
                  add_socket_login(n) &&
                  ls_ctl_exec(n, "GRANT " DONOR_PRIVILEGES " ON *.* TO " DONOR)
            : n->error_number == 0;

    return ok ? LS_OK
              : ls_error_set(err, LS_E_IO, "Cannot create the account for SST: %.400s", n->error);
}

/* The server neither creates nor alters an account that only its memory has. */
enum ls_rc ls_needed_accounts_restore(struct ls_ctl_node *n, struct ls_error *err)
{
    const bool donor_is_lost = has_lost_donor(n);

    if (donor_is_lost || has_lost_admin(n)) {
        LS_TRY(ls_check_query(ls_ctl_exec(n, "FLUSH PRIVILEGES"), n, err));
    }
    return donor_is_lost ? ls_needed_accounts_add_donor(n, err) : LS_OK;
}
