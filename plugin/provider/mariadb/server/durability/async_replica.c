/* Uses SQL where that can do the job. SET GLOBAL gtid_slave_pos cannot: it empties the table
 * first, and fails while any connection runs. */
#include "plugin/provider/mariadb/server/durability/async_replica.h"

#include "plugin/provider/mariadb/server/abi/mirror_facts.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/session/description.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"

#include "plugin/binlog/events.h"
#include "plugin/records/gtid_list.h"
#include "plugin/server/constants.h"
#include "plugin/sql/head.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/text.h"
#include "wsrep/os/listen.h"
#include "wsrep/os/thread.h"
#include "wsrep/os/unix_socket.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>

#define TABLE "mysql.gtid_slave_pos"
constexpr size_t QUERY_SIZE = 256;

/* The columns of SHOW ALL SLAVES STATUS that are in the same place in all series. */
enum { NAME = 0, HOST = 3, SQL_RUNNING = 13 };

/* ---- the same with SQL alone ---- */

constexpr int64_t GREETING_US = 1'000'000;
#define GTID_TEXT_SIZE sizeof(",4294967295-4294967295-18446744073709551615")

static ls_mutex lock = LS_MUTEX_STATIC; /* innermost */
static struct notes {
    struct ls_listed_gtid *at; /* at most one for each domain */
    size_t count;
    uint64_t changes;
} notes;

/* Gets the GTID that begins these events. With log_bin, a replica's thread puts its source's there.
 */
static bool replica_sql_gtid_of(struct ls_piece events, struct ls_server_gtid *out)
{
    struct ls_reader r = ls_reader_init(events.data, events.len);
    struct ls_binlog_event e;

    while (ls_events_next(&r, &e) && e.type != LS_EVENT_QUERY && e.type != LS_EVENT_TABLE_MAP) {
        if (e.type == LS_EVENT_GTID && e.size >= LS_EVENT_HEADER + LS_GTID_HEADER_LEN) {
            struct ls_reader body = ls_reader_init(e.bytes + LS_EVENT_HEADER, LS_GTID_HEADER_LEN);

            memcpy(&out->server, e.bytes + LS_EVENT_SERVER_AT, sizeof(uint32_t));
            out->number = ls_get_u64(&body);
            out->domain = ls_get_u32(&body);
            return out->number != 0;
        }
    }
    return false;
}

static void take_text(void *text, const struct ls_own_row *row)
{
    free(*(char **)text);
    *(char **)text = ls_strdup(row->values[0] != NULL ? row->values[0] : "");
}

/* Returns the query's value, for free(); NULL after an error. */
static char *ask(const char *query)
{
    char *text = NULL;

    (void)ls_local_sql_ask(query, LS_HURRIED, take_text, (void *)&text);
    return text;
}

/* Returns the position in that domain, as the server has it in memory; number 0: none. */
static struct ls_server_gtid replica_sql_position(unsigned domain)
{
    char *list = ask("SELECT @@gtid_slave_pos");
    const struct ls_listed_gtid gtid = ls_gtid_list_find(list, domain);

    free(list);
    return (struct ls_server_gtid){.domain = domain, .server = gtid.server, .number = gtid.number};
}

bool ls_replica_sql_find_logged(struct ls_server_gtid *out)
{
    char *positions = ask("SELECT @@gtid_slave_pos"), *logged = ask("SELECT @@gtid_binlog_pos");
    struct ls_listed_gtid last;
    size_t count = 0;

    for (const char *at = positions; ls_gtid_list_next(&at, &last);) {
        const struct ls_listed_gtid next = ls_gtid_list_find(logged, last.domain);

        if (next.server == last.server && next.number == last.number + 1) {
            *out = (struct ls_server_gtid){next.domain, next.server, next.number};
            count++;
        }
    }
    free(logged);
    free(positions);
    return count == 1;
}

