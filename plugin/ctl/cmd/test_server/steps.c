/* Runs every statement on a thread of its own, so that the nodes are watched while it waits. */
#include "plugin/ctl/cmd/test_server/steps.h"

#include "wsrep/base/alloc.h"
#include "wsrep/os/thread.h"

#include <mysqld_error.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

constexpr int64_t SPIN_US = 200;
#define SPINS 100

struct ls_lab_session {
    struct ls_lab *lab;
    int node;
    struct ls_ctl_node *sql;
    struct ls_lab_session *next;

    bool started; /* the thread owns sql and the next two */
    char *statement;
    json_t *rows;
    ls_thread thread;
    atomic_bool repeats, done;
};

static void *work(void *arg)
{
    struct ls_lab_session *s = arg;
    bool again = atomic_load(&s->repeats);

    if (s->statement == NULL) {
        (void)ls_ctl_connect(s->sql);
    }
    while (s->statement != NULL) {
        json_decref(s->rows);
        s->rows = ls_ctl_rows(s->sql, "%s", s->statement);
        if (again && s->sql->error_number == ER_LOCK_DEADLOCK) {
            s->sql->error_number = 0;
        }
        if (s->sql->error_number != 0 || !atomic_load(&s->repeats)) {
            break;
        }
    }
    atomic_store(&s->done, true);
    return NULL;
}

/* Without a statement it logs in. */
static void start(struct ls_lab_session *s, const char *statement, size_t size)
{
    if (!ls_lab_goes_on(s->lab)) {
        return;
    }
    free(s->statement);
    s->statement = statement != NULL ? ls_ctl_format("%.*s", (int)size, statement) : NULL;
    atomic_store(&s->done, false);
    s->started = ls_thread_start(&s->thread, "ls-lab", work, s);
    if (!s->started) {
        ls_lab_end(s->lab, LS_LAB_UNTESTED, "cannot create a thread: check the process limits");
    }
}

static void finish(struct ls_lab_session *s, unsigned error, enum ls_lab_verdict verdict,
                   const char *why)
{
    const char *statement = s->statement != NULL ? s->statement : "the login";
    LS_AUTO char *hangs =
        ls_ctl_format("%s: on node%d, %.80s does not end", why, s->node, statement);
    struct ls_lab_wait w = {.verdict = verdict, .why = hangs};

    atomic_store(&s->repeats, false);
    for (int i = 0; s->started && i < SPINS && !atomic_load(&s->done); i++) {
        ls_thread_sleep(SPIN_US);
    }
    while (!atomic_load(&s->done) && ls_lab_waits(s->lab, &w)) {
    }
    if (!ls_lab_goes_on(s->lab)) {
        return;
    }
    ls_thread_join(s->thread);
    s->started = false;
    unsigned found = s->sql->error_number;
    if (error == LS_LAB_ANY_ERROR ? found == 0 : found != error) {
        ls_lab_end(s->lab, verdict, "%s: on node%d, %.80s %s%s", why, s->node, statement,
                   found == 0 ? "succeeds" : "gets ", s->sql->error);
    }
}

static const char *value_of(const struct ls_lab_session *s)
{
    if (s->lab->verdict != LS_LAB_HOLDS) {
        return "";
    }
    const char *text =
        json_string_value(json_object_iter_value(json_object_iter(json_array_get(s->rows, 0))));
    return text != NULL ? text : "";
}

const char *ls_lab_do(struct ls_lab_session *s, const char *fmt, ...)
{
    LS_AUTO_BUF struct ls_ctl_buf text = {};
    va_list args;

    va_start(args, fmt);
    ls_ctl_buf_vadd(&text, fmt, args);
    va_end(args);
    for (const char *at = text.text; *at != '\0' && s->lab->verdict == LS_LAB_HOLDS;) {
        size_t size = strcspn(at, "\n");

        start(s, at, size);
        finish(s, 0, LS_LAB_UNTESTED, "cannot prepare the check");
        at += size + (at[size] == '\n');
    }
    return value_of(s);
}

static void expect_success(struct ls_lab_session *s, bool has_succeeded)
{
    if (!has_succeeded) {
        ls_lab_end(s->lab, LS_LAB_UNTESTED, "cannot prepare the check: on node%d, %s", s->node,
                   mysql_error(s->sql->mysql));
    }
}

void ls_lab_reset(struct ls_lab_session *s)
{
    if (s->lab->verdict == LS_LAB_HOLDS) {
        expect_success(s, mysql_reset_connection(s->sql->mysql) == 0);
    }
}

