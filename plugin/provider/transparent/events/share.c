/* See share.h. */
#include "plugin/provider/transparent/events/share.h"

#include "plugin/provider/client/locked.h"
#include "plugin/provider/ddl/origin/statement.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/provider/mariadb/server/sql/query_event.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/state.h"
#include "plugin/provider/transparent/event_statements.h"

#include "plugin/records/facts.h"
#include "plugin/records/note.h"
#include "plugin/sql/rewrite.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- the table's SQL ---- */

/* Appliers execute the changes in whatever sql_mode they have, so those use no empty string. Names
 * are written in hexadecimal. */

#define TABLE "mysql." LS_EVENT_TABLE
#define LITERAL(name) ls_sql_literal((name), (char[LS_SQL_LITERAL_SIZE]){})
#define NAMES(n) LITERAL((n)->db), LITERAL((n)->table)
#define KEY "cluster = '%s' AND db = %s AND name = %s"

#define EPOCH "TIMESTAMP'1970-01-01 00:00:00'"
#define SECONDS(time) "TIMESTAMPDIFF(SECOND, " EPOCH ", " time ")"
#define LOCAL(time) "CONVERT_TZ(" time ", '+00:00', time_zone)"
#define MONTH_OF(time) "EXTRACT(YEAR_MONTH FROM " LOCAL(time) ")"
/* The server counts intervals from STARTS in the event's time zone. */
#define OCCURRENCE(n)                                                                              \
    "CONVERT_TZ(" LOCAL("starts") " + INTERVAL (" n ") * months MONTH + INTERVAL (" n              \
                                  ") * seconds SECOND, time_zone, '+00:00')"

/* clang-format off */
/* The server stores a week as 7 days, and a quarter as 3 months. */
#define WITH_INTERVAL                                                                              \
    "SELECT db, name, status, originator, modified, last_executed, execute_at, starts, ends,"      \
    " time_zone, LEAST(COALESCE(ends, '9999-01-01'), " EPOCH " + INTERVAL %" PRId64 " SECOND) t,"  \
    " interval_value * CASE WHEN interval_field = 'YEAR' THEN 12"                                  \
    " WHEN interval_field IN ('QUARTER', 'MONTH', 'YEAR_MONTH') THEN 1 ELSE 0 END months,"         \
    " interval_value * CASE WHEN interval_field IN ('WEEK', 'DAY') THEN 86400"                     \
    " WHEN interval_field LIKE '%%HOUR' THEN 3600 WHEN interval_field LIKE '%%MINUTE' THEN 60"     \
    " WHEN interval_field LIKE '%%SECOND' THEN 1 ELSE 0 END seconds FROM mysql.event %s"
#define WITH_GUESS                                                                                 \
    "SELECT *, IF(months > 0, PERIOD_DIFF(" MONTH_OF("t") ", " MONTH_OF("starts") ") DIV months,"  \
    " TIMESTAMPDIFF(SECOND, " LOCAL("starts") ", " LOCAL("t") ") DIV seconds) guess"               \
    " FROM (" WITH_INTERVAL ") i"
#define WITH_NUMBER "SELECT *, guess - (" OCCURRENCE("guess") " > t) n FROM (" WITH_GUESS ") g"
#define SELECT_FACTS                                                                               \
    "SELECT e.db, e.name, c.status + 0, c.changed_seqno, COALESCE(c.claimed,"                      \
    " (SELECT MAX(claimed) FROM %s o WHERE o.db = e.db AND o.name = e.name)),"                     \
    " c.token, e.status + 0, originator = 0, execute_at IS NOT NULL,"                              \
    " " SECONDS("COALESCE(execute_at, ends)") " < UNIX_TIMESTAMP(modified),"                       \
    " UNIX_TIMESTAMP(modified), " SECONDS("last_executed") ","                                     \
    " " SECONDS("IF(execute_at <= t, execute_at,"                                                  \
                " IF(starts <= t, GREATEST(starts, " OCCURRENCE("n") "), NULL))") ","              \
    " execute_at <= t OR (starts <= t AND " OCCURRENCE("n + 1") " > ends)"                         \
    " FROM (" WITH_NUMBER ") e LEFT JOIN %s c"                                                     \
    " ON c.cluster = '%s' AND c.db = e.db AND c.name = e.name"
/* clang-format on */
#define NO_TABLE                                                                                   \
    "(SELECT NULL cluster, NULL db, NULL name, 0 status, 0 changed_seqno, 0 claimed, 0 token)"

enum {
    DB,
    NAME,
    SHARED,
    CHANGED_SEQNO,
    CLAIMED,
    TOKEN,
    STATUS,
    IS_ALIGNED,
    IS_ONE_TIME,
    WAS_OVER,
    MODIFIED,
    LAST_EXECUTED,
    DUE,
    IS_LAST
};