/* The server has opened its socket long before. It logs this connection as an aborted one. */
bool ls_replica_sql_server_accepts(void)
{
    char *path = ask("SELECT @@socket"), first;
    size_t count = 0;
    int connection;

    if (path == NULL) {
        return false;
    }
    const bool is_open = ls_unix_connect(path, &connection, NULL) == LS_OK;
    free(path);
    if (!is_open) { /* the replicas' commits wait for the caller, so it must go on */
        ls_thread_sleep(GREETING_US);
        return true;
    }
    const bool has_ended = !ls_unix_receive(connection, &first, 1, GREETING_US, &count);
    ls_listen_close(connection);
    return has_ended || count > 0;
}

/* Notes that the cluster has this transaction of the source. */
static void replica_sql_note(struct ls_server_gtid gtid)
{
    size_t i = 0;

    ls_mutex_lock(&lock);
    while (i < notes.count && notes.at[i].domain != gtid.domain) {
        i++;
    }
    if (i == notes.count) {
        notes.at = ls_resize_array(notes.at, ++notes.count, sizeof(*notes.at));
    }
    notes.at[i] = (struct ls_listed_gtid){gtid.domain, gtid.server, gtid.number};
    notes.changes++;
    ls_mutex_unlock(&lock);
}

bool ls_replica_sql_has_notes(void)
{
    ls_mutex_lock(&lock);
    const bool has_any = notes.count > 0;
    ls_mutex_unlock(&lock);
    return has_any;
}

static char *put_gtid(char *at, struct ls_listed_gtid g)
{
    return at + snprintf(at, GTID_TEXT_SIZE, "%s%" PRIu32 "-%" PRIu32 "-%" PRIu64,
                         at[-1] == '\'' ? "" : ",", g.domain, g.server, g.number);
}

/* Returns the statement, for free(). `lock` is held. */
static char *compose(const char *list, bool lowers)
{
    static const char head[] = "SET GLOBAL gtid_slave_pos = '";
    char *text = ls_alloc(sizeof(head) + strlen(list) + (notes.count + 1) * GTID_TEXT_SIZE);
    char *at = stpcpy(text, head);
    struct ls_listed_gtid gtid;

    for (size_t i = 0; i < notes.count; i++) {
        gtid = ls_gtid_list_find(list, notes.at[i].domain);
        at = put_gtid(at, lowers || gtid.number < notes.at[i].number ? notes.at[i] : gtid);
    }
    while (ls_gtid_list_next(&list, &gtid)) {
        bool is_noted = false;

        for (size_t i = 0; i < notes.count; i++) {
            is_noted |= notes.at[i].domain == gtid.domain;
        }
        at = is_noted ? at : put_gtid(at, gtid);
    }
    *at = '\'';
    return text;
}

static void note_waiter(void *id, const struct ls_own_row *row)
{
    *(unsigned long *)id = row->values[0] != NULL ? strtoul(row->values[0], NULL, 10) : 0;
}

/* The server destroys the condition variable on which such a query waits. */
static void interrupt_waiters(void)
{
    char statement[sizeof("KILL QUERY 18446744073709551615")];
    unsigned long id;

    do {
        id = 0;
        (void)ls_local_sql_ask("SELECT ID FROM information_schema.PROCESSLIST "
                               "WHERE STATE LIKE 'Waiting in MASTER_GTID_WAIT%' LIMIT 1",
                               LS_HURRIED, note_waiter, &id);
        snprintf(statement, sizeof(statement), "KILL QUERY %lu", id);
    } while (id != 0 && ls_local_sql_ask(statement, LS_HURRIED, NULL, NULL) == 0);
}

unsigned ls_replica_sql_correct(bool lowers)
{
    char *list = ask("SELECT @@gtid_slave_pos");

    if (list == NULL) {
        return LS_ER_UNKNOWN_ERROR;
    }
    ls_mutex_lock(&lock);
    char *statement = compose(list, lowers);
    const uint64_t changes = notes.changes;
    ls_mutex_unlock(&lock);

    interrupt_waiters();
    const unsigned error = ls_local_sql_ask(statement, LS_PATIENT, NULL, NULL);

    ls_mutex_lock(&lock);
    if (error == 0 && changes == notes.changes) {
        free(notes.at);
        notes = (struct notes){};
    }
    ls_mutex_unlock(&lock);
    free(statement);
    free(list);
    return error;
}

/* ---- the replica ---- */

