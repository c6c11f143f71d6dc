/* A server keeps one connection beyond max_connections for an administrator, but clients that are
 * being refused take it for moments. So the login is repeated. The local node has its socket. */
#include "plugin/ctl/cmd/diagnose/gather.h"

#include "plugin/ctl/cluster/wait.h"
#include "plugin/records/activity.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/unix_socket.h"

#include <mysqld_error.h>

constexpr int64_t FULL_US = 3'000'000;
constexpr int64_t RETRY_US = 50'000;
constexpr int64_t SAMPLING_US = 1'000'000;
#define PAUSED_NS "wsrep_flow_control_paused_ns"
#define ANSWER_BYTES_MAX (64 << 20)

#define ROW(name, columns, query) {name, query},
static const struct {
    const char *name, *text;
} queries[] = {LS_ACTIVITY_QUERIES(ROW)};
#define QUERIES (sizeof(queries) / sizeof(queries[0]))

struct gathering {
    json_t **answers;
    bool with_log;
};

json_t *ls_diagnose_read_list(struct ls_ctl_node *n, const char *comment, const char *list)
{
    json_auto_t *rows =
        ls_ctl_rows(n,
                    "%s SELECT VARIABLE_VALUE AS v FROM information_schema.SESSION_STATUS "
                    "WHERE LOCATE(CONCAT('LOCKSTEP_', UPPER('%s'), '_ROW_'), VARIABLE_NAME) = 1",
                    comment, list);
    json_t *parsed = rows != NULL ? json_array() : NULL;

    LS_EACH_JSON (row, rows) {
        json_array_append_new(parsed, json_loads(ls_ctl_json_get(row, "v"), 0, NULL));
    }
    return parsed;
}

const json_t *ls_diagnose_row(const json_t *answer, const char *kind)
{
    LS_EACH_JSON (row, json_object_get(answer, "activity")) {
        if (ls_ctl_json_is(row, "kind", kind)) {
            return row;
        }
    }
    return NULL;
}

/* Compares the node's status from before the samples with its counter after them. */
static bool was_paused(struct ls_ctl_node *n)
{
    json_auto_t *rows = ls_ctl_rows(n, "SHOW GLOBAL STATUS LIKE '" PAUSED_NS "'");

    return ls_ctl_status_is(n, "wsrep_flow_control_active", "true") ||
           ls_ctl_json_number(json_array_get(rows, 0), "Value", 0) >
               ls_ctl_status_number(n, PAUSED_NS, INT64_MAX);
}

/* Stops at the first failure, which n->error has. */
static void ask_by_sql(struct ls_ctl_node *n, size_t index, void *ctx)
{
    const struct gathering *g = ctx;
    json_t *answer = g->answers[index];

    n->timeout_us += n->timeout_us > 0 ? SAMPLING_US : 0;
    bool ok = ls_ctl_exec(n, "SET SESSION wsrep_dirty_reads = ON, sql_select_limit = DEFAULT, "
                             "sql_big_selects = ON") &&
              (!g->with_log ||
               json_object_set_new(answer, "log",
                                   ls_diagnose_read_list(n, LS_LOG_COMMENT, "log")) == 0) &&
              json_object_set_new(answer, "activity",
                                  ls_diagnose_read_list(n, LS_ACTIVITY_COMMENT, "activity")) == 0;
    for (size_t i = 0; ok && i < QUERIES; i++) {
        ok = json_object_set_new(answer, queries[i].name, ls_ctl_rows(n, "%s", queries[i].text)) ==
             0;
    }
    json_object_set_new(answer, "paused", json_boolean(ok && was_paused(n)));
}

static void ask_by_socket(const struct ls_ctl_node *n, json_t *answer)
{
    LS_AUTO char *path = ls_ctl_format("%s" LS_ACTIVITY_SOCKET_SUFFIX, n->address);
    LS_AUTO char *text = NULL;

    if (ls_unix_fetch(path, ANSWER_BYTES_MAX, ls_ctl_common.timeout_us + SAMPLING_US, &text,
                      NULL) == LS_OK) {
        json_auto_t *found = json_loads(text, 0, NULL);

        json_object_update(answer, found);
    }
}

static bool is_complete(const json_t *answer)
{
    for (size_t i = 0; i < QUERIES; i++) {
        if (json_object_get(answer, queries[i].name) == NULL) {
            return false;
        }
    }
    return true;
}

static bool is_full(const struct ls_ctl_node *n)
{
    return n->mysql == NULL && n->error_number == ER_CON_COUNT_ERROR;
}

static void log_in_again(struct ls_ctl_cluster *c)
{
    struct ls_wait wait = ls_wait_begin(FULL_US, RETRY_US);
    bool remains;

    do {
        remains = false;
        LS_EACH_NODE (n, c) {
            remains |= is_full(n) && !n->without_sql && !ls_ctl_connect(n) && is_full(n);
        }
    } while (remains && ls_wait_again(&wait));
}

static json_t *explain(const struct ls_ctl_node *n)
{
    LS_AUTO char *text = ls_ctl_format(
        "%s%s", n->error,
        !is_full(n)          ? ""
        : ls_ctl_is_local(n) ? ". Run this command as root, which needs no connection"
                             : ". Run this command on that machine, where it needs no connection");

    return ls_ctl_json_text(text);
}

json_t *ls_diagnose_gather(struct ls_ctl_cluster *c, bool with_log)
{
    LS_AUTO json_t **answers = ls_alloc(c->count * sizeof(*answers));
    json_t *all = json_array();

    for (size_t i = 0; i < c->count; i++) {
        answers[i] = json_object();
        json_array_append_new(all, answers[i]);
    }
    log_in_again(c);
    ls_ctl_cluster_each(c, ask_by_sql, &(struct gathering){answers, with_log});
    LS_EACH_NODE (n, c) {
        if (!is_complete(answers[n_index]) && ls_ctl_is_local(n)) {
            ask_by_socket(n, answers[n_index]);
        }
        if (!is_complete(answers[n_index])) {
            json_object_set_new(answers[n_index], "error", explain(n));
        }
    }
    return all;
}
