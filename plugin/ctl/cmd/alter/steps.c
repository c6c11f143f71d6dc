/* Writes the clauses of each step, and fills the helper columns; see steps.h. */
#include "plugin/ctl/cmd/alter/steps.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cmd/alter/defaults.h"
#include "plugin/ctl/schema/add_key.h"
#include "plugin/sql/clauses.h"
#include "wsrep/base/hash.h"

#include <stdio.h>
#include <string.h>

#define NUMBER "lockstep_row_id"
#define FILL "lockstep_fill_"
#define FILL_ROWS 1000

struct name {
    char text[LS_ALTER_NAME_SIZE];
};

static bool is_fill(const struct ls_table_column *c)
{
    return c->invisible && strncmp(c->name, FILL, strlen(FILL)) == 0;
}

static bool is_number(const struct ls_table_column *c)
{
    return c->invisible && strcmp(c->name, NUMBER) == 0;
}

static bool is_helper(const struct ls_table_column *c)
{
    return is_fill(c) || is_number(c) || (c->invisible && strcmp(c->name, LS_DOCTOR_DIGEST) == 0);
}

static bool is_in_key(const struct ls_table_column *c)
{
    return c->in_key;
}

static bool is_own_counter(const struct ls_table_column *c)
{
    return c->is_auto_increment && !is_number(c);
}

/* It stands for one column of one change, so that no other change takes its values. */
static struct name helper_of(const char *change, const char *column)
{
    struct name n;
    uint64_t hash = ls_hash64_seeded(column, strlen(column), ls_hash64(change, strlen(change)));

    snprintf(n.text, sizeof(n.text), FILL "%08x", (unsigned)(hash >> 32));
    return n;
}

/* ---- which changes ---- */

static bool is_new_counter(const struct ls_table_column *c)
{
    return c->is_auto_increment && (c->source == NULL || !c->source->is_auto_increment);
}

/* InnoDB numbers the rows in the order of the key; without one, in each node's own. */
bool ls_alter_steps_needed(const struct ls_alter_plan *p)
{
    return ls_alter_has_column(&p->changed, ls_alter_is_unrepeatable) ||
           (ls_alter_has_column(&p->changed, is_new_counter) &&
            !ls_alter_has_column(&p->original, is_in_key));
}

bool ls_alter_steps_add_key(const struct ls_alter_plan *p)
{
    return ls_alter_steps_needed(p) && !ls_alter_has_column(&p->original, is_in_key);
}

static bool check_fill(struct ls_alter_run *r, const struct ls_alter_plan *p,
                       const struct ls_table_column *c)
{
    int64_t triggers;

    if (!ls_alter_number(r, &triggers, "look for triggers",
                         "SELECT COUNT(*) AS n FROM information_schema.TRIGGERS WHERE "
                         "EVENT_OBJECT_SCHEMA = '%s' AND EVENT_OBJECT_TABLE = '%s' AND "
                         "FIND_IN_SET('UPDATE', EVENT_MANIPULATION)",
                         r->db, r->table)) {
        return false;
    }
    const char *why = ls_alter_takes_session(c)               ? "it reads the session"
                      : strchr(c->default_value, '`') != NULL ? "it reads a column or a sequence"
                      : triggers > 0 ? "filling it would fire the table's UPDATE triggers"
                      : ls_alter_has_column(&p->original, ls_alter_stores_session)
                          ? "filling it would compute stored columns again"
                      : r->change.partitions ? "the change also partitions the table"
                                             : NULL;
    return why == NULL ||
           REFUSE(r, "the default of %s may give each node other values, and %s. " LS_ALTER_BY_HAND,
                  c->name, why);
}

static json_t *key_clauses(struct ls_alter_run *r)
{
    LS_AUTO char *why = NULL;
    json_t *clauses = ls_add_key_clauses(r->node, r->db, r->table, NUMBER, &why);

    if (why != NULL) {
        REFUSE(r, "its rows must be numbered first. %s", why);
    } else if (clauses == NULL) {
        ls_alter_failed(r, "read the table's definition");
    }
    return clauses;
}

