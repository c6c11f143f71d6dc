/* The session and the statement of a worker; see worker.h. */
#include "plugin/ctl/cmd/alter/worker.h"

#include "plugin/binlog/write.h"
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cluster/lease.h"
#include "plugin/ctl/cmd/alter/settings.h"
#include "plugin/ctl/cmd/alter/table.h"
#include "plugin/records/change_rule.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/listen.h"

#include <inttypes.h>
#include <mysqld_error.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define LOCK "'" LS_CHANGE_LOCK "'"
#define SILENCE_S 15 /* above RETRY_MOST_US, and three times the default --connect-timeout */
#define YEAR_S 31536000
#define RETRY_US 250000
#define RETRY_MOST_US 10000000
#define GUARD_POLL_US 2000
#define LOG_OVERFLOWS 3
#define COLLATIONS "character_set_collations" /* from MariaDB 11.2 on */

/* While the statement waits for a lock, so does everything else on its table, appliers too: hence
 * the short timeouts. The other settings make the result the same on every node. */
static const char session[] =
    "SET SESSION wsrep_on=OFF, lock_wait_timeout=2, innodb_lock_wait_timeout=2, "
    "max_statement_time=0, sql_quote_show_create=1, "
    "sql_mode='STRICT_ALL_TABLES,ERROR_FOR_DIVISION_BY_ZERO,NO_ENGINE_SUBSTITUTION', "
    "auto_increment_increment=1, auto_increment_offset=1, foreign_key_checks=1, unique_checks=1, "
    "check_constraint_checks=1";
#define SQL_MODE_BITS (1U << 22 | 1U << 26 | 1U << 30) /* of that sql_mode */

struct ls_alter_open ls_alter_open_of(const struct ls_alter_run *r, const struct ls_ctl_node *n)
{
    json_auto_t *o = ls_ctl_status_json(n, "wsrep_schema_change");
    struct ls_alter_open open = {
        .seqno = ls_ctl_json_number(o, "seqno", 0),
        .ours = ls_ctl_json_is(o, "schema", r->db) && ls_ctl_json_is(o, "table", r->table),
        .fenced = ls_ctl_json_is(o, "method", "fenced"),
        .settles = ls_ctl_json_true(o, "settles"),
        .member = ls_ctl_json_true(o, "member"),
        .started = ls_ctl_json_true(o, "started"),
        .last_record = ls_ctl_json_number(o, "last_record", 0),
        .members = ls_ctl_json_number(o, "members", 0),
    };

    snprintf(open.note, sizeof(open.note), "%s", ls_ctl_json_get(o, "note"));
    return open;
}

#define APPLICABILITY "information_schema.COLLATION_CHARACTER_SET_APPLICABILITY"
#define COLLATION_ID(variable)                                                                     \
    "SELECT ID AS n FROM " APPLICABILITY " WHERE FULL_COLLATION_NAME = @@" variable

/* The workers' value of COLLATIONS, as the pairs of a query event. While that variable is empty,
 * IS_DEFAULT marks the primary collation of each character set. */
static bool read_defaults(struct ls_alter_run *r, const char *what, uint16_t pairs[UINT8_MAX][2],
                          uint8_t *count)
{
    json_auto_t *rows =
        ls_alter_rows(r, what,
                      "SET STATEMENT " COLLATIONS " = '' FOR SELECT p.ID AS charset, d.ID AS id "
                      "FROM " APPLICABILITY " d JOIN " APPLICABILITY
                      " p USING (CHARACTER_SET_NAME) WHERE p.IS_DEFAULT = 'Yes' "
                      "AND FIND_IN_SET(CONCAT(d.CHARACTER_SET_NAME, '=', d.FULL_COLLATION_NAME), "
                      "'%s') ORDER BY 1",
                      ls_ctl_variable(r->node, COLLATIONS));

    for (*count = 0; *count < UINT8_MAX && *count < json_array_size(rows); ++*count) {
        pairs[*count][0] = (uint16_t)ls_ctl_json_number(json_array_get(rows, *count), "charset", 0);
        pairs[*count][1] = (uint16_t)ls_ctl_json_number(json_array_get(rows, *count), "id", 0);
    }
    return rows != NULL;
}

