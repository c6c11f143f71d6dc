/* See existing_rows.h. */
#include "plugin/provider/ddl/rules/existing_rows.h"

#include "plugin/sql/token.h"
#include "wsrep/base/alloc.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define DOCTOR_COLUMN "lockstep_row_order" /* `lockstepctl doctor --key-sql` sorts by it */
#define SEED_MAX 0x3fffffff                /* the modulus of the server's generator */
#define SORT_COLUMNS_MAX 8
/* A sort keeps the rows as they are, also those that the session could not insert. */
#define ALTER_UNCHECKED                                                                            \
    "SET STATEMENT sql_mode='ALLOW_INVALID_DATES', check_constraint_checks=0, "                    \
    "foreign_key_checks=0 FOR ALTER TABLE"

const struct ls_column_facts *ls_existing_rows_column(const struct ls_table_facts *t,
                                                      const char *name)
{
    for (size_t i = 0; i < t->column_count; i++) {
        if (strcasecmp(t->columns[i].name, name) == 0) {
            return &t->columns[i];
        }
    }
    return NULL;
}

/* ---- what a statement needs ---- */

struct inquiry {
    const struct ls_sql_text *text;
    const struct ls_table_facts *table;
    bool shares_time;
    bool numbers, random, all_rows;
    struct ls_needs needs;
};

static bool note_fill(void *ctx, const struct ls_fill *fill)
{
    struct inquiry *q = ctx;
    char name[LS_TABLE_NAME_SIZE];

    (void)ls_sql_unquote(fill->column, fill->column_len, LS_SQL_BACKSLASH_PLAIN, name,
                         sizeof(name));
    const struct ls_column_facts *old =
        ls_clauses_drop(q->text, name) ? NULL : ls_existing_rows_column(q->table, name);
    if ((fill->if_missing && old != NULL) || (fill->kind == LS_FILL_TIME && q->shares_time) ||
        (fill->kind == LS_FILL_GAPS && old != NULL && old->counts)) {
        return true;
    }
    if (fill->kind == LS_FILL_GAPS && old != NULL) {
        q->numbers = true;
        memcpy(q->needs.gaps, name, sizeof(name));
        memcpy(q->needs.numbered, name, sizeof(name));
    } else if (fill->kind == LS_FILL_GAPS || fill->kind == LS_FILL_NUMBERS) {
        q->numbers = q->all_rows = true;
    } else if (fill->kind == LS_FILL_RANDOM) {
        q->random = q->all_rows = true;
        memcpy(q->needs.column, name, sizeof(name));
    } else {
        q->needs.source = fill->source;
        q->needs.source_is_time = fill->kind == LS_FILL_TIME;
        memcpy(q->needs.column, name, sizeof(name));
    }
    return q->needs.source == NULL;
}

/* The server numbers a column from the table's counter, unless the column that had it is dropped.
 */
static bool keeps_counter(const struct ls_sql_text *text, const struct ls_table_facts *t)
{
    for (size_t i = 0; i < t->column_count; i++) {
        if (t->columns[i].counts) {
            return !ls_clauses_drop(text, t->columns[i].name);
        }
    }
    return false;
}

/* The script of mariadb-tzinfo-to-sql converts its tables, and then replaces all their rows. A
 * replica's position stays on its node in any storage engine. */
static bool may_differ(const struct ls_table_name *n)
{
    return strcmp(n->db, "mysql") == 0 && (strstr(n->table, "time_zone") == n->table ||
                                           strstr(n->table, "gtid_slave_pos") == n->table);
}

struct ls_needs ls_existing_rows_needs(const struct ls_sql_text *text,
                                       const struct ls_table_facts *t, bool shares_time)
{
    struct inquiry q = {.text = text, .table = t, .shares_time = shares_time};
    struct ls_alter alter;

    if (!ls_clauses_read_alter(text, &alter)) {
        return q.needs;
    }
    q.needs.rows = t->is_local && !may_differ(&t->name) &&
                   (alter.names_innodb || (alter.names_engine && t->enforces_innodb));
    if (!t->is_innodb && !q.needs.rows) {
        return q.needs;
    }
    ls_clauses_each_fill(text, note_fill, &q);
    q.needs.takes_start = q.numbers && !alter.sets_counter;
    q.needs.counter = q.needs.takes_start && keeps_counter(text, t);
    q.needs.seeds = q.random && !(alter.sets_seeds && alter.copies);
    q.needs.order = (q.numbers || q.random || alter.ignores) && (!t->has_key || t->is_local) &&
                    !ls_clauses_order_by(text, DOCTOR_COLUMN);
    if (q.all_rows || alter.ignores) {
        q.needs.gaps[0] = '\0';
    }
    return q.needs;
}

static bool note_any(void *ctx, const struct ls_fill *fill)
{
    struct inquiry *q = ctx;

    q->all_rows = fill->kind != LS_FILL_TIME || !q->shares_time;
    return !q->all_rows;
}

