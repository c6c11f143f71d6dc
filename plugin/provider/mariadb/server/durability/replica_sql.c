/* See replica_sql.h. */
#include "plugin/provider/mariadb/server/durability/replica_sql.h"

#include "plugin/binlog/events.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/records/gtid_list.h"

#include "wsrep/base/alloc.h"
#include "wsrep/os/listen.h"
#include "wsrep/os/thread.h"
#include "wsrep/os/unix_socket.h"

#include <inttypes.h>
#include <stdio.h>

#define GREETING_US 1000000
#define GTID_TEXT_SIZE sizeof(",4294967295-4294967295-18446744073709551615")

static ls_mutex lock = LS_MUTEX_STATIC; /* innermost */
static struct notes {
    struct ls_listed_gtid *at; /* at most one for each domain */
    size_t count;
    uint64_t changes;
} notes;

bool ls_replica_sql_gtid_of(struct ls_piece events, struct ls_server_gtid *out)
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

struct ls_server_gtid ls_replica_sql_position(unsigned domain)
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

void ls_replica_sql_note(struct ls_server_gtid gtid)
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