bool ls_alter_steps_check(struct ls_alter_run *r, const struct ls_alter_plan *p)
{
    LS_EACH_COLUMN(c, &p->changed.columns)
    {
        if (ls_alter_is_unrepeatable(c) && !check_fill(r, p, c)) {
            return false;
        }
    }
    if (strcmp(p->original.kind, "BASE TABLE") != 0) {
        return REFUSE(r, "each node would get other values, and the table's history cannot be "
                         "filled or numbered");
    }
    if (!ls_alter_steps_add_key(p)) {
        return true;
    }
    if (ls_alter_has_column(&p->original, is_own_counter)) {
        return REFUSE(r, "each node would get other values without a primary key. Make the "
                         "AUTO_INCREMENT column the key first");
    }
    json_auto_t *clauses = key_clauses(r);
    return clauses != NULL;
}

/* ---- one step ---- */

/* Makes these clauses the run's change, and returns the former one in *saved. */
static bool enter(struct ls_alter_run *r, const char *clauses, struct ls_alter_change *saved)
{
    size_t size = strlen(clauses), sort_size = strlen(LS_DOCTOR_SORT);
    bool sorts = size > sort_size && strcmp(clauses + size - sort_size, LS_DOCTOR_SORT) == 0;
    LS_AUTO char *plain = ls_ctl_format("%.*s", (int)(sorts ? size - sort_size : size), clauses);
    const char *why;

    *saved = r->change;
    bool ok = ls_alter_change_read(plain, &r->change, &why) == LS_ALTER_READ ||
              REFUSE(r, "a step of the change cannot be made: %s", why);
    ls_ctl_buf_add(&r->change.text, "%s", sorts ? LS_DOCTOR_SORT : "");
    r->change.sorts = sorts;
    r->change.step_of = ls_ctl_buf_text(&saved->text);
    return ok;
}

static void leave(struct ls_alter_run *r, const struct ls_alter_change *saved)
{
    ls_alter_change_free(&r->change);
    r->change = *saved;
}

/* clauses is NULL if there are none. */
static bool step(struct ls_alter_steps *s, const char *title, const char *clauses)
{
    struct ls_alter_change saved;
    bool ok = ls_alter_sleep(s->run, 0);

    if (ok && clauses != NULL) {
        ls_ctl_say(LS_CTL_PLAIN, "%s", title);
        s->began = s->remains = true;
        ok = enter(s->run, clauses, &saved) && s->make(s->ctx);
        leave(s->run, &saved);
    }
    return ok;
}

static const char *comma(const struct ls_ctl_buf *b)
{
    return b->size > 0 ? ", " : "";
}

static void add_helper_type(struct ls_ctl_buf *sql, const struct ls_table_column *c)
{
    ls_ctl_buf_add(sql, "%s", c->full_type);
    if (c->charset[0] != '\0') {
        ls_ctl_buf_sql(sql, " COLLATE `%s`", c->collation);
    }
    ls_ctl_buf_add(sql, " NULL INVISIBLE");
}

/* ---- filling ---- */

/* set: the assignments; unfilled: the condition for a row that needs them. */
static bool fill_chunks(struct ls_alter_run *r, const struct ls_ctl_layout *layout, int64_t total,
                        const char *set, const char *unfilled)
{
    LS_AUTO_BOUND struct ls_ctl_bound after = {};
    int64_t rows = FILL_ROWS, done = 0;
    bool more = true;

    while (more && ls_alter_sleep(r, 0)) {
        LS_AUTO_BUF struct ls_ctl_buf range = {};
        LS_AUTO_BOUND struct ls_ctl_bound end = {};
        bool ok = ls_ctl_chunk_end(r->node, layout, &after, NULL, rows, &end);
        ls_ctl_chunk_where(&range, layout, &after, &end);
        ok = ok &&
             (rows > 1 ? ls_ctl_exec(r->node, "UPDATE %s SET %s WHERE %s AND (%s)", r->quoted.text,
                                     set, range.text, unfilled)
                       : ls_alter_exec(r, "fill the rows", "UPDATE %s SET %s WHERE %s AND (%s)",
                                       r->quoted.text, set, range.text, unfilled));
        if (ok) {
            more = end.count > 0;
            done += rows;
            ls_ctl_progress(done, total > done ? total : done, "rows", "Filling");
            ls_ctl_bound_move(&after, &end);
            rows = rows < FILL_ROWS / 2 ? 2 * rows : FILL_ROWS;
        } else if (r->end == LS_ALTER_GOING && ls_alter_conflicted(r->node)) {
            rows = (rows + 1) / 2;
        } else {
            more = ls_alter_failed(r, "fill the rows");
        }
    }
    ls_ctl_progress_end();
    return r->end == LS_ALTER_GOING;
}

