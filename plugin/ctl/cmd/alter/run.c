/* The session of a run, its names, and statements that are repeated; see run.h. */
#include "plugin/ctl/cmd/alter/run.h"

#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cluster/wait.h"
#include "wsrep/base/text.h"

#include <mysqld_error.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define REPEAT_FOR_US 30000000
#define REPEAT_PAUSE_US 50000
#define SETTLE_US 250000
#define NAME_PART 24 /* characters of the table's name in the prefix */

/* Strict, so that a value which does not fit is an error; triggers keep this mode. Every other
 * setting overrides a global one that would limit or change the statements of the copy. READ
 * COMMITTED takes no gap locks, and the switches keep lookups in the shadow table by key. */
static const char session[] =
    "SET SESSION sql_mode='STRICT_ALL_TABLES,ERROR_FOR_DIVISION_BY_ZERO,NO_ENGINE_SUBSTITUTION,"
    "NO_AUTO_VALUE_ON_ZERO', "
    "wsrep_trx_fragment_size=0, wsrep_retry_autocommit=0, max_statement_time=0, "
    "wait_timeout=86400, sql_safe_updates=0, sql_big_selects=1, "
    "sql_select_limit=18446744073709551615, sql_quote_show_create=1, unique_checks=1, "
    "check_constraint_checks=1, max_sort_length=16384, "
    "optimizer_switch='exists_to_in=off,subquery_cache=off,derived_merge=on'";

bool ls_alter_stop(struct ls_alter_run *r, enum ls_alter_end end, const char *fmt, ...)
{
    va_list args;

    if (r->end == LS_ALTER_GOING) {
        r->end = end;
        ls_ctl_buf_free(&r->why);
        va_start(args, fmt);
        ls_ctl_buf_vadd(&r->why, fmt, args);
        va_end(args);
    }
    return false;
}

bool ls_alter_conflicted(const struct ls_ctl_node *n)
{
    return n->error_number == ER_LOCK_DEADLOCK || n->error_number == ER_LOCK_WAIT_TIMEOUT ||
           n->error_number == ER_QUERY_INTERRUPTED || n->error_number == ER_CHECKREAD ||
           n->error_number == ER_TABLE_DEF_CHANGED;
}

bool ls_alter_undecided(const struct ls_ctl_node *n)
{
    return n->error_number == ER_UNKNOWN_COM_ERROR || n->error_number == ER_ERROR_DURING_COMMIT;
}

bool ls_alter_failed(struct ls_alter_run *r, const char *what)
{
    return ls_alter_failed_on(r, r->node, what);
}

bool ls_alter_failed_on(struct ls_alter_run *r, const struct ls_ctl_node *n, const char *what)
{
    bool gone = n->mysql == NULL || n->error_number == ER_CONNECTION_KILLED ||
                n->error_number == ER_SERVER_SHUTDOWN;

    if (ls_ctl_interrupted()) {
        return ls_alter_stop(r, LS_ALTER_STOPPED, "interrupted");
    }
    return ls_alter_stop(r,
                         gone || ls_alter_conflicted(n) || ls_alter_undecided(n)
                             ? LS_ALTER_CUT_OFF
                             : LS_ALTER_IMPOSSIBLE,
                         "cannot %s on %s: %s", what, n->name, n->error);
}

bool ls_alter_sleep(struct ls_alter_run *r, int64_t us)
{
    return (!ls_ctl_interrupted() && (us <= 0 || ls_ctl_sleep(us))) ||
           ls_alter_stop(r, LS_ALTER_STOPPED, "interrupted");
}

int64_t ls_alter_trigger_pause_us(const struct ls_alter_run *r)
{
    return r->node->provider == LS_CTL_LOCKSTEP ? 0 : SETTLE_US;
}

/* rows is NULL for a statement without a result. */
static LS_CTL_PRINTF(4, 0) bool repeat(struct ls_alter_run *r, json_t **rows, const char *what,
                                       const char *fmt, va_list args)
{
    LS_AUTO_BUF struct ls_ctl_buf sql = {};
    struct ls_wait wait = ls_wait_begin(REPEAT_FOR_US, REPEAT_PAUSE_US);

    ls_ctl_buf_vsql(&sql, fmt, args);
    for (bool first = true;; first = false) {
        bool ok = rows != NULL ? (*rows = ls_ctl_rows(r->node, "%s", sql.text)) != NULL
                               : ls_ctl_exec(r->node, "%s", sql.text);
        ls_wait_renew_if(&wait, first);
        if (ok || !(ls_alter_conflicted(r->node) || ls_alter_undecided(r->node)) ||
            !ls_wait_again(&wait)) {
            return ok || ls_alter_failed(r, what);
        }
    }
}

bool ls_alter_exec(struct ls_alter_run *r, const char *what, const char *fmt, ...)
{
    va_list args;

    va_start(args, fmt);
    bool ok = repeat(r, NULL, what, fmt, args);
    va_end(args);
    return ok;
}

json_t *ls_alter_rows(struct ls_alter_run *r, const char *what, const char *fmt, ...)
{
    json_t *rows = NULL;
    va_list args;

    va_start(args, fmt);
    repeat(r, &rows, what, fmt, args);
    va_end(args);
    return rows;
}

bool ls_alter_number(struct ls_alter_run *r, int64_t *out, const char *what, const char *fmt, ...)
{
    json_auto_t *rows = NULL;
    va_list args;

    va_start(args, fmt);
    bool ok = repeat(r, &rows, what, fmt, args);
    va_end(args);
    *out = ls_ctl_json_number(json_array_get(rows, 0), "n", 0);
    return ok;
}