/* The server repeats no transaction that has failed in the provider. */
bool ls_async_replica_await_earlier(void)
{
    if (ls_symbols.await_prior_commit == NULL || ls_server_has_binlog() ||
        !ls_statement_session_follows_primary() ||
        !ls_symbols.await_prior_commit(ls_server_connection())) {
        return true;
    }
    ls_warn("A parallel worker of the asynchronous replica is rolled back for an earlier "
            "transaction, and replication stops. Nothing is lost. If the two had a conflict, turn "
            "log_bin on, or run: STOP ALL SLAVES; SET GLOBAL slave_parallel_threads = 0; START ALL "
            "SLAVES");
    return false;
}

/* A transaction of the source goes on after a CREATE TABLE only with the rows of its SELECT. If
 * there are none, the server has replicated the statement already, and the thread has priority. */
static bool has_created_for_rows(void *connection)
{
    const struct ls_symbols *s = &ls_symbols;

    return ls_patches_have(LS_FOR_SAFETY) && s->test_options != NULL && s->replicates(connection) &&
           s->test_options(connection, LS_OPTION_GTID_BEGIN) != 0 &&
           s->has_priority(connection, 0) == 0;
}

bool ls_async_replica_refuses_definition(void)
{
    if (!ls_statement_session_is_worker() || !has_created_for_rows(ls_server_connection())) {
        return false;
    }
    const struct ls_server_text *text = ls_session_text();
    return text != NULL && !ls_statement_of(text->str, text->length).temporary &&
           ls_server_fail_statement("A parallel worker could apply the rows of this CREATE TABLE "
                                    "... SELECT twice. Nothing is lost. Run: STOP ALL SLAVES; SET "
                                    "GLOBAL slave_parallel_threads = 0; START ALL SLAVES");
}

bool ls_async_replica_add_definition(void)
{
    void *connection = ls_server_connection();

    if (ls_symbols.log_query == NULL || ls_server_has_binlog() ||
        !ls_statement_session_follows_primary() || !has_created_for_rows(connection)) {
        return true;
    }
    const struct ls_server_text *text = ls_session_text();
    return text == NULL || ls_statement_of(text->str, text->length).temporary ||
           ls_symbols.log_query(connection, LS_STMT_QUERY_TYPE, text->str, text->length, true,
                                false, false, 0) <= 0;
}

static bool has_symbols(void)
{
    const struct ls_symbols *s = &ls_symbols;

    return s->skips_replica_start != NULL && s->replica_state != NULL &&
           s->read_replica_state != NULL && s->add_replica_gtids != NULL &&
           s->replica_gtid != NULL && s->started != NULL && s->find_variable != NULL &&
           s->variable_value != NULL && s->test_options != NULL && ls_own_session_known();
}

bool ls_async_replica_is_by_sql(void)
{
    return ls_mirror_facts.is_open && !has_symbols() && ls_own_session_known() &&
           ls_symbols.test_options != NULL;
}

bool ls_async_replica_known(void)
{
    return has_symbols() || ls_async_replica_is_by_sql();
}

bool ls_async_replica_server_has_started(void)
{
    return *ls_symbols.started != 0;
}

bool ls_async_replica_hold(void)
{
    if (ls_async_replica_server_has_started() || *ls_symbols.skips_replica_start != 0) {
        return false;
    }
    *ls_symbols.skips_replica_start = 1;
    return true;
}

void ls_async_replica_unhold(void)
{
    *ls_symbols.skips_replica_start = 0;
}

static bool read_variable(const char *name, void *out, size_t size)
{
    static const struct ls_server_text no_base = {"", 0};
    const void *variable = ls_symbols.find_variable(name, strlen(name));

    if (variable != NULL) {
        memcpy(out,
               ls_symbols.variable_value(variable, ls_server_connection(), LS_SHOW_OPT_SESSION,
                                         &no_base),
               size);
    }
    return variable != NULL;
}