bool ls_alter_worker_describe(struct ls_alter_run *r, const char *statement, int64_t timestamp,
                              struct ls_ctl_buf *hex)
{
    const char *what = "read the server's settings";
    bool has_defaults = json_object_get(r->node->variables, COLLATIONS) != NULL;
    uint16_t defaults[UINT8_MAX][2];
    uint8_t default_count = 0;
    int64_t connection, server, server_id;

    if (!ls_alter_number(r, &connection, what, COLLATION_ID("collation_connection")) ||
        !ls_alter_number(r, &server, what, COLLATION_ID("collation_server")) ||
        !ls_alter_number(r, &server_id, what,
                         "SELECT IF(@@wsrep_gtid_mode, SUBSTRING_INDEX(SUBSTRING_INDEX("
                         "WSREP_LAST_SEEN_GTID(), '-', 2), '-', -1), @@server_id) AS n") ||
        (has_defaults && !read_defaults(r, what, defaults, &default_count))) {
        return false;
    }
    const struct ls_query_plan query = {
        .text = statement,
        .time_zone = ls_ctl_variable(r->node, "time_zone"),
        .time_s = (uint32_t)timestamp,
        .server_id = (uint32_t)server_id,
        .sql_mode = SQL_MODE_BITS,
        .connection = (uint16_t)connection,
        .server = (uint16_t)server,
        .defaults = has_defaults ? (const uint16_t (*)[2])defaults : NULL,
        .default_count = default_count,
        .explicit_timestamps =
            strcmp(ls_ctl_variable(r->node, "explicit_defaults_for_timestamp"), "ON") == 0};
    LS_AUTO uint8_t *event = ls_alloc(LS_CHANGE_STATEMENT_SIZE);
    size_t size = ls_event_make_query(&query, event, LS_CHANGE_STATEMENT_SIZE);
    for (size_t i = 0; i < size; i++) {
        ls_ctl_buf_add(hex, "%02x", event[i]);
    }
    return size > 0 || REFUSE(r,
                              "the statement does not fit the %d bytes that the log has for "
                              "it. Make the change in several steps",
                              LS_CHANGE_STATEMENT_SIZE);
}

static bool keep(struct ls_alter_worker *w, bool ok)
{
    if (!ok) {
        ls_ctl_disconnect(w->node);
    }
    return ok;
}

bool ls_alter_worker_connect(struct ls_alter_worker *w)
{
    struct ls_ctl_node *n = w->node;
    LS_AUTO_BUF struct ls_ctl_buf settings = {};
    int64_t silence_s = 3 * (ls_ctl_common.timeout_us / 1000000);

    ls_alter_settings_add_all(w->run, &settings);
    silence_s = silence_s < SILENCE_S ? SILENCE_S : silence_s < YEAR_S ? silence_s : YEAR_S;
    ls_ctl_buf_add(&settings, ", wait_timeout=%" PRId64, silence_s);
    bool ok = ls_ctl_connect(n) && ls_ctl_exec(n, "%s, %s", session, settings.text);
    if (ok && !ls_ctl_status_is(n, "wsrep_gcomm_uuid", w->uuid)) {
        snprintf(n->error, sizeof(n->error), "its address leads to another node");
        ok = false;
    }
    return keep(w, ok);
}

bool ls_alter_worker_lock(struct ls_alter_worker *w, bool evict, bool *got)
{
    struct ls_ctl_node *n = w->node;
    LS_AUTO char *holder = evict ? ls_ctl_value(n, "SELECT IS_USED_LOCK(" LOCK ")") : NULL;

    if (holder != NULL) {
        (void)ls_ctl_exec(n, "KILL %lu", strtoul(holder, NULL, 10));
    }
    LS_AUTO char *answer = ls_ctl_value(n, "SELECT GET_LOCK(" LOCK ", 1)");
    bool ok = answer != NULL;
    *got = ok && strcmp(answer, "1") == 0;
    w->locked = w->locked || *got;
    return keep(w, ok);
}

void ls_alter_worker_release(struct ls_alter_worker *w)
{
    if (w->locked && w->node->mysql != NULL) {
        (void)keep(w, ls_ctl_exec(w->node, "DO RELEASE_ALL_LOCKS()"));
    }
    w->locked = false;
}