/* The last statement finds the rows whose keys have moved behind the chunks. New rows get the
 * default, so none is unfilled afterwards. */
static bool fill(struct ls_alter_run *r, const struct ls_alter_table *t, struct ls_ctl_buf *set,
                 const char *unfilled)
{
    LS_AUTO_BY(ls_ctl_layout_free) struct ls_ctl_layout layout = {};

    LS_EACH_COLUMN(c, &t->columns)
    {
        if (c->follows_update) {
            ls_ctl_buf_sql(set, ", `%s` = `%s`", c->name, c->name);
        }
    }
    return (ls_ctl_layout_read(r->node, r->db, r->table, &layout) ||
            ls_alter_failed(r, "read the table's definition")) &&
           fill_chunks(r, &layout, t->rows, set->text, unfilled) && ls_alter_catch_up(r) &&
           ls_alter_exec(r, "fill the rows", "UPDATE %s SET %s WHERE %s", r->quoted.text, set->text,
                         unfilled);
}

/* ---- the steps ---- */

static bool add_key(struct ls_alter_steps *s)
{
    json_auto_t *steps = key_clauses(s->run);
    bool ok = steps != NULL;

    for (size_t i = 0; ok && i < json_array_size(steps); i++) {
        char title[96];
        snprintf(title, sizeof(title), "Giving the table a key of its own, step %zu of %zu", i + 1,
                 json_array_size(steps));
        ok = step(s, title, json_string_value(json_array_get(steps, i)));
    }
    return ok;
}

/* A helper begins without its default, which would fill it on each node by itself. */
static bool add_fills(struct ls_alter_steps *s, const struct ls_alter_plan *p)
{
    struct ls_alter_run *r = s->run;
    LS_AUTO_BUF struct ls_ctl_buf add = {}, defaults = {};
    LS_AUTO_BUF struct ls_ctl_buf set = {}, unfilled = {};

    LS_EACH_COLUMN(c, &p->changed.columns)
    {
        const struct name h = helper_of(r->change.text.text, c->name);
        if (!ls_alter_is_unrepeatable(c)) {
            continue;
        }
        if (ls_column_named(&p->original.columns, h.text) == NULL) {
            ls_ctl_buf_add(&add, "%sADD COLUMN %s ", comma(&add), h.text);
            add_helper_type(&add, c);
        }
        ls_ctl_buf_add(&defaults, "%sALTER COLUMN %s SET DEFAULT (%s)", comma(&defaults), h.text,
                       c->default_value);
        ls_ctl_buf_add(&set, "%s%s = IFNULL(%s, %s)", comma(&set), h.text, h.text,
                       c->default_value);
        ls_ctl_buf_add(&unfilled, "%s%s IS NULL", unfilled.size > 0 ? " OR " : "", h.text);
    }
    return set.size == 0 ||
           (step(s, "Adding a helper column for each column with a random default", add.text) &&
            step(s, "Filling the helper columns", defaults.text) &&
            fill(r, &p->original, &set, unfilled.text));
}

/* `change` keeps its own helpers for these columns; NULL: none stays. */
static void add_drops(struct ls_ctl_buf *sql, const struct ls_alter_table *t, const char *change,
                      const struct ls_alter_table *changed)
{
    LS_EACH_COLUMN(c, &t->columns)
    {
        bool stays = !is_helper(c);
        for (size_t k = 0; !stays && change != NULL && k < changed->columns.count; k++) {
            stays = strcmp(c->name, helper_of(change, changed->columns.at[k].name).text) == 0;
        }
        if (!stays) {
            ls_ctl_buf_sql(sql, "%s%sDROP COLUMN `%s`", comma(sql),
                           is_number(c) && c->in_key ? "DROP PRIMARY KEY, " : "", c->name);
        }
    }
}

