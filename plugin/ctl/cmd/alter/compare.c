/* Compares the shadow table with the original; see copy.h.
 *
 * Each statement reads both tables in one snapshot and without locks. Every transaction changes
 * both or neither, so they are equal in any snapshot, and a difference is never a matter of timing.
 * It means that a write has passed the triggers by. */
#include "plugin/ctl/cmd/alter/copy.h"

#include "wsrep/os/clock.h"

#include <inttypes.h>
#include <string.h>

#define WHAT "compare the copy"
#define CAUSES "TRUNCATE, DROP PARTITION and the row events of a replica fire no triggers"
#define ROWS_PER_COPIED_ROW 8 /* a comparison writes nothing, so its chunks may be larger */

static bool is_bytes(const struct ls_table_column *c)
{
    return c->charset[0] != '\0';
}

/* Between text types the server adds and removes trailing blanks. */
static void add_equality(struct ls_ctl_buf *sql, const struct ls_alter_run *r,
                         const struct ls_table_column *c)
{
    const char *cast = is_bytes(c) ? "BINARY " : "";

    if (ls_alter_conversion(c) == LS_ALTER_STRING && is_bytes(c)) {
        ls_ctl_buf_sql(sql,
                       " AND BINARY RTRIM(`%s`.`%s`) <=> BINARY RTRIM(CONVERT(%s.`%s` USING `%s`))",
                       r->names.shadow, c->name, r->quoted.text, c->source->name, c->charset);
    } else {
        ls_ctl_buf_sql(sql, " AND %s`%s`.`%s` <=> %s%s.`%s`", cast, r->names.shadow, c->name, cast,
                       r->quoted.text, c->source->name);
    }
}

static bool count_unequal(struct ls_alter_copy *c, const struct ls_alter_walk *w, int64_t *count)
{
    const struct ls_alter_table *t = &c->plan->changed;
    LS_AUTO_BUF struct ls_ctl_buf sql = {0};

    ls_alter_add_uncopied(&sql, c, w);
    for (size_t i = 0; i < t->columns.count; i++) {
        if (t->columns.at[i].source != NULL) {
            add_equality(&sql, c->run, &t->columns.at[i]);
        }
    }
    return ls_alter_number(c->run, count, WHAT, "SELECT COUNT(*) AS n%s)", sql.text);
}

static bool compare_chunk(struct ls_alter_copy *c, const struct ls_alter_walk *w)
{
    int64_t count;

    if (!count_unequal(c, w, &count)) {
        return false;
    }
    return count == 0 || ls_alter_stop(c->run, LS_ALTER_IMPOSSIBLE,
                                       "%" PRId64 " rows between the key %s and %s differ from "
                                       "their copies. A write was missed: " CAUSES,
                                       count, w->after.count > 0 ? w->after.text : "at the start",
                                       w->end.count > 0 ? w->end.text : "the end");
}

bool ls_alter_compare_rows(struct ls_alter_copy *c)
{
    struct ls_alter_walk w;
    int64_t began_us;
    bool ok = true;

    ls_alter_walk_begin(c, &w);
    w.most *= ROWS_PER_COPIED_ROW;
    do {
        ok = ok && ls_alter_walk_bound(c, &w);
        began_us = ls_clock_us();
        ok = ok && compare_chunk(c, &w);
    } while (ok && ls_alter_walk_next(c, &w, ls_clock_us() - began_us, "Comparing"));
    ls_alter_walk_end(&w);
    return ok;
}

bool ls_alter_compare_counts(struct ls_alter_copy *c)
{
    struct ls_alter_run *r = c->run;
    json_auto_t *rows = ls_alter_rows(r, WHAT,
                                      "SELECT (SELECT COUNT(*) FROM `%s`.`%s`) AS original, "
                                      "(SELECT COUNT(*) FROM `%s`.`%s`) AS shadow",
                                      r->db, r->table, r->db, r->names.shadow);
    const json_t *row = json_array_get(rows, 0);
    int64_t copies = ls_ctl_json_number(row, "shadow", -1);

    c->compared = ls_ctl_json_number(row, "original", 0);
    return rows != NULL &&
           (copies == c->compared ||
            ls_alter_stop(r, LS_ALTER_IMPOSSIBLE,
                          "the table has %" PRId64 " rows, and its copy %" PRId64 ". " CAUSES,
                          c->compared, copies));
}
