/* Compares the shadow table with the original; see copy.h.
 *
 * Each statement reads both tables in one snapshot and without locks. Every transaction changes
 * both or neither, so they are equal in any snapshot, and a difference is never a matter of timing.
 * It means that a write has passed the triggers by. */
#include "plugin/ctl/alter/copy.h"

#include "wsrep/os/clock.h"

#include <inttypes.h>
#include <string.h>

#define WHAT "compare the copy"
#define CAUSES "TRUNCATE, DROP PARTITION and the row events of a replica fire no triggers"
#define ROWS_PER_COPIED_ROW 8 /* a comparison writes nothing, so its chunks may be larger */

static bool is_bytes(const struct ls_alter_column *c)
{
    return c->charset[0] != '\0';
}

static bool is_converted(const struct ls_alter_column *c)
{
    return c->source != NULL && ls_alter_conversion(c) == LS_ALTER_OTHER;
}

/* Between text types the server adds and removes trailing blanks. */
static void add_equality(struct ls_ctl_buf *sql, const struct ls_alter_run *r,
                         const struct ls_alter_column *c)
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
    struct ls_ctl_buf sql = {0};

    ls_alter_add_uncopied(&sql, c, w);
    for (size_t i = 0; i < t->column_count; i++) {
        if (t->columns[i].source != NULL && !is_converted(&t->columns[i])) {
            add_equality(&sql, c->run, &t->columns[i]);
        }
    }
    bool ok = ls_alter_number(c->run, count, WHAT, "SELECT COUNT(*) AS n%s)", sql.text);
    ls_ctl_buf_free(&sql);
    return ok;
}

/* Only storing a value converts it exactly as the copy did: numbers are rounded, for example. Such
 * columns go through a temporary table, with two columns of the new type for each: `a` from the
 * original, `b` from the shadow table. */
struct converter {
    struct ls_ctl_buf types, sources, pairs, equal;
};

static void write_converter(const struct ls_alter_copy *c, struct converter *v)
{
    const struct ls_alter_table *t = &c->plan->changed;
    const char *shadow = c->run->names.shadow;

    for (size_t i = 0; i < t->column_count; i++) {
        const struct ls_alter_column *column = &t->columns[i];
        const char *comma = v->types.size > 0 ? ", " : "",
                   *cast = is_bytes(column) ? "BINARY " : "";
        if (!is_converted(column)) {
            continue;
        }
        ls_ctl_buf_sql(&v->types, "%s`%s` AS a%zu, `%s` AS b%zu", comma, column->name, i,
                       column->name, i);
        ls_ctl_buf_sql(&v->sources, "%s`%s`", comma, column->source->name);
        ls_ctl_buf_sql(&v->pairs, "%soriginal.`%s`, `%s`.`%s`", comma, column->source->name, shadow,
                       column->name);
        ls_ctl_buf_add(&v->equal, " AND %sa%zu <=> %sb%zu", cast, i, cast, i);
    }
    for (size_t i = 0; v->types.size > 0 && i < c->plan->identity->count; i++) {
        ls_ctl_buf_sql(&v->sources, ", `%s`", c->plan->identity->parts[i].column->source->name);
    }
}

static bool count_misconverted(struct ls_alter_copy *c, const struct ls_alter_walk *w,
                               const struct converter *v, int64_t *count)
{
    struct ls_alter_run *r = c->run;
    struct ls_ctl_buf sql = {0};

    ls_ctl_buf_sql(&sql, "INSERT INTO `%s`.`%s_cmp` SELECT %s FROM (SELECT %s FROM ", r->db,
                   r->names.stem, v->pairs.text, v->sources.text);
    ls_ctl_chunk_from(&sql, &c->plan->layout);
    ls_ctl_buf_add(&sql, " WHERE ");
    ls_ctl_chunk_where(&sql, &c->plan->layout, &w->after, &w->end);
    ls_ctl_buf_sql(&sql, ") AS original STRAIGHT_JOIN `%s`.`%s` FORCE INDEX (`%s`) ON ", r->db,
                   r->names.shadow, c->plan->identity->name);
    ls_alter_add_match(&sql, c->plan, r->names.shadow, "original");
    bool ok = ls_alter_exec(r, WHAT, "%s", sql.text) &&
              ls_alter_number(r, count, WHAT,
                              "SELECT COUNT(*) AS n FROM `%s`.`%s_cmp` WHERE NOT (TRUE%s)", r->db,
                              r->names.stem, v->equal.text) &&
              ls_alter_exec(r, WHAT, "TRUNCATE `%s`.`%s_cmp`", r->db, r->names.stem);
    ls_ctl_buf_free(&sql);
    return ok;
}

static bool compare_chunk(struct ls_alter_copy *c, const struct ls_alter_walk *w,
                          const struct converter *v)
{
    int64_t count;

    if (!count_unequal(c, w, &count) ||
        (count == 0 && v->types.size > 0 && !count_misconverted(c, w, v, &count))) {
        return false;
    }
    return count == 0 ||
           ls_alter_stop(
               c->run, LS_ALTER_IMPOSSIBLE,
               "%" PRId64 " rows between the key %s and %s differ from their copies. Either "
               "the new column replaces their values, as AUTO_INCREMENT does with NULL, or "
               "a write was missed: " CAUSES,
               count, w->after.count > 0 ? w->after.text : "at the start",
               w->end.count > 0 ? w->end.text : "the end");
}

bool ls_alter_compare_rows(struct ls_alter_copy *c)
{
    struct ls_alter_run *r = c->run;
    struct converter v = {0};
    struct ls_alter_walk w;
    int64_t began_us;

    write_converter(c, &v);
    bool ok = v.types.size == 0 ||
              ls_alter_exec(r, WHAT,
                            "CREATE OR REPLACE TEMPORARY TABLE `%s`.`%s_cmp` ENGINE=InnoDB "
                            "SELECT %s FROM `%s`.`%s` LIMIT 0",
                            r->db, r->names.stem, v.types.text, r->db, r->names.shadow);
    ls_alter_walk_begin(c, &w);
    w.most *= ROWS_PER_COPIED_ROW;
    do {
        ok = ok && ls_alter_walk_bound(c, &w);
        began_us = ls_clock_us();
        ok = ok && compare_chunk(c, &w, &v);
    } while (ok && ls_alter_walk_next(c, &w, ls_clock_us() - began_us, "Comparing"));
    ls_alter_walk_end(&w);
    ls_ctl_buf_free(&v.types);
    ls_ctl_buf_free(&v.sources);
    ls_ctl_buf_free(&v.pairs);
    ls_ctl_buf_free(&v.equal);
    return ok;
}

bool ls_alter_compare_counts(struct ls_alter_copy *c)
{
    struct ls_alter_run *r = c->run;
    json_t *rows = ls_alter_rows(r, WHAT,
                                 "SELECT (SELECT COUNT(*) FROM `%s`.`%s`) AS original, "
                                 "(SELECT COUNT(*) FROM `%s`.`%s`) AS shadow",
                                 r->db, r->table, r->db, r->names.shadow);
    const json_t *row = json_array_get(rows, 0);
    int64_t copies = ls_ctl_json_number(row, "shadow", -1);

    c->compared = ls_ctl_json_number(row, "original", 0);
    bool ok = rows != NULL &&
              (copies == c->compared ||
               ls_alter_stop(r, LS_ALTER_IMPOSSIBLE,
                             "the table has %" PRId64 " rows, and its copy %" PRId64 ". " CAUSES,
                             c->compared, copies));
    json_decref(rows);
    return ok;
}