/* Returns the end of the expression that begins at s: a call, parentheses, or a CASE. */
static const char *end_of_default(struct ls_lexer s)
{
    const size_t depth = s.depth - ls_lexer_is_mark(&s, '(');

    for (size_t cases = 0;; ls_lexer_next(&s)) {
        const struct ls_lexer next = ls_lexer_peek(&s);

        cases += s.depth == depth && ls_lexer_is(&s, "CASE");
        cases -= s.depth == depth && cases > 0 && ls_lexer_is(&s, "END");
        if (next.size == 0 || (cases == 0 && next.depth == depth && !ls_lexer_is_mark(&s, '.') &&
                               !ls_lexer_is_mark(&next, '.'))) {
            return s.at + s.size;
        }
    }
}

struct rewording {
    const struct ls_alter_plan *plan;
    const char *change;
    const char *upto; /* how far the statement is copied */
    struct ls_ctl_buf *sql;
};

static bool reword_default(void *rewording, const struct ls_fill *fill)
{
    struct rewording *w = rewording;
    struct ls_lexer s = ls_lexer_of(fill->column);
    char name[4 * LS_ALTER_NAME_SIZE];

    (void)ls_lexer_unquote(&s, name, sizeof(name));
    const struct ls_table_column *c = ls_column_named(&w->plan->changed.columns, name);
    if (c != NULL && ls_alter_is_unrepeatable(c) && fill->column >= w->upto &&
        fill->kind != LS_FILL_NUMBERS && fill->kind != LS_FILL_GAPS &&
        ls_lexer_seek_outer(&s, "DEFAULT") && ls_lexer_next(&s)) {
        ls_ctl_buf_bytes(w->sql, w->upto, (size_t)(s.at - w->upto));
        ls_ctl_buf_add(w->sql, " (%s)", helper_of(w->change, c->name).text);
        w->upto = end_of_default(s);
    }
    return true;
}

/* Adds the change with helpers in place of the random defaults. The provider refuses such a default
 * even if a later clause replaces it. */
static void add_reworded(struct ls_ctl_buf *sql, const struct ls_alter_plan *p, const char *change)
{
    static constexpr char head[] = "ALTER TABLE t ";
    LS_AUTO char *statement = ls_ctl_format("%s%s", head, change);
    struct rewording w = {p, change, statement + strlen(head), sql};

    ls_clauses_each_fill(&(struct ls_sql_text){statement, strlen(statement), 0}, reword_default,
                         &w);
    ls_ctl_buf_add(sql, "%s", w.upto);
}

/* A default can read only the columns before it, if those have expressions as defaults. */
static bool make_change(struct ls_alter_steps *s, const struct ls_alter_plan *p)
{
    const char *change = s->run->change.text.text;
    LS_AUTO_BUF struct ls_ctl_buf sql = {};
    LS_AUTO_TABLE struct ls_alter_table now = {};
    bool ok = ls_alter_table_read(s->run, s->run->table, &now);

    add_drops(&sql, &now, change, &p->changed);
    ls_ctl_buf_add(&sql, "%s", comma(&sql));
    add_reworded(&sql, p, change);
    LS_EACH_COLUMN(c, &p->changed.columns)
    {
        const struct name h = helper_of(change, c->name);
        if (ls_alter_is_unrepeatable(c)) {
            ls_ctl_buf_sql(&sql, ", ALTER COLUMN `%s` SET DEFAULT (%s), MODIFY COLUMN %s ", c->name,
                           h.text, h.text);
            add_helper_type(&sql, c);
            ls_ctl_buf_add(&sql, " DEFAULT (%s) FIRST", c->default_value);
        }
    }
    s->changed = ok && step(s, "Making the change", sql.text);
    return s->changed;
}