__attribute__((format(printf, 1, 2))) static char *format(const char *fmt, ...)
{
    char *text = NULL;
    va_list args;

    va_start(args, fmt);
    const int len = vasprintf(&text, fmt, args);
    va_end(args);
    LS_ASSERT(len >= 0);
    return text;
}

bool ls_event_table_may_exist(void)
{
    return !ls_frm_is_missing("mysql", LS_EVENT_TABLE);
}

/* Returns the statement that creates the table unless it exists. */
static char *event_table_create(void)
{
    return format("CREATE TABLE IF NOT EXISTS " TABLE " (cluster CHAR(36) NOT NULL,"
                  " db CHAR(64) COLLATE utf8mb3_bin NOT NULL, name CHAR(64) NOT NULL,"
                  " status ENUM('ENABLED', 'DISABLED', 'SLAVESIDE_DISABLED') NOT NULL,"
                  " changed_seqno BIGINT NOT NULL, claimed BIGINT NOT NULL,"
                  " claimed_seqno BIGINT NOT NULL, token BIGINT UNSIGNED NOT NULL,"
                  " PRIMARY KEY (db, name, cluster)) ENGINE=InnoDB STATS_PERSISTENT=0"
                  " CHARSET=utf8mb3 COLLATE=utf8mb3_general_ci");
}

char *ls_event_table_select(const struct ls_uuid *cluster, const struct ls_table_name *name,
                            int64_t now)
{
    char *where = name != NULL ? format("WHERE db = %s AND name = %s", NAMES(name)) : NULL;
    const char *table = ls_event_table_may_exist() ? TABLE : NO_TABLE;
    char *text =
        format(SELECT_FACTS, table, now, where != NULL ? where : "", table, LS_UUID_STR(cluster));

    free(where);
    return text;
}

char *ls_event_table_select_orphans(const struct ls_uuid *cluster)
{
    return format("SELECT c.db, c.name, c.status + 0, changed_seqno, claimed, token FROM " TABLE
                  " c LEFT JOIN mysql.event e ON e.db = c.db AND e.name = c.name"
                  " WHERE cluster = '%s' AND e.name IS NULL",
                  LS_UUID_STR(cluster));
}

static const char *text_at(const struct ls_own_row *row, size_t i)
{
    return i < row->count && row->values[i] != NULL ? row->values[i] : "";
}

static int64_t number_at(const struct ls_own_row *row, size_t i)
{
    return strtoll(text_at(row, i), NULL, 10);
}

static enum ls_event_status status_at(const struct ls_own_row *row, size_t i)
{
    const int64_t number = number_at(row, i);

    return number >= 0 && number <= LS_EVENT_SLAVESIDE_DISABLED ? (enum ls_event_status)number
                                                                : LS_EVENT_DISABLED;
}

struct ls_event_facts ls_event_table_read(const struct ls_own_row *row)
{
    struct ls_event_facts e = {.local = status_at(row, STATUS),
                               .is_aligned = number_at(row, IS_ALIGNED) != 0,
                               .is_one_time = number_at(row, IS_ONE_TIME) != 0,
                               .was_over_when_changed = number_at(row, WAS_OVER) != 0,
                               .modified = number_at(row, MODIFIED),
                               .last_executed = number_at(row, LAST_EXECUTED),
                               .due = number_at(row, DUE),
                               .is_last = number_at(row, IS_LAST) != 0,
                               .shared = status_at(row, SHARED),
                               .changed_seqno = number_at(row, CHANGED_SEQNO),
                               .claimed = number_at(row, CLAIMED),
                               .token = strtoull(text_at(row, TOKEN), NULL, 10)};

    ls_text_copy(e.name.db, sizeof(e.name.db), text_at(row, DB));
    ls_text_copy(e.name.table, sizeof(e.name.table), text_at(row, NAME));
    return e;
}

/* Returns the statement that inserts or updates an event's row. It is safe to repeat.
 *
 * No assignment reads a column that an earlier one has changed. */
static char *event_table_put(const struct ls_uuid *cluster, const struct ls_event_entry *entry)
{
    return format("INSERT INTO " TABLE " VALUES ('%s', %s, %s, %d, %" PRId64 ", %" PRId64 ", 0, 0)"
                  " ON DUPLICATE KEY UPDATE"
                  " claimed = IF(GREATEST(claimed_seqno, changed_seqno) < %" PRId64 ","
                  " VALUES(claimed), GREATEST(claimed, VALUES(claimed))),"
                  " status = IF(changed_seqno < VALUES(changed_seqno), VALUES(status), status),"
                  " changed_seqno = GREATEST(changed_seqno, VALUES(changed_seqno))",
                  LS_UUID_STR(cluster), NAMES(&entry->name), (int)entry->status, entry->seqno,
                  entry->claimed, entry->is_new ? entry->seqno : 0);
}

/* Returns the statement that deletes an event's row, unless that was changed or claimed after this
 * seqno. It is safe to repeat. */