void ls_lab_do_together(struct ls_lab_session *s, const char *statements)
{
    if (s->lab->verdict != LS_LAB_HOLDS) {
        return;
    }
    MYSQL *mysql = s->sql->mysql;
    bool has_succeeded = mysql_set_server_option(mysql, MYSQL_OPTION_MULTI_STATEMENTS_ON) == 0 &&
                         mysql_query(mysql, statements) == 0;

    while (has_succeeded && mysql_more_results(mysql)) {
        has_succeeded = mysql_next_result(mysql) == 0;
    }
    expect_success(s, has_succeeded);
}

void ls_lab_await(struct ls_lab_session *s, const char *query)
{
    LS_AUTO char *why =
        ls_ctl_format("cannot prepare the check: on node%d, %s gives 0", s->node, query);
    struct ls_lab_wait w = {.verdict = LS_LAB_UNTESTED, .why = why};

    while (strcmp(ls_lab_do(s, "%s", query), "0") == 0 && ls_lab_waits(s->lab, &w)) {
    }
}

int ls_lab_rows_with(struct ls_lab_session *s, const char *text)
{
    int count = 0;

    for (size_t i = 0; s->lab->verdict == LS_LAB_HOLDS && i < json_array_size(s->rows); i++) {
        LS_AUTO char *row = json_dumps(json_array_get(s->rows, i), 0);

        count += row != NULL && strstr(row, text) != NULL;
    }
    return count;
}

void ls_lab_begin(struct ls_lab_session *s, const char *statement)
{
    start(s, statement, strlen(statement));
}

void ls_lab_repeat(struct ls_lab_session *s, const char *statement)
{
    atomic_store(&s->repeats, true);
    ls_lab_begin(s, statement);
}

void ls_lab_finish(struct ls_lab_session *s, unsigned error, const char *why)
{
    finish(s, error, LS_LAB_FAILS, why);
}

void ls_lab_expect(struct ls_lab_session *s, const char *statement, unsigned error, const char *why)
{
    ls_lab_begin(s, statement);
    ls_lab_finish(s, error, why);
}

static struct ls_lab_session *open_behind(struct ls_lab *l, int node, enum ls_lab_verdict verdict,
                                          const char *why)
{
    static const char catch_up[] = "SET STATEMENT wsrep_sync_wait = 15 FOR SELECT 1";
    struct ls_lab_session *s = ls_alloc(sizeof(*s));
    const struct ls_ctl_node *control = l->nodes[node].control;

    *s = (struct ls_lab_session){.lab = l, .node = node, .next = l->sessions};
    l->sessions = s;
    s->sql = ls_ctl_node_new(control != NULL ? control->address : "");
    s->sql->timeout_us = 0;
    start(s, NULL, 0);
    finish(s, 0, verdict, why);
    ls_lab_begin(s, catch_up);
    finish(s, 0, verdict, why);
    ls_lab_do(s, "USE d");
    return s;
}

struct ls_lab_session *ls_lab_open(struct ls_lab *l, int node)
{
    return open_behind(l, node, LS_LAB_UNTESTED, "cannot prepare the check");
}

void ls_lab_close_sessions(struct ls_lab *l)
{
    if (l->verdict != LS_LAB_HOLDS) {
        ls_lab_kill_cluster(l);
    }
    while (l->sessions != NULL) {
        LS_AUTO struct ls_lab_session *s = l->sessions;

        l->sessions = s->next;
        atomic_store(&s->repeats, false);
        if (s->started) {
            ls_thread_join(s->thread);
        }
        ls_ctl_node_free(s->sql);
        json_decref(s->rows);
        free(s->statement);
    }
}

void ls_lab_all_have(struct ls_lab *l, const char *query, const char *value, const char *why)
{
    LS_LAB_EACH_NODE(i)
    {
        struct ls_lab_session *s = open_behind(l, i, LS_LAB_FAILS, why);

        ls_lab_expect(s, query, 0, why);
        if (strcmp(value_of(s), value) != 0) {
            ls_lab_end(l, LS_LAB_FAILS, "%s: node%d has '%s' instead of '%s'", why, i, value_of(s),
                       value);
        }
    }
}

struct ls_lab_session *ls_lab_hold_back(struct ls_lab *l, const char *statement)
{
    struct ls_lab_session *writer = ls_lab_open(l, 2);

    ls_lab_do(writer, "CREATE TABLE IF NOT EXISTS gate (id SERIAL)");
    struct ls_lab_session *holder = ls_lab_open(l, 1);
    ls_lab_do(holder, "LOCK TABLES gate READ");
    ls_lab_do(writer, "BEGIN\nINSERT INTO gate VALUES ()\n%s\nCOMMIT", statement);
    ls_lab_await(holder, LS_LAB_LOCK_WAITERS);
    return holder;
}