bool ls_async_replica_ending_gtid(struct ls_piece events, struct ls_server_gtid *out)
{
    unsigned long server = 0;

    if (ls_async_replica_is_by_sql()) {
        return replica_sql_gtid_of(events, out) && ls_description_is_of_replica() &&
               ls_symbols.test_options(ls_server_connection(), LS_OPTION_GTID_BEGIN) == 0;
    }
    if (!ls_statement_session_follows_primary() ||
        ls_symbols.test_options(ls_server_connection(), LS_OPTION_GTID_BEGIN) != 0 ||
        !read_variable("gtid_domain_id", &out->domain, sizeof(out->domain)) ||
        !read_variable("server_id", &server, sizeof(server)) ||
        !read_variable("gtid_seq_no", &out->number, sizeof(out->number))) {
        return false;
    }
    out->server = (unsigned)server;
    return out->number != 0;
}

struct ls_server_gtid ls_async_replica_position(unsigned domain)
{
    struct ls_server_gtid gtid;

    if (ls_async_replica_is_by_sql()) {
        return replica_sql_position(domain);
    }
    return ls_symbols.replica_gtid(*ls_symbols.replica_state, domain, &gtid)
               ? gtid
               : (struct ls_server_gtid){.domain = domain};
}

struct job {
    bool (*run)(struct ls_own_session *s, const struct job *job);
    struct ls_server_gtid gtid;
    enum ls_position_write how;
    const char *name;
    unsigned *error;
    bool is_done;
};

/* The wait is limited because a global read lock waits for the applier that has asked. */
static void *run_job(void *arg)
{
    static const char limits[] = "SET lock_wait_timeout = 5, innodb_lock_wait_timeout = 5";
    struct job *job = arg;
    struct ls_own_session s;

    job->is_done = ls_own_session_open(&s) && ls_own_session_query(&s, limits, NULL, NULL) == 0 &&
                   job->run(&s, job);
    ls_own_session_close(&s);
    return NULL;
}

static bool run_in_own_session(struct job job)
{
    ls_thread thread;

    if (ls_thread_start(&thread, "ls-source-sql", run_job, &job)) {
        ls_thread_join(thread);
    }
    return job.is_done;
}

static bool load(struct ls_own_session *s, const struct job *job)
{
    return ls_symbols.read_replica_state(s->own.connection) == 0;
}

void ls_async_replica_load_position(void)
{
    if (!ls_async_replica_is_by_sql()) {
        (void)run_in_own_session((struct job){.run = load});
    }
}

static bool add_gtid(void *connection, struct ls_server_gtid gtid)
{
    char text[QUERY_SIZE];
    const int len =
        snprintf(text, sizeof(text), "%u-%u-%llu", gtid.domain, gtid.server, gtid.number);

    return ls_symbols.add_replica_gtids(*ls_symbols.replica_state, connection, text, (size_t)len,
                                        false, false) == 0;
}

static bool advance(struct ls_own_session *s, const struct job *job)
{
    return load(s, job) && add_gtid(s->own.connection, job->gtid);
}

static void note_number(void *number, const struct ls_own_row *row)
{
    *(unsigned long long *)number = row->values[0] != NULL ? strtoull(row->values[0], NULL, 10) : 0;
}

/* The row with the highest sub_id counts. Parallel workers have got theirs for later transactions
 * already, so this takes none from the server. A plain read waits for none of their rows. */
static bool write_row(struct ls_own_session *s, const struct job *job)
{
    char query[QUERY_SIZE];
    unsigned long long newest = 0;

    snprintf(query, sizeof(query), "SELECT MAX(sub_id) FROM " TABLE " WHERE domain_id = %u",
             job->gtid.domain);
    if (ls_own_session_query(s, query, note_number, &newest) != 0) {
        return false;
    }
    snprintf(query, sizeof(query),
             "INSERT INTO " TABLE " VALUES (%u, %llu, %u, %llu) ON DUPLICATE KEY UPDATE"
             " server_id = VALUES(server_id), seq_no = VALUES(seq_no)",
             job->gtid.domain, newest + (job->how == LS_POSITION_ADD_ROW), job->gtid.server,
             job->gtid.number);
    return ls_own_session_query(s, query, NULL, NULL) == 0;
}

/* An own session has its privileges only in a query, so read_only would stop it. It does not stop
 * the calling applier. */
