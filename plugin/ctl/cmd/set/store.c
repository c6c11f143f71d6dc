/* A trial leaves its value on the node if all goes well, since that node is to have it anyway. What
 * is stored is the value as that node's server shows it. */
#include "plugin/ctl/cmd/set/store.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/login.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/cluster/shared_settings.h"
#include "plugin/ctl/cluster/wait.h"
#include "plugin/ctl/cmd/set/report.h"
#include "plugin/settings/rules.h"
#include "plugin/settings/table.h"

#include <mysqld_error.h>
#include <string.h>

constexpr int64_t TRIAL_US = 60'000'000; /* a smaller buffer pool must be flushed first */
constexpr int64_t READY_US = 10'000'000;
constexpr int64_t POLL_US = 100'000;
#define ATTEMPTS 5

/* NULL after printing why there is none. */
static struct ls_ctl_node *choose_node(const struct ls_ctl_cluster *c)
{
    LS_EACH_NODE (n, c) {
        if (ls_ctl_is_synced(n) && !ls_ctl_is_replica(n)) {
            n->timeout_us += n->timeout_us > 0 ? TRIAL_US : 0;
            return n;
        }
    }
    (void)ls_ctl_cluster_warn(c);
    (void)ls_ctl_fail(LS_CTL_REFUSED, "Nothing was changed: no voter answers that is Synced. Run "
                                      "'lockstepctl status'");
    return NULL;
}

/* Two commands at once conflict. */
static bool commit(struct ls_ctl_node *n, const char *statement)
{
    bool ok = ls_ctl_exec(n, "%s", statement);

    for (int i = 1; i < ATTEMPTS && !ok && n->error_number == ER_LOCK_DEADLOCK; i++) {
        ok = ls_ctl_exec(n, "%s", statement);
    }
    return ok;
}

static enum ls_ctl_exit fail_commit(const struct ls_ctl_node *n)
{
    return n->mysql != NULL && n->error_number != ER_ERROR_DURING_COMMIT
               ? ls_ctl_fail(LS_CTL_FAILED, "Nothing was changed: %s: %s", n->name, n->error)
               : ls_ctl_fail(LS_CTL_FAILED,
                             "The change may or may not be stored: %s: %s. Repeat the command",
                             n->name, n->error);
}

/* ---- the trial ---- */

static bool set_on(struct ls_ctl_node *n, const char *name, const char *value)
{
    if (ls_shared_is_option(name)) {
        return ls_ctl_set_provider_option(n, name, value);
    }
    return ls_shared_is_number(value) ? ls_ctl_exec(n, "SET GLOBAL `%s` = %s", name, value)
                                      : ls_ctl_exec(n, "SET GLOBAL `%s` = '%s'", name, value);
}

static char *read_variable(struct ls_ctl_node *n, const char *name)
{
    return ls_ctl_value(n,
                        "SELECT global_value FROM information_schema.system_variables "
                        "WHERE variable_name = UPPER('%s')",
                        name);
}

/* InnoDB only warns of a number that it does not take. */
static enum ls_rc try_variable(struct ls_ctl_node *n, const struct ls_set_pair *p, json_t *values,
                               struct ls_error *err)
{
    const char *stored = ls_shared_stored_name(p->name);
    LS_AUTO char *taken = read_variable(n, p->name);
    LS_AUTO char *value = taken != NULL ? read_variable(n, stored) : NULL;

    LS_TRY(ls_check_query(value != NULL, n, err));
    if (ls_shared_is_number(p->value) && ls_shared_is_number(taken) &&
        !ls_shared_is_same(p->name, p->value, taken)) {
        return ls_error_set(err, LS_E_INVAL, "the nearest value of %s that it takes is %s", p->name,
                            taken);
    }
    json_object_set_new(values, stored, ls_ctl_json_text(value));
    return ls_shared_check(stored, value, err);
}

/* SET GLOBAL character_set_server would ignore character_set_collations, and replace a collation
 * that belongs to the character set. An option file does neither. For free(); NULL: see n->error.
 */
static char *collation_for(struct ls_ctl_node *n, const char *charset)
{
    return ls_ctl_value(n,
                        "SELECT IF(CHARSET(v) = @@GLOBAL.character_set_server, "
                        "@@GLOBAL.collation_server, COLLATION(v)) FROM (SELECT CONVERT('' USING "
                        "`%s`) AS v) t",
                        charset);
}

/* SQL takes fewer words for a switch than an option file does. */
static const char *as_switch(const char *value, const char *had)
{
    bool on;

    return (strcmp(had, "ON") == 0 || strcmp(had, "OFF") == 0) && !ls_shared_is_number(value) &&
                   ls_option_parse_bool(value, &on)
               ? (on ? "ON" : "OFF")
               : value;
}