static const struct ls_table_column *fill_of(const struct ls_table_column *c)
{
    for (size_t i = 0; i < c->all->count; i++) {
        const struct ls_table_column *h = &c->all->at[i];
        size_t size = strlen(h->name);
        if (is_fill(h) && c->default_value[0] == '`' &&
            strncmp(c->default_value + 1, h->name, size) == 0 &&
            strcmp(c->default_value + 1 + size, "`") == 0) {
            return h;
        }
    }
    return NULL;
}

/* The last step, if the one before it has been made, by whichever run. */
static bool finish(struct ls_alter_steps *s)
{
    struct ls_alter_run *r = s->run;
    LS_AUTO_BUF struct ls_ctl_buf sql = {};
    LS_AUTO_TABLE struct ls_alter_table t = {};
    bool ok = ls_alter_table_read(r, r->table, &t);

    LS_EACH_COLUMN(c, &t.columns)
    {
        const struct ls_table_column *h = fill_of(c);
        if (h != NULL) {
            ls_ctl_buf_sql(&sql, "%sALTER COLUMN `%s` SET DEFAULT (%s), DROP COLUMN `%s`",
                           comma(&sql), c->name, h->default_value, h->name);
            s->changed =
                s->changed ||
                strcmp(h->name, helper_of(ls_ctl_buf_text(&r->change.text), c->name).text) == 0;
        }
    }
    return ok && step(s, "Removing the helpers", sql.text) && ls_alter_steps_find(s);
}

bool ls_alter_steps_find(struct ls_alter_steps *s)
{
    struct ls_alter_run *r = s->run;
    int64_t count;
    bool ok = ls_alter_number(r, &count, "look for helper columns",
                              "SELECT COUNT(*) AS n FROM information_schema.COLUMNS WHERE "
                              "TABLE_SCHEMA = '%s' AND TABLE_NAME = '%s' AND EXTRA LIKE "
                              "'%%INVISIBLE%%' AND (COLUMN_NAME IN ('" NUMBER
                              "', '" LS_DOCTOR_DIGEST "') OR LOCATE('" FILL "', COLUMN_NAME) = 1)",
                              r->db, r->table);

    s->remains = count > 0;
    return ok;
}

/* Tries the change as on the table without its helpers. */
static bool plan(struct ls_alter_steps *s, struct ls_alter_plan *p)
{
    struct ls_alter_run *r = s->run;
    LS_AUTO_BUF struct ls_ctl_buf sql = {};
    struct ls_alter_change saved;
    LS_AUTO_TABLE struct ls_alter_table t = {};
    bool ok = ls_alter_table_read(r, r->table, &t);

    add_drops(&sql, &t, NULL, NULL);
    ls_ctl_buf_add(&sql, "%s%s", comma(&sql), r->change.text.text);
    if (ok) {
        ok = enter(r, sql.text, &saved) && ls_alter_plan_try(r, p) && ls_alter_plan_columns(r, p);
        leave(r, &saved);
    }
    return ok;
}

bool ls_alter_steps_make(struct ls_alter_steps *s)
{
    struct ls_alter_run *r = s->run;
    LS_AUTO_BY(ls_alter_plan_free) struct ls_alter_plan p = {};

    if (!finish(s) || s->changed) {
        return r->end == LS_ALTER_GOING;
    }
    bool ok = plan(s, &p);
    if (ok && s->remains && !ls_alter_has_column(&p.changed, is_new_counter) &&
        !ls_alter_has_column(&p.changed, ls_alter_is_unrepeatable)) {
        ok = REFUSE(r, "an earlier run has begun another change of it. Finish that with the same "
                       "command, or end it with --cancel");
    }
    return ok && ls_alter_steps_check(r, &p) && (!ls_alter_steps_add_key(&p) || add_key(s)) &&
           add_fills(s, &p) && make_change(s, &p) && finish(s);
}

bool ls_alter_steps_cancel(struct ls_alter_steps *s)
{
    LS_AUTO_BUF struct ls_ctl_buf sql = {};
    LS_AUTO_TABLE struct ls_alter_table t = {};
    bool ok = finish(s) && ls_alter_table_read(s->run, s->run->table, &t);

    add_drops(&sql, &t, NULL, NULL);
    return ok && step(s, "Removing the helpers", sql.text) && ls_alter_steps_find(s);
}
