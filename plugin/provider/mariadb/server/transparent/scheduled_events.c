/* Only ALTER EVENT takes an event out of the scheduler's queue. It also overwrites the columns that
 * say how the body is to be read, so an UPDATE puts those back. The server writes both statements,
 * and so does the quoting. */
#include "plugin/provider/mariadb/server/transparent/scheduled_events.h"

#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/server/constants.h"
#include "plugin/sql/rewrite.h"

#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define NAMES "SET NAMES utf8mb3 COLLATE utf8mb3_general_ci"

#define QUOTED(name) "'`', REPLACE(" name ", '`', '``'), '`'"
#define AS_IT_IS(column) "', " column " = ', QUOTE(" column ")"
#define HOST "SUBSTRING_INDEX(definer, '@', -1)"
#define USER "LEFT(definer, CHAR_LENGTH(definer) - CHAR_LENGTH(" HOST ") - 1)"

/* clang-format off */
/* A definer without a host is a role. */
#define ALTER_EVENT                                                                                \
    "'ALTER DEFINER = ', " QUOTED(USER) ", IF(" HOST " = '', '', CONCAT('@', " QUOTED(HOST) ")),"  \
    " ' EVENT ', " QUOTED("db") ", '.', " QUOTED("name")
#define RESTORED                                                                                   \
    AS_IT_IS("definer") ", " AS_IT_IS("character_set_client") ", "                                 \
    AS_IT_IS("collation_connection") ", " AS_IT_IS("db_collation") ", " AS_IT_IS("modified") ","   \
    " ' WHERE db = ', QUOTE(db), ' AND name = ', QUOTE(name)"

static const char enabled_events[] =
    "SELECT CONCAT(" ALTER_EVENT ", ' DISABLE ON SLAVE'),"
    " CONCAT('UPDATE mysql.event SET status = ''SLAVESIDE_DISABLED'', created = created', "
    AS_IT_IS("originator") ", " RESTORED ") FROM mysql.event WHERE status = 'ENABLED'";

#define ALIGNING                                                                                   \
    "SELECT CONCAT(" ALTER_EVENT ", ' %s'),"                                                       \
    " CONCAT('UPDATE mysql.event SET originator = 0, created = created', " RESTORED "),"           \
    " CONCAT('SET character_set_client = ', QUOTE(character_set_client),"                          \
    " ', collation_connection = ', QUOTE(collation_connection)) FROM mysql.event WHERE %s"
/* clang-format on */

struct statements {
    struct statements *next;
    char *alter, *update;
};

struct list {
    struct statements *first;
    bool is_incomplete;
};

static void note_event(void *ctx, const struct ls_own_row *row)
{
    struct list *list = ctx;
    struct statements *s =
        row->values[0] != NULL && row->values[1] != NULL ? malloc(sizeof(*s)) : NULL;

    if (s != NULL) {
        *s = (struct statements){list->first, strndup(row->values[0], row->lengths[0]),
                                 strndup(row->values[1], row->lengths[1])};
        list->first = s;
    }
    list->is_incomplete |= s == NULL || s->alter == NULL || s->update == NULL;
}

static unsigned disable(const struct statements *s)
{
    unsigned error = ls_local_sql_ask(s->alter, LS_PATIENT, NULL, NULL);

    return error != 0 && error != LS_ER_EVENTS_DB_ERROR
               ? error
               : ls_local_sql_ask(s->update, LS_PATIENT, NULL, NULL);
}

unsigned ls_scheduled_events_disable(unsigned *count)
{
    struct list list = {};
    unsigned error = ls_local_sql_ask(enabled_events, LS_PATIENT, note_event, &list);

    *count = 0;
    while (list.first != NULL) {
        struct statements *s = list.first;
        unsigned failure = s->alter != NULL && s->update != NULL ? disable(s) : ENOMEM;

        *count += failure == 0;
        error = error != 0 ? error : failure;
        list.first = s->next;
        free(s->alter);
        free(s->update);
        free(s);
    }
    return error == 0 && list.is_incomplete ? ENOMEM : error;
}