/* Adds what is to be stored to `values`, and what the node had to `before`. */
static enum ls_rc try_pair(struct ls_ctl_node *n, const struct ls_set_pair *given, json_t *values,
                           json_t *before, struct ls_error *err)
{
    LS_AUTO char *stored = ls_ctl_format("%s", ls_shared_stored_name(given->name));
    LS_AUTO char *had = ls_ctl_shared_value(n, stored);
    const bool is_live = ls_shared_kind_of(stored) == LS_SHARED_LIVE;
    const bool is_charset = strcmp(given->name, "character_set_server") == 0;

    if (had == NULL) {
        return ls_error_set(err, LS_E_NOTFOUND, "it has no variable %s", stored);
    }
    LS_AUTO char *value = is_charset ? collation_for(n, given->value)
                                     : ls_ctl_format("%s", ls_shared_is_option(stored)
                                                               ? given->value
                                                               : as_switch(given->value, had));
    LS_TRY(ls_check_query(value != NULL, n, err));
    /* An older series lacks the newer name of a variable. */
    const bool has_name = !is_charset && json_object_get(n->variables, given->name) != NULL;
    const struct ls_set_pair *p = &(struct ls_set_pair){has_name ? given->name : stored, value};
    if (is_live && !set_on(n, p->name, p->value)) {
        if (n->mysql == NULL) { /* the statement may still succeed */
            json_object_set_new(before, stored, ls_ctl_json_text(had));
        }
        return ls_check_query(false, n, err);
    }
    if (is_live) {
        json_object_set_new(before, stored, ls_ctl_json_text(had));
    }
    if (is_live && !ls_shared_is_option(stored)) {
        return try_variable(n, p, values, err);
    }
    json_object_set_new(values, stored, ls_ctl_json_text(p->value));
    return LS_OK;
}

/* A later command must be able to take the setting back. */
static enum ls_rc try_login(const char *address, struct ls_error *err)
{
    LS_AUTO_NODE struct ls_ctl_node *second = ls_ctl_node_new(address);
    json_auto_t *rows = ls_ctl_connect(second) ? ls_ctl_shared_rows(second) : NULL;

    return rows != NULL
               ? LS_OK
               : ls_error_set(err, LS_E_IO, "a new session at %.100s fails with it: %.400s",
                              address, second->error);
}

/* Returns the address at which clients reach a node that we reach by its socket, if this command
 * can log in there. For free(). */
static char *client_address(const struct ls_ctl_cluster *c, const struct ls_ctl_node *n)
{
    LS_AUTO_MEMBERS members = ls_ctl_members_of(n);
    bool is_refused = false;

    /* The server would log one more refused login. */
    LS_EACH_NODE (other, c) {
        is_refused = is_refused || (other->mysql == NULL && ls_ctl_login_refused(other));
    }
    LS_EACH_MEMBER (m, &members) {
        if (m->self && m->address[0] != '\0' && ls_ctl_is_local(n) && !is_refused &&
            try_login(m->address, &(struct ls_error){}) == LS_OK) {
            return ls_ctl_format("%s", m->address);
        }
    }
    return NULL;
}

/* The trial shows this for one node at most. */
static enum ls_rc check_certificates(const struct ls_ctl_cluster *c, const struct ls_set_request *r,
                                     struct ls_error *err)
{
    bool on = false;

    for (const struct ls_set_pair *p = r->pairs; p < r->pairs + r->count; p++) {
        (void)(strcmp(p->name, LS_SHARED_NEEDS_TLS) == 0 && ls_option_parse_bool(p->value, &on));
    }
    LS_EACH_NODE (n, c) {
        if (on && n->mysql != NULL && strcmp(ls_ctl_variable(n, "have_ssl"), "YES") != 0) {
            return ls_error_set(
                err, LS_E_INVAL,
                "%s has no certificate for clients, so " LS_SHARED_NEEDS_TLS
                " would refuse each login by TCP. Give it ssl_cert and ssl_key first",
                n->name);
        }
    }
    return LS_OK;
}

static void end_trial(struct ls_ctl_node *n, json_t *before)
{
    const char *name;
    json_t *value;

    json_object_foreach(before, name, value)
    {
        if (!(n->mysql != NULL || ls_ctl_connect(n)) ||
            !set_on(n, name, json_string_value(value))) {
            ls_ctl_warn("%s may keep the new %s until it restarts. It had %s", n->name, name,
                        json_string_value(value));
        }
    }
}

static enum ls_ctl_exit check_memory(const struct ls_ctl_cluster *c, const struct ls_set_request *r)
{
    LS_EACH_NODE (n, c) {
        json_auto_t *report = ls_ctl_shared_report(n);
        const int64_t bytes = ls_ctl_json_number(report, "memory", 0);
        struct ls_error err;

        for (const struct ls_set_pair *p = r->pairs; p < r->pairs + r->count; p++) {
            if (ls_shared_check_memory(p->name, p->value, (uint64_t)bytes, &err) != LS_OK) {
                return ls_ctl_fail(LS_CTL_REFUSED, "Nothing was changed: on %s, %s", n->name,
                                   err.text);
            }
        }
    }
    return LS_CTL_OK;
}

