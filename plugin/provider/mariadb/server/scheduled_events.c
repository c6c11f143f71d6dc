/* Only ALTER EVENT takes an event out of the scheduler's queue. It also overwrites the columns that
 * say how the body is to be read, so an UPDATE puts those back. The server writes both statements,
 * and so does the quoting. */
#include "plugin/provider/mariadb/server/scheduled_events.h"

#include "plugin/provider/mariadb/server/local_sql.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#define ER_EVENTS_DB_ERROR 1577 /* event_scheduler=DISABLED: there is no queue */

#define QUOTED(name) "'`', REPLACE(" name ", '`', '``'), '`'"
#define AS_IT_IS(column) "', " column " = ', QUOTE(" column ")"
#define HOST "SUBSTRING_INDEX(definer, '@', -1)"
#define USER "LEFT(definer, CHAR_LENGTH(definer) - CHAR_LENGTH(" HOST ") - 1)"

/* A definer without a host is a role. */
/* clang-format off */
static const char enabled_events[] =
    "SELECT CONCAT('ALTER DEFINER = ', " QUOTED(USER) ", IF(" HOST " = '', '', CONCAT('@', " QUOTED(HOST) ")),"
    " ' EVENT ', " QUOTED("db") ", '.', " QUOTED("name") ", ' DISABLE ON SLAVE'),"
    " CONCAT('UPDATE mysql.event SET status = ''SLAVESIDE_DISABLED'', created = created', "
    AS_IT_IS("definer") ", " AS_IT_IS("originator") ", " AS_IT_IS("character_set_client") ", "
    AS_IT_IS("collation_connection") ", " AS_IT_IS("db_collation") ", " AS_IT_IS("modified") ","
    " ' WHERE db = ', QUOTE(db), ' AND name = ', QUOTE(name))"
    " FROM mysql.event WHERE status = 'ENABLED'";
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

    return error != 0 && error != ER_EVENTS_DB_ERROR
               ? error
               : ls_local_sql_ask(s->update, LS_PATIENT, NULL, NULL);
}

unsigned ls_scheduled_events_disable(unsigned *count)
{
    struct list list = {0};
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