/* ---- one event ---- */

enum { ALTER, UPDATE, SET_CHARSETS, TEXTS };

struct alignment {
    struct ls_own_session session;
    char where[2 * LS_SQL_LITERAL_SIZE + 32];
    char *texts[TEXTS];
};

static void note_texts(void *alignment, const struct ls_own_row *row)
{
    struct alignment *a = alignment;

    for (size_t i = 0; i < TEXTS; i++) {
        free(a->texts[i]);
        a->texts[i] = row->values[i] != NULL ? strndup(row->values[i], row->lengths[i]) : NULL;
    }
}

__attribute__((format(printf, 3, 4))) static unsigned ask(struct alignment *a, ls_own_row_fn *fn,
                                                          const char *format, ...)
{
    char *text = NULL;
    va_list args;

    va_start(args, format);
    const int len = vasprintf(&text, format, args);
    va_end(args);
    if (len < 0) {
        return ENOMEM;
    }
    const unsigned error = ls_own_session_query(&a->session, text, fn, a);
    free(text);
    return error;
}

/* The event can begin before the UPDATE, so the session has its character sets if they can spell
 * the statement. */
static unsigned alter(struct alignment *a)
{
    size_t len = strlen(a->texts[ALTER]);
    char *converted =
        a->texts[SET_CHARSETS] != NULL && ask(a, NULL, "%s", a->texts[SET_CHARSETS]) == 0
            ? ls_statement_session_from_utf8(a->texts[ALTER], &len)
            : NULL;
    unsigned error = converted != NULL ? 0 : ask(a, NULL, NAMES);

    error =
        error != 0 ? error : ask(a, NULL, "%s", converted != NULL ? converted : a->texts[ALTER]);
    free(converted);
    const unsigned later = ask(a, NULL, NAMES);
    return error != 0 ? error : later;
}

/* The server would not queue a one-time event that has a time of execution. Under secure_timestamp
 * it keeps its own time, so an overdue occurrence of a recurring event is skipped. */
static unsigned set_status(struct alignment *a, enum ls_event_status status, int64_t as_of)
{
    unsigned error = status != LS_EVENT_ENABLED
                         ? 0
                         : ask(a, NULL,
                               "UPDATE mysql.event SET last_executed = NULL, created = created"
                               " WHERE execute_at IS NOT NULL AND %s",
                               a->where);

    (void)ask(a, NULL, "SET timestamp = %" PRId64, as_of);
    error = error != 0 ? error : alter(a);
    return error != LS_ER_EVENTS_DB_ERROR
               ? error
               : ask(a, NULL, "UPDATE mysql.event SET status = %d, created = created WHERE %s",
                     (int)status, a->where);
}

unsigned ls_scheduled_events_align(const struct ls_table_name *event, enum ls_event_status status,
                                   int64_t as_of)
{
    static const char *const clauses[] = {"", "ENABLE", "DISABLE", "DISABLE ON SLAVE"};
    char db[LS_SQL_LITERAL_SIZE], name[LS_SQL_LITERAL_SIZE];
    struct alignment a = {};

    snprintf(a.where, sizeof(a.where), "db = %s AND name = %s", ls_sql_literal(event->db, db),
             ls_sql_literal(event->table, name));
    unsigned error = ls_own_session_open(&a.session)
                         ? ask(&a, note_texts, ALIGNING, clauses[status], a.where)
                         : LS_ER_UNKNOWN_ERROR;
    if (error == 0 && a.texts[ALTER] != NULL && a.texts[UPDATE] != NULL) {
        error = status != LS_EVENT_STATUS_NONE ? set_status(&a, status, as_of) : 0;
        error = error != 0 ? error : ask(&a, NULL, "%s", a.texts[UPDATE]);
    }
    ls_own_session_close(&a.session);
    for (size_t i = 0; i < TEXTS; i++) {
        free(a.texts[i]);
    }
    return error;
}