bool ls_async_replica_write_position(struct ls_server_gtid gtid, enum ls_position_write how)
{
    if (how == LS_POSITION_ADVANCE && ls_async_replica_is_by_sql()) {
        replica_sql_note(gtid);
        how = LS_POSITION_AHEAD;
    }
    if (how == LS_POSITION_ADVANCE && ls_server_is_read_only() && ls_server_connection() != NULL) {
        return run_in_own_session((struct job){.run = load}) &&
               add_gtid(ls_server_connection(), gtid);
    }
    return run_in_own_session((struct job){
        .run = how == LS_POSITION_ADVANCE ? advance : write_row, .gtid = gtid, .how = how});
}

struct list {
    struct ls_source_connection *at;
    size_t count;
};

static bool column_is(const struct ls_own_row *row, size_t i, const char *text)
{
    return i < row->count && strcmp(row->values[i] != NULL ? row->values[i] : "", text) == 0;
}

/* The place of Using_Gtid depends on the release, and the service does not name columns. */
static void note_connection(void *ctx, const struct ls_own_row *row)
{
    struct list *l = ctx;

    if (row->count <= SQL_RUNNING || column_is(row, HOST, "")) {
        return;
    }
    struct ls_source_connection c = {.applies = column_is(row, SQL_RUNNING, "Yes")};
    ls_text_copy(c.name, sizeof(c.name), row->values[NAME] != NULL ? row->values[NAME] : "");
    for (size_t i = SQL_RUNNING; i < row->count; i++) {
        c.uses_gtid |= column_is(row, i, "Slave_Pos") || column_is(row, i, "Current_Pos");
    }
    l->at = ls_resize(l->at, (l->count + 1) * sizeof(*l->at));
    l->at[l->count++] = c;
}

unsigned ls_async_replica_list(struct ls_source_connection **out, size_t *count)
{
    struct list l = {};
    const unsigned error =
        ls_local_sql_ask("SHOW ALL SLAVES STATUS", LS_HURRIED, note_connection, &l);

    *out = l.at;
    *count = l.count;
    return error;
}

static bool start(struct ls_own_session *s, const struct job *job)
{
    char query[QUERY_SIZE + 2 * LS_SOURCE_NAME_SIZE];
    char *end = stpcpy(query, "SET default_master_connection = _utf8mb4 X'");

    for (const char *c = job->name; *c != '\0'; c++) {
        end += snprintf(end, sizeof("ff"), "%02x", (unsigned char)*c);
    }
    (void)stpcpy(end, "'");
    (void)prctl(PR_SET_NAME, program_invocation_short_name); /* the new threads inherit it */
    *job->error = ls_own_session_query(s, query, NULL, NULL);
    if (*job->error == 0) {
        *job->error = ls_own_session_query(s, "START SLAVE", NULL, NULL);
    }
    return true;
}

unsigned ls_async_replica_start(const struct ls_source_connection *c)
{
    unsigned error = LS_ER_UNKNOWN_ERROR;

    (void)run_in_own_session((struct job){.run = start, .name = c->name, .error = &error});
    return error;
}

struct walk {
    void (*fn)(void *ctx, struct ls_server_gtid gtid);
    void *ctx;
};

static void note_domain(void *ctx, const struct ls_own_row *row)
{
    const struct walk *w = ctx;
    unsigned long long domain = 0;

    note_number(&domain, row);
    w->fn(w->ctx, ls_async_replica_position((unsigned)domain));
}

unsigned ls_async_replica_each_position(void (*fn)(void *ctx, struct ls_server_gtid gtid),
                                        void *ctx)
{
    return ls_local_sql_ask("SELECT DISTINCT domain_id FROM " TABLE, LS_HURRIED, note_domain,
                            &(struct walk){fn, ctx});
}

unsigned ls_async_replica_position_is_atomic(bool *out)
{
    unsigned long long is_innodb = 0;
    const unsigned error = ls_local_sql_ask(
        "SELECT MIN(ENGINE <=> 'InnoDB') FROM information_schema.TABLES"
        " WHERE TABLE_SCHEMA = 'mysql' AND TABLE_NAME LIKE 'gtid|_slave|_pos%' ESCAPE '|'",
        LS_HURRIED, note_number, &is_innodb);

    *out = is_innodb != 0;
    return error;
}