void ls_alter_worker_stay(struct ls_alter_worker *w)
{
    (void)keep(w, ls_ctl_lease(w->node));
}

bool ls_alter_worker_refresh(struct ls_alter_worker *w)
{
    if (w->node->mysql == NULL || !keep(w, ls_ctl_refresh(w->node))) {
        return false;
    }
    w->open = ls_alter_open_of(w->run, w->node);
    return true;
}

bool ls_alter_worker_inspect(struct ls_alter_worker *w)
{
    json_t *rows = ls_alter_worker_refresh(w)
                       ? ls_ctl_rows(w->node, "SHOW CREATE TABLE %s", w->run->quoted.text)
                       : NULL;

    if (rows == NULL) {
        w->definition = 0;
        return keep(w, w->node->mysql != NULL && w->node->error_number == ER_NO_SUCH_TABLE);
    }
    LS_AUTO char *text = ls_alter_take_definition(rows);
    w->definition = ls_alter_hash_definition(text);
    return true;
}

/* Until the provider's threads are ready to get the statement its locks. */
static void await_guard(struct ls_ctl_node *n)
{
    for (bool starting = true; starting && ls_ctl_sleep(GUARD_POLL_US);) {
        LS_AUTO char *value = ls_ctl_value(
            n, "SELECT JSON_VALUE(VARIABLE_VALUE, '$.starting') IN ('1', 'true') FROM "
               "information_schema.GLOBAL_STATUS WHERE VARIABLE_NAME = 'wsrep_schema_change'");
        starting = value != NULL && strcmp(value, "1") == 0;
    }
}

static void *work(void *arg)
{
    struct ls_alter_worker *w = arg;
    struct ls_ctl_node *n = w->node;
    int64_t pause_us = RETRY_US;
    int overflows = 0;

    await_guard(n);
    n->timeout_us = 0;
    while (!(w->succeeded = ls_ctl_exec(n, "%s", w->statement))) {
        if (n->mysql == NULL || n->error_number == ER_CONNECTION_KILLED ||
            n->error_number == ER_SERVER_SHUTDOWN) {
            ls_ctl_disconnect(n);
            break;
        }
        if (ls_alter_conflicted(n)) {
            atomic_fetch_add(&w->lock_waits, 1);
        } else if (n->error_number != ER_INNODB_ONLINE_LOG_TOO_BIG ||
                   ++overflows == LOG_OVERFLOWS) {
            w->error = ls_ctl_format("%s", n->error);
            break;
        }
        if (!ls_ctl_sleep(pause_us)) {
            break;
        }
        pause_us = 2 * pause_us < RETRY_MOST_US ? 2 * pause_us : RETRY_MOST_US;
    }
    n->timeout_us = ls_ctl_common.timeout_us;
    atomic_store(&w->running, false);
    return NULL;
}

void ls_alter_worker_start(struct ls_alter_worker *w, const char *statement, int64_t timestamp,
                           const char *near)
{
    LS_AUTO char *request = ls_ctl_format("start,%" PRId64 ",%s", w->open.seqno, near);
    /* The end of a change that settles writes the statement to the binary log. */
    bool ok = ls_ctl_exec(w->node, "SET SESSION timestamp = %" PRId64 "%s", timestamp,
                          w->open.settles ? ", sql_log_bin = OFF" : "") &&
              ls_ctl_set_provider_option(w->node, "ddl.change", request);

    w->statement = statement;
    atomic_store(&w->running, keep(w, ok));
    w->socket = ok ? ls_listen_duplicate((int)mysql_get_socket(w->node->mysql)) : -1;
    w->threaded = ok && ls_thread_start(&w->thread, "ls-alter", work, w);
    if (ok && !w->threaded) {
        ls_listen_close(w->socket);
        work(w);
    }
}

void ls_alter_worker_abandon(struct ls_alter_worker *w)
{
    if (w->threaded && w->socket >= 0) {
        ls_listen_break(w->socket);
    }
}

void ls_alter_worker_join(struct ls_alter_worker *w)
{
    if (w->threaded) {
        ls_thread_join(w->thread);
        ls_listen_close(w->socket);
    }
    w->threaded = false;
}

void ls_alter_worker_free(struct ls_alter_worker *w)
{
    ls_ctl_node_free(w->node);
    free(w->error);
}
