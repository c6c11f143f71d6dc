/* See activity.h. */
#include "plugin/provider/stats/activity.h"

#include "plugin/provider/node/inspection.h"
#include "plugin/provider/stats/export.h"
#include "plugin/provider/stats/rows.h"
#include "plugin/records/activity.h"

#include <string.h>

struct result {
    const char *columns;
    json_t *rows;
};

static void add_result_row(void *ctx, const struct ls_own_row *row)
{
    const struct result *r = ctx;
    const char *column = r->columns;
    json_t *object = json_object();

    for (size_t i = 0; i < row->count && *column != '\0'; i++) {
        const size_t len = strcspn(column, " ");
        char name[32];

        snprintf(name, sizeof(name), "%.*s", (int)len, column);
        ls_rows_set_text(object, name, row->values[i] != NULL ? row->values[i] : "");
        column += len + (column[len] == ' ');
    }
    json_array_append_new(r->rows, object);
}

static void add_list_row(void *list, const char *name, const char *value)
{
    json_array_append_new(list, json_loads(value, 0, NULL));
}

static void add_list(json_t *answer, const char *name, enum lockstep_rows which)
{
    json_t *list = json_array();

    (void)lockstep_rows_v1(which, add_list_row, list);
    json_object_set_new(answer, name, list);
}

static void inspect(void *answer, struct ls_own_session *s)
{
#define ROW(name, columns, query) {name, columns, query},
    static const struct {
        const char *name, *columns, *text;
    } queries[] = {LS_ACTIVITY_QUERIES(ROW)};

    add_list(answer, "activity", LOCKSTEP_ROWS_ACTIVITY);
    for (size_t i = 0; i < sizeof(queries) / sizeof(queries[0]); i++) {
        struct result r = {queries[i].columns, json_array()};

        if (ls_own_session_query(s, queries[i].text, add_result_row, &r) == 0) {
            json_object_set(answer, queries[i].name, r.rows);
        }
        json_decref(r.rows);
    }
}

void ls_activity_write(FILE *out)
{
    json_t *answer = json_object();

    ls_inspection_run(inspect, answer);
    add_list(answer, "log", LOCKSTEP_ROWS_LOG);
    (void)json_dumpf(answer, out, JSON_COMPACT | JSON_ENSURE_ASCII);
    json_decref(answer);
}