/* From MariaDB 11.4 on, a connection can never replicate if it has set up its binary log's cache
 * under wsrep_on=OFF. A consistent snapshot sets that up, and writes nothing. */
bool ls_alter_stop_replicating(struct ls_alter_run *r)
{
    return ls_ctl_exec(r->node, "START TRANSACTION WITH CONSISTENT SNAPSHOT") &&
           ls_ctl_exec(r->node, "COMMIT AND NO CHAIN NO RELEASE") &&
           ls_ctl_exec(r->node, "SET SESSION wsrep_on=OFF, sql_log_bin=OFF");
}

bool ls_alter_replicate_again(struct ls_alter_run *r, const char *what)
{
    if (!ls_alter_exec(r, what, "SET SESSION wsrep_on=ON, sql_log_bin=ON")) {
        ls_ctl_disconnect(r->node); /* nothing else may run unreplicated */
        return false;
    }
    return true;
}

bool ls_alter_catch_up(struct ls_alter_run *r)
{
    const char *what = "catch up with the cluster";
    int64_t one;

    return ls_alter_exec(r, what, "SET SESSION wsrep_sync_wait=15") &&
           ls_alter_number(r, &one, what, "SELECT COUNT(*) AS n FROM information_schema.ENGINES") &&
           ls_alter_exec(r, what, "SET SESSION wsrep_sync_wait=0");
}

/* The prefix is short and ASCII whatever the table is called: a file name takes up to five bytes
 * for any other character. The hash keeps similar names apart. */
static bool name_objects(struct ls_alter_run *r)
{
    json_auto_t *rows =
        ls_alter_rows(r, "read the server's settings",
                      "SELECT db, name, LEFT(SHA2(name, 256), 8) AS hash FROM (SELECT "
                      "IF(@@lower_case_table_names = 1, LOWER('%s'), '%s') AS db, "
                      "IF(@@lower_case_table_names = 1, LOWER('%s'), '%s') AS name) AS names",
                      r->db, r->db, r->table, r->table);
    const json_t *row = json_array_get(rows, 0);
    char part[NAME_PART + 1] = "";

    if (rows == NULL) {
        return false;
    }
    free(r->db);
    free(r->table);
    r->db = ls_ctl_format("%s", ls_ctl_json_get(row, "db"));
    r->table = ls_ctl_format("%s", ls_ctl_json_get(row, "name"));
    ls_ctl_buf_sql(&r->quoted, "`%s`.`%s`", r->db, r->table);
    for (size_t i = 0, n = 0; r->table[i] != '\0' && n < NAME_PART; i++) {
        if (ls_text_is_word(r->table[i], "_")) {
            part[n++] = r->table[i];
        }
    }
    snprintf(r->prefix, sizeof(r->prefix), "_lockstep_%s_%.8s", part, ls_ctl_json_get(row, "hash"));
    snprintf(r->job, sizeof(r->job), "%s_job", r->prefix);
    return true;
}

void ls_alter_name_copy(struct ls_alter_run *r, uint32_t id)
{
    char stem[sizeof(r->names.stem)];

    snprintf(stem, sizeof(stem), "%s_%06x", r->prefix, id & 0xffffffU);
    memcpy(r->names.stem, stem, sizeof(stem));
    snprintf(r->names.shadow, sizeof(r->names.shadow), "%s_new", stem);
    snprintf(r->names.old, sizeof(r->names.old), "%s_old", stem);
}

bool ls_alter_prepare_session(struct ls_alter_run *r)
{
    struct ls_ctl_node *n = r->node;
    const char *what = "prepare the session";

    r->session = mysql_thread_id(n->mysql);
    snprintf(r->node_uuid, sizeof(r->node_uuid), "%s", ls_ctl_status(n, "wsrep_gcomm_uuid"));
    n->timeout_us = 0; /* DDL and commits wait for as long as the cluster does */
    return ls_alter_exec(r, what, "%s", session) &&
           ls_alter_exec(r, what, "SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED") &&
           (strcmp(ls_ctl_variable(n, "wsrep_osu_method"), "TOI") == 0 ||
            ls_alter_exec(r, what, "SET SESSION wsrep_OSU_method=TOI"));
}

bool ls_alter_use_plain_session(struct ls_alter_run *r)
{
    const char *what = "prepare the session";

    return ls_alter_exec(
               r, what,
               "SET SESSION foreign_key_checks=1, "
               "sql_mode='STRICT_ALL_TABLES,ERROR_FOR_DIVISION_BY_ZERO,NO_ENGINE_SUBSTITUTION'") &&
           ls_alter_exec(r, what, "SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ");
}

bool ls_alter_begin(struct ls_alter_run *r)
{
    struct ls_ctl_node *n = r->node;

    if (n->provider == LS_CTL_NO_PROVIDER) {
        return REFUSE(r, "%s is not a node of a cluster. Use a plain ALTER TABLE", n->name);
    }
    if (!ls_ctl_is_synced(n)) {
        return REFUSE(r, "%s is not a Synced node of a primary component. Connect to one that is",
                      n->name);
    }
    if (ls_ctl_status(n, "wsrep_schema_change")[0] == '{') {
        return REFUSE(r,
                      "%s has an open schema change of Lockstep 0.8.0. End it with the "
                      "lockstepctl of that release",
                      n->name);
    }
    return ls_alter_prepare_session(r) && name_objects(r) && ls_alter_catch_up(r);
}

void ls_alter_run_free(struct ls_alter_run *r)
{
    free(r->db);
    free(r->table);
    ls_ctl_buf_free(&r->quoted);
    ls_ctl_buf_free(&r->why);
    ls_alter_change_free(&r->change);
}