bool ls_existing_rows_may_need(const struct ls_sql_text *text, bool shares_time)
{
    struct inquiry q = {.shares_time = shares_time};
    struct ls_alter alter;

    ls_clauses_each_fill(text, note_any, &q);
    return ls_clauses_read_alter(text, &alter) &&
           (q.all_rows || alter.ignores || alter.names_engine);
}

/* Replaces the text, which is for free(). */
static void extend(struct ls_sql_text *text,
                   char *(*add)(const struct ls_sql_text *text, const char *words, size_t *len),
                   const char *words)
{
    size_t len = 0;
    char *longer = add(text, words, &len);

    if (longer != NULL) {
        free((char *)text->at);
        text->at = longer;
        text->len = len;
    }
}

/* A copy calls RAND() once for each row. Otherwise the number of calls depends on the algorithm
 * that each node can use. */
char *ls_existing_rows_complete(const struct ls_sql_text *text, const struct ls_needs *needs,
                                uint64_t counter, uint64_t random, size_t *len)
{
    char *copy = ls_alloc(text->len + 1), words[64];

    struct ls_sql_text now = {memcpy(copy, text->at, text->len), text->len, text->sql_mode};
    if (needs->counter) {
        snprintf(words, sizeof(words), "AUTO_INCREMENT=%" PRIu64, counter);
        extend(&now, ls_clauses_add_first, words);
    }
    if (needs->seeds) {
        snprintf(words, sizeof(words), "rand_seed1=%" PRIu64 ", rand_seed2=%" PRIu64,
                 random % SEED_MAX, (random >> 32) % SEED_MAX);
        extend(&now, ls_clauses_add_first, "ALGORITHM=COPY");
        extend(&now, ls_clauses_add_settings, words);
    }
    *len = now.len;
    return (char *)now.at;
}

/* ---- statements ---- */

struct sql {
    char *text;
    size_t len;
};

static void put_byte(struct sql *s, char byte)
{
    if (s->len % BUFSIZ == 0) {
        s->text = ls_resize(s->text, s->len + BUFSIZ + 1);
    }
    s->text[s->len++] = byte;
    s->text[s->len] = '\0';
}

/* Each % in the pattern stands for the name, which is quoted. */
static void put(struct sql *s, const char *pattern, const char *name)
{
    for (; *pattern != '\0'; pattern++) {
        if (*pattern != '%' || name == NULL) {
            put_byte(s, *pattern);
            continue;
        }
        put_byte(s, '`');
        for (const char *at = name; *at != '\0'; at++) {
            if (*at == '`') {
                put_byte(s, '`');
            }
            put_byte(s, *at);
        }
        put_byte(s, '`');
    }
}

static struct sql begin(const char *words, const struct ls_table_name *n)
{
    struct sql s = {};

    put(&s, words, NULL);
    put(&s, " %", n->db);
    put(&s, ".%", n->table);
    return s;
}

static bool has_type(const struct ls_column_facts *c, const char *const *types)
{
    while (*types != NULL && strcmp(c->type, *types) != 0) {
        types++;
    }
    return *types != NULL;
}

static bool is_ordinal(const struct ls_column_facts *c)
{
    static const char *const types[] = {"tinyint", "smallint", "mediumint", "int",       "bigint",
                                        "decimal", "date",     "datetime",  "timestamp", NULL};

    return has_type(c, types);
}

/* The text of a FLOAT is rounded and hides the sign of a zero, that of a TIMESTAMP repeats when
 * daylight saving time ends, and two values of an ENUM can have one name. */
static const char *exact_value(const struct ls_column_facts *c)
{
    static const char *const floats[] = {"float", "double", NULL}, *const stamps[] = {"timestamp",
                                                                                      NULL};
    static const char *const lists[] = {"enum", "set", NULL};

    return has_type(c, floats)   ? "CONCAT(CAST(% AS DOUBLE), ATAN2(%, -1) < 0)"
           : has_type(c, stamps) ? "CONCAT_WS('/', UNIX_TIMESTAMP(%), % <=> NULL)"
           : has_type(c, lists)  ? "CAST(% AS UNSIGNED)"
                                 : "%";
}

/* ORDER BY takes only columns, compares only their beginnings, and takes 'a' for 'A'. So a digest
 * of the row decides. Rows with equal digests are interchangeable. */
char *ls_existing_rows_sort_begin(const struct ls_table_facts *t)
{
    struct sql s = begin(ALTER_UNCHECKED, &t->name);

    put(&s, " ADD COLUMN " LS_EXISTING_ROWS_SORT_COLUMN " BINARY(32) AS (UNHEX(SHA2(CONCAT('-'",
        NULL);
    for (size_t i = 0; i < t->column_count; i++) {
        if (!t->columns[i].generated) {
            put(&s, ", IFNULL(SHA2(", NULL);
            put(&s, exact_value(&t->columns[i]), t->columns[i].name);
            put(&s, ", 256), '-')", NULL);
        }
    }
    put(&s, "), 256))) VIRTUAL INVISIBLE, ALGORITHM=DEFAULT", NULL);
    return s.text;
}

/* Times and then numbers come before the digest, so that a log is numbered by its time and a table
 * that has lost its key mostly by that. Every server sorts these alike. The zeros and NULLs of a
 * column that is numbered come last, or they would get numbers that later rows have. */