/* A node that has only just started would take the trial's value for its own. */
static void await_first_round(struct ls_ctl_node *n)
{
    struct ls_wait wait = ls_wait_begin(READY_US, POLL_US);
    bool is_due;

    do {
        json_auto_t *report = ls_ctl_shared_report(n);

        is_due = ls_ctl_json_number(report, "stamp", 0) < 0;
    } while (is_due && ls_wait_for_node(&wait, n));
}

/* ---- the table ---- */

static bool write_rows(struct ls_ctl_node *n, json_t *values)
{
    LS_AUTO_BUF struct ls_ctl_buf sql = {};
    const char *name;
    json_t *value;

    json_object_foreach(values, name, value)
    {
        ls_ctl_buf_sql(&sql, "%s ('%s', '%s', UTC_TIMESTAMP(6), CURRENT_USER())",
                       sql.size == 0 ? "REPLACE INTO mysql." LS_SHARED_TABLE " VALUES" : ",", name,
                       json_string_value(value));
    }
    return commit(n, sql.text) || (n->error_number == ER_NO_SUCH_TABLE &&
                                   commit(n, LS_SHARED_CREATE) && commit(n, sql.text));
}

enum ls_ctl_exit ls_set_store(struct ls_ctl_cluster *c, const struct ls_set_request *r)
{
    json_auto_t *values = json_object(), *before = json_object();
    struct ls_error err;

    LS_TRY(check_memory(c, r));
    if (check_certificates(c, r, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_REFUSED, "Nothing was changed: %s", err.text);
    }
    struct ls_ctl_node *n = choose_node(c);
    if (n == NULL) {
        return LS_CTL_REFUSED;
    }
    await_first_round(n);
    LS_AUTO char *by_tcp = client_address(c, n);
    json_auto_t *rows = ls_ctl_shared_rows(n);
    enum ls_rc rc = ls_check_query(rows != NULL, n, &err);
    for (size_t i = 0; i < r->count && rc == LS_OK; i++) {
        rc = try_pair(n, &r->pairs[i], values, before, &err);
    }
    rc = rc != LS_OK ? rc : try_login(n->address, &err);
    rc = rc != LS_OK || by_tcp == NULL ? rc : try_login(by_tcp, &err);
    if (rc != LS_OK) {
        end_trial(n, before);
        return ls_ctl_fail(LS_CTL_FAILED, "Nothing was changed: the trial on %s has failed: %s",
                           n->name, err.text);
    }
    if (!write_rows(n, values)) {
        const enum ls_ctl_exit code = fail_commit(n);

        end_trial(n, before);
        return code;
    }
    return ls_set_report_change(c, n, values);
}

static bool has_row(const json_t *rows, const char *name)
{
    bool found = false;

    LS_EACH_JSON (row, rows) {
        found = found || ls_ctl_json_is(row, "name", name);
    }
    return found;
}

enum ls_ctl_exit ls_set_reset(struct ls_ctl_cluster *c, const struct ls_ctl_list *names)
{
    struct ls_ctl_node *n = choose_node(c);
    json_auto_t *values = json_object();
    LS_AUTO_BUF struct ls_ctl_buf list = {};

    if (n == NULL) {
        return LS_CTL_REFUSED;
    }
    json_auto_t *rows = ls_ctl_exec(n, "SET wsrep_sync_wait = 1") ? ls_ctl_shared_rows(n) : NULL;
    if (rows == NULL) {
        return ls_ctl_fail(LS_CTL_FAILED, "Nothing was changed: %s: %s", n->name, n->error);
    }
    for (size_t i = 0; i < names->count; i++) {
        const char *given = names->items[i];
        LS_AUTO char *plain = ls_set_name(given, strcspn(given, "="));
        const char *name = has_row(rows, given) ? given : ls_shared_stored_name(plain);

        if (has_row(rows, name)) {
            ls_ctl_buf_sql(&list, "%s'%s'", list.size > 0 ? ", " : "", name);
            json_object_set_new(values, name, json_null());
        } else if (ls_shared_is_allowed(name)) {
            ls_ctl_say(LS_CTL_PLAIN, "The cluster has no setting %s.", name);
        } else {
            return ls_ctl_fail(LS_CTL_USAGE,
                               "Nothing was changed: the cluster has no setting %s. 'lockstepctl "
                               "set --list' shows those that it has",
                               name);
        }
    }
    LS_AUTO char *statement = ls_ctl_format(
        "DELETE FROM mysql." LS_SHARED_TABLE " WHERE name IN (%s)", ls_ctl_buf_text(&list));
    return list.size == 0 || commit(n, statement) ? ls_set_report_change(c, n, values)
                                                  : fail_commit(n);
}