static char *event_table_delete(const struct ls_uuid *cluster, const struct ls_table_name *name,
                                int64_t seqno)
{
    return format("DELETE FROM " TABLE " WHERE " KEY
                  " AND GREATEST(claimed_seqno, changed_seqno) <= %" PRId64,
                  LS_UUID_STR(cluster), NAMES(name), seqno);
}

char *ls_event_table_claim(const struct ls_uuid *cluster, const struct ls_event_facts *e,
                           int64_t seqno, uint64_t token)
{
    return format("UPDATE " TABLE " SET claimed = %" PRId64 ", claimed_seqno = %" PRId64
                  ", token = %" PRIu64 ", status = %d WHERE " KEY
                  " AND status = %d AND claimed < %" PRId64,
                  e->due, seqno, token, e->is_last ? LS_EVENT_DISABLED : LS_EVENT_ENABLED,
                  LS_UUID_STR(cluster), NAMES(&e->name), LS_EVENT_ENABLED, e->due);
}

/* Only a compound statement ends a replicated transaction in a worker's session. */
char *ls_event_table_transaction(const char *statement)
{
    return format(
        "BEGIN NOT ATOMIC START TRANSACTION READ WRITE; %s; COMMIT AND NO CHAIN NO RELEASE; END",
        statement);
}

/* ---- reading and changing the table ---- */

struct ls_uuid ls_events_cluster(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    const struct ls_uuid cluster = p->cluster.group;
    ls_mutex_unlock(&p->lock);
    return cluster;
}

bool ls_events_is_writer(struct ls_provider *p)
{
    struct ls_engine *e = ls_state_accepts_commits(p) ? ls_node_use_engine(p) : NULL;
    struct ls_engine_stats stats;

    if (e == NULL) {
        return false;
    }
    ls_engine_get_stats(e, &stats);
    ls_node_drop_engine(p);
    ls_mutex_lock(&p->lock);
    const bool is_writer = stats.primary && ls_uuid_equal(&p->cluster.self, &stats.writer.id);
    ls_mutex_unlock(&p->lock);
    return is_writer;
}

bool ls_events_await(struct ls_provider *p, int64_t seqno)
{
    enum ls_rc rc;

    ls_server_wait_begin();
    do {
        rc =
            ls_monitor_wait(&p->apply_order, seqno, ls_clock_us() + LS_LOCKED_CHECK_US, NULL, NULL);
    } while (rc == LS_E_TIMEOUT && ls_state_accepts_commits(p) && !ls_server_is_shutting_down());
    ls_server_wait_end();
    return rc == LS_OK;
}

static void note_facts(void *facts, const struct ls_own_row *row)
{
    *(struct ls_event_facts *)facts = ls_event_table_read(row);
}

unsigned ls_events_read(struct ls_provider *p, const struct ls_table_name *name, int64_t now,
                        struct ls_event_facts *out)
{
    const struct ls_uuid cluster = ls_events_cluster(p);
    char *query = ls_event_table_select(&cluster, name, now);

    *out = (struct ls_event_facts){};
    const unsigned error = ls_local_sql_ask(query, LS_PATIENT, note_facts, out);
    free(query);
    return error;
}

/* Orders the statement as a TOI statement, frees it, and waits until this node has applied it.
 * Returns its seqno, or LS_SEQNO_UNDEFINED. */
static int64_t order(struct ls_provider *p, char *statement)
{
    const wsrep_buf_t parts[] = {{"mysql", strlen("mysql")},
                                 {LS_EVENT_TABLE, strlen(LS_EVENT_TABLE)}};
    const wsrep_key_t key = {parts, 2};
    size_t event_size = 0, note_size = 0;
    void *event = ls_query_event_create(statement, &event_size);
    void *note = ls_note_make(&key, 1, LS_REPEAT_ALWAYS, &note_size);
    const int64_t seqno = ls_toi_order_for_appliers(p, &key, &(wsrep_buf_t){event, event_size},
                                                    &(wsrep_buf_t){note, note_size}, false);

    free(note);
    free(event);
    free(statement);
    if (seqno != LS_SEQNO_UNDEFINED) {
        (void)ls_events_await(p, seqno);
    }
    return seqno;
}

bool ls_events_share(struct ls_provider *p, const struct ls_event_entry *entry)
{
    const struct ls_uuid cluster = ls_events_cluster(p);

    return (ls_event_table_may_exist() || order(p, event_table_create()) != LS_SEQNO_UNDEFINED) &&
           order(p, event_table_put(&cluster, entry)) != LS_SEQNO_UNDEFINED;
}

bool ls_events_forget(struct ls_provider *p, const struct ls_table_name *name, int64_t seqno)
{
    const struct ls_uuid cluster = ls_events_cluster(p);

    return order(p, event_table_delete(&cluster, name, seqno)) != LS_SEQNO_UNDEFINED;
}