char *ls_existing_rows_sort_end(const struct ls_table_facts *t, const struct ls_needs *needs)
{
    static const char *const times[] = {"date", "datetime", "timestamp", NULL};
    const struct ls_column_facts *numbered = ls_existing_rows_column(t, needs->numbered);
    struct sql s = begin(ALTER_UNCHECKED, &t->name);
    size_t count = 0;

    put(&s, " DROP COLUMN " LS_EXISTING_ROWS_SORT_COLUMN ", ALGORITHM=COPY, ORDER BY ", NULL);
    if (numbered != NULL && is_ordinal(numbered)) {
        put(&s, "% DESC, ", numbered->name);
    }
    for (int pass = 0; pass < 2; pass++) {
        for (size_t i = 0; i < t->column_count && count < SORT_COLUMNS_MAX; i++) {
            const struct ls_column_facts *c = &t->columns[i];

            if (!c->generated && c != numbered && is_ordinal(c) &&
                has_type(c, times) == (pass == 0)) {
                put(&s, "%, ", c->name);
                count++;
            }
        }
    }
    put(&s, LS_EXISTING_ROWS_SORT_COLUMN, NULL);
    return s.text;
}

char *ls_existing_rows_sort_undo(const struct ls_table_name *n)
{
    struct sql s = begin(ALTER_UNCHECKED " IF EXISTS", n);

    put(&s, " DROP COLUMN IF EXISTS " LS_EXISTING_ROWS_SORT_COLUMN, NULL);
    return s.text;
}

/* The sum of a hash of each row, to which the expression `salt` is added. */
static void put_digest(struct sql *s, const struct ls_table_facts *t, const char *salt)
{
    put(s, "SUM(CAST(CONV(LEFT(MD5(CONCAT_WS(',', ", NULL);
    put(s, salt, NULL);
    for (size_t i = 0; i < t->column_count; i++) {
        const struct ls_column_facts *c = &t->columns[i];

        if (!c->generated || (t->is_versioned && strcmp(c->type, "timestamp") == 0)) {
            put(s, is_ordinal(c) ? ", IFNULL(CONCAT(" : ", IFNULL(MD5(", NULL);
            put(s, exact_value(c), c->name);
            put(s, "), '-')", NULL);
        }
    }
    put(s, t->hides_period ? ", UNIX_TIMESTAMP(row_start), UNIX_TIMESTAMP(row_end)" : "", NULL);
    put(s, ")), 16), 16, 10) AS UNSIGNED))", NULL);
}

/* Without an index, the query reads the rows in the order in which ALTER TABLE does. */
struct ls_copies_question ls_existing_rows_question(const struct ls_table_facts *t,
                                                    const struct ls_needs *needs)
{
    struct sql s = {};

    put(&s, LS_EXISTING_ROWS_SETTINGS "SELECT CONCAT_WS(':', CONCAT_WS('/', COUNT(*)", NULL);
    if (needs->rows) {
        put(&s, ", ", NULL);
        put_digest(&s, t, "0");
    }
    put(&s, ")", NULL);
    if (needs->order) {
        put(&s, ", ", NULL);
        put_digest(&s, t, "ROWNUM()");
    }
    put(&s, ") FROM %", t->name.db);
    put(&s, ".%", t->name.table);
    put(&s, t->is_versioned ? " FOR SYSTEM_TIME ALL USE INDEX ()" : " USE INDEX ()", NULL);
    return (struct ls_copies_question){t->name, !needs->rows, s.text};
}

enum ls_copies ls_existing_rows_compare(const char *a, const char *b)
{
    return strcmp(a, b) == 0                         ? LS_COPIES_EQUAL
           : strncmp(a, b, strcspn(a, ":") + 1) == 0 ? LS_COPIES_OTHER_ORDER
                                                     : LS_COPIES_OTHER_ROWS;
}

bool ls_existing_rows_is_sort(const char *text, size_t len)
{
    const struct ls_sql_text t = {text, len, 0};

    return memmem(text, len, LS_EXISTING_ROWS_SORT_COLUMN, strlen(LS_EXISTING_ROWS_SORT_COLUMN)) !=
               NULL &&
           ls_clauses_order_by(&t, LS_EXISTING_ROWS_SORT_COLUMN) &&
           ls_clauses_drop(&t, LS_EXISTING_ROWS_SORT_COLUMN);
}

/* A fraction or a negative number can become a zero with the column's new type. */
char *ls_existing_rows_rows_query(const struct ls_table_facts *t, const char *gaps)
{
    struct sql s = begin("SELECT 1 FROM", &t->name);

    put(&s, t->is_versioned ? " FOR SYSTEM_TIME ALL" : "", NULL);
    put(&s, gaps[0] != '\0' ? " WHERE IFNULL(% < 1, 1)" : "", gaps);
    put(&s, " LIMIT 1", NULL);
    return s.text;
}

char *ls_existing_rows_columns_query(const struct ls_table_name *n)
{
    return begin("SHOW COLUMNS FROM", n).text;
}
