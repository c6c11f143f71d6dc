/* Walks over a statement's tokens, and counts its parentheses. The server has parsed it before. */
#include "plugin/sql/clauses.h"

#include "plugin/sql/token.h"
#include "wsrep/base/assert.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define NAME_SIZE 256
#define COLLATE " COLLATE "

struct scan {
    const struct ls_sql_text *text;
    const char *at; /* the current token */
    size_t size;
    enum ls_sql_kind kind;
    size_t depth;   /* a parenthesis belongs to what it encloses */
    bool qualified; /* it follows a dot, so it is no keyword */
};

static bool is_mark(const struct scan *s, char mark)
{
    return s->kind == LS_SQL_MARK && *s->at == mark;
}

static bool is_spelt(const struct scan *s, const char *word)
{
    return s->kind == LS_SQL_WORD && s->size == strlen(word) &&
           strncasecmp(s->at, word, s->size) == 0;
}

static bool is(const struct scan *s, const char *keyword)
{
    return !s->qualified && is_spelt(s, keyword);
}

/* The keyword of the list that the token is, or NULL. */
static const char *one_of(const struct scan *s, const char *const *keywords)
{
    while (*keywords != NULL && !is(s, *keywords)) {
        keywords++;
    }
    return *keywords;
}

/* The content of an executable comment counts, whatever version it names. */
static bool next(struct scan *s)
{
    const char *end = s->text->at + s->text->len;
    const bool plain = (s->text->sql_mode & LS_MODE_NO_BACKSLASH_ESCAPES) != 0;

    s->qualified = is_mark(s, '.');
    s->depth -= is_mark(s, ')') && s->depth > 0;
    s->at += s->size;
    struct ls_sql_token t =
        ls_sql_next(&s->at, end, plain ? LS_SQL_BACKSLASH_PLAIN : LS_SQL_BACKSLASH_ESCAPES,
                    LS_SQL_EXECUTABLE_IS_CODE);
    if (t.kind == LS_SQL_QUOTED && *s->at == '"' &&
        (s->text->sql_mode & LS_MODE_ANSI_QUOTES) != 0) {
        t = ls_sql_token_at(s->at, end, LS_SQL_BACKSLASH_PLAIN);
    }
    s->size = t.size;
    s->kind = t.kind;
    s->depth += is_mark(s, '(');
    return s->kind != LS_SQL_END;
}

/* At the first token. */
static struct scan begin(const struct ls_sql_text *text)
{
    struct scan s = {.text = text, .at = text->at};

    next(&s);
    return s;
}

static struct scan peek(const struct scan *s)
{
    struct scan ahead = *s;

    next(&ahead);
    return ahead;
}

static bool skip(struct scan *s, const char *keyword)
{
    bool found = is(s, keyword);

    if (found) {
        next(s);
    }
    return found;
}

/* ---- columns that are filled ---- */

/* The test prevent_functions calls each function that the server accepts in a default. */
static const char *unrepeatable_source(const struct scan *s)
{
    static const char *const calls[] = {"UUID",
                                        "UUID_SHORT",
                                        "UUID_V4",
                                        "UUID_V7",
                                        "SYS_GUID",
                                        "RANDOM_BYTES",
                                        "ENCRYPT",
                                        "DES_ENCRYPT",
                                        "DES_DECRYPT",
                                        "SYSDATE",
                                        "USER",
                                        "SESSION_USER",
                                        "SYSTEM_USER",
                                        "CONNECTION_ID",
                                        "NEXTVAL",
                                        "LASTVAL",
                                        "SETVAL",
                                        "VERSION",
                                        "ROW_COUNT",
                                        "FOUND_ROWS",
                                        "LOAD_FILE",
                                        "LAST_INSERT_ID",
                                        "WSREP_LAST_SEEN_GTID",
                                        "WSREP_LAST_WRITTEN_GTID",
                                        NULL};
    static const char *const bare[] = {"CURRENT_USER", "CURRENT_ROLE", "SYSDATE", NULL};
    static const char *const steps[] = {"NEXT", "PREVIOUS", NULL};
    const struct scan ahead = peek(s);

    if (is_mark(s, '@')) {
        return "a variable";
    }
    if ((one_of(s, steps) != NULL && is(&ahead, "VALUE")) ||
        (s->qualified && (is_spelt(s, "NEXTVAL") || is_spelt(s, "CURRVAL")))) {
        return "a sequence";
    }
    return is_mark(&ahead, '(') && one_of(s, calls) != NULL ? one_of(s, calls) : one_of(s, bare);
}

static const char *time_source(const struct scan *s)
{
    static const char *const calls[] = {"NOW", "CURDATE", "CURTIME", "UNIX_TIMESTAMP", NULL};
    static const char *const bare[] = {"CURRENT_TIMESTAMP", "CURRENT_DATE",  "CURRENT_TIME",
                                       "LOCALTIMESTAMP",    "LOCALTIME",     "UTC_DATE",
                                       "UTC_TIME",          "UTC_TIMESTAMP", NULL};
    const struct scan ahead = peek(s);

    return is_mark(&ahead, '(') && one_of(s, calls) != NULL ? one_of(s, calls) : one_of(s, bare);
}

struct column {
    bool numbered, random;
    const char *unrepeatable, *time;
};

/* From a column's name to the comma or parenthesis that ends its definition. */
static struct column read_column(struct scan *s)
{
    static const char *const counters[] = {"AUTO_INCREMENT", "SERIAL", NULL};
    static const char *const before_name[] = {"AFTER", "REFERENCES", NULL};
    static const char *const after_default[] = {"CHECK", "CONSTRAINT", "ON", "PARTITION", NULL};
    const size_t depth = s->depth;
    struct column c = {0};
    bool in_default = false;

    while (next(s) && !(s->depth == depth && (is_mark(s, ',') || is_mark(s, ')')))) {
        if (s->depth == depth && one_of(s, before_name) != NULL) {
            in_default = false;
            next(s);
        } else if (s->depth == depth && (is(s, "DEFAULT") || one_of(s, after_default) != NULL)) {
            in_default = is(s, "DEFAULT");
        } else if (s->depth == depth && one_of(s, counters) != NULL) {
            c.numbered = true;
        } else if (in_default) {
            c.unrepeatable = c.unrepeatable != NULL ? c.unrepeatable : unrepeatable_source(s);
            const struct scan ahead = peek(s);
            c.random = c.random || (is(s, "RAND") && is_mark(&ahead, '('));
            c.time = c.time != NULL ? c.time : time_source(s);
        }
    }
    return c;
}

struct walk {
    bool (*fn)(void *ctx, const struct ls_fill *fill);
    void *ctx;
    bool adds, ended;
};

static void found(struct walk *w, struct ls_fill fill, enum ls_fill_kind kind, const char *source)
{
    fill.kind = kind;
    fill.source = source;
    w->ended = w->ended || !w->fn(w->ctx, &fill);
}

static void found_default(struct walk *w, struct ls_fill fill, const struct column *c)
{
    if (c->unrepeatable != NULL) {
        found(w, fill, LS_FILL_UNREPEATABLE, c->unrepeatable);
    }
    if (c->time != NULL) {
        found(w, fill, LS_FILL_TIME, c->time);
    }
    if (c->random) {
        found(w, fill, LS_FILL_RANDOM, "RAND");
    }
}

static bool skip_condition(struct scan *s)
{
    skip(s, "COLUMN");
    return skip(s, "IF") && (skip(s, "EXISTS") || (skip(s, "NOT") && skip(s, "EXISTS")));
}

static void read_new_column(struct scan *s, struct walk *w, bool if_missing)
{
    static const char *const others[] = {"CONSTRAINT", "INDEX",    "KEY",     "UNIQUE",
                                         "PRIMARY",    "FOREIGN",  "SPATIAL", "CHECK",
                                         "PARTITION",  "FULLTEXT", NULL};
    const struct ls_fill fill = {.column = s->at, .column_len = s->size, .if_missing = if_missing};
    const bool is_column = one_of(s, others) == NULL;
    const struct column c = read_column(s);

    if (is_column && c.numbered) {
        found(w, fill, LS_FILL_NUMBERS, "AUTO_INCREMENT");
    } else if (is_column) {
        found_default(w, fill, &c);
    }
}

static void read_addition(struct scan *s, struct walk *w)
{
    bool if_missing = skip_condition(s);

    w->adds = true;
    if (!is_mark(s, '(')) {
        read_new_column(s, w, if_missing);
        return;
    }
    do {
        next(s);
        read_new_column(s, w, if_missing);
    } while (is_mark(s, ','));
}

/* The column may be one that the statement has added, and then gets this default. */
static void read_change(struct scan *s, struct walk *w, bool renames)
{
    skip_condition(s);
    struct ls_fill fill = {.column = s->at, .column_len = s->size};

    if (renames) {
        next(s);
    }
    const struct column c = read_column(s);
    if (c.numbered) {
        found(w, fill, LS_FILL_GAPS, "AUTO_INCREMENT");
    } else if (w->adds) {
        fill.if_missing = true;
        found_default(w, fill, &c);
    }
}

static bool is_number(const struct scan *s)
{
    size_t digits = 0;

    while (digits < s->size && s->at[digits] >= '0' && s->at[digits] <= '9') {
        digits++;
    }
    return digits > 0 && digits == s->size;
}

/* At the name of a variable in SET STATEMENT. */
static bool gets_number(struct scan s, uint64_t *number)
{
    if (!next(&s) || !is_mark(&s, '=') || !next(&s) || !is_number(&s)) {
        return false;
    }
    *number = 0;
    for (size_t i = 0; i < s.size; i++) {
        *number = *number * 10 + (uint64_t)(s.at[i] - '0');
    }
    return next(&s) && (is_mark(&s, ',') || is(&s, "FOR"));
}

/* Moves past the table's name, which may be MODIFY. */
static bool read_head(struct scan *s, struct ls_alter *out)
{
    bool seed1 = false, seed2 = false;

    *out = (struct ls_alter){0};
    for (; s->kind != LS_SQL_END && !skip(s, "TABLE"); next(s)) {
        out->ignores = out->ignores || is(s, "IGNORE");
        seed1 = is(s, "rand_seed1") ? gets_number(*s, &out->seeds[0]) : seed1;
        seed2 = is(s, "rand_seed2") ? gets_number(*s, &out->seeds[1]) : seed2;
    }
    out->sets_seeds = seed1 && seed2;
    skip_condition(s);
    const struct scan ahead = peek(s);
    if (is_mark(&ahead, '.')) {
        out->db = s->at;
        out->db_len = s->size;
        next(s);
    }
    if (is_mark(s, '.')) {
        next(s);
    }
    out->table = s->at;
    out->table_len = s->size;
    next(s);
    return out->table_len > 0;
}

/* At the first clause. */
static struct scan begin_clauses(const struct ls_sql_text *text)
{
    struct scan s = begin(text);
    struct ls_alter head;

    read_head(&s, &head);
    return s;
}

static bool names(const struct scan *s, const char *column)
{
    char name[NAME_SIZE];

    return ls_sql_unquote(s->at, s->size, LS_SQL_BACKSLASH_PLAIN, name, sizeof(name)) <
               sizeof(name) &&
           strcasecmp(name, column) == 0;
}

bool ls_clauses_read_alter(const struct ls_sql_text *text, struct ls_alter *out)
{
    struct scan s = begin(text);
    const bool has_table = read_head(&s, out);

    while (s.kind != LS_SQL_END) {
        const bool option = s.depth == 0 && is(&s, "AUTO_INCREMENT");
        const bool algorithm = s.depth == 0 && is(&s, "ALGORITHM");
        const bool engine = is(&s, "ENGINE"); /* of the table, or of a partition */
        next(&s);
        const struct scan value = is_mark(&s, '=') ? peek(&s) : s;
        out->sets_counter = out->sets_counter || (option && (is_mark(&s, '=') || is_number(&s)));
        if (algorithm) {
            out->copies = names(&value, "COPY");
        } else if (engine) {
            out->names_engine = true;
            out->names_innodb = out->names_innodb || names(&value, "InnoDB") ||
                                names(&value, "innobase") || names(&value, "DEFAULT");
        }
    }
    return has_table;
}

bool ls_clauses_drop(const struct ls_sql_text *text, const char *column)
{
    static const char *const others[] = {"PRIMARY", "KEY",     "INDEX",     "FOREIGN", "CONSTRAINT",
                                         "CHECK",   "DEFAULT", "PARTITION", NULL};

    for (struct scan s = begin_clauses(text); s.kind != LS_SQL_END; next(&s)) {
        if (s.depth == 0 && skip(&s, "DROP") && one_of(&s, others) == NULL) {
            skip_condition(&s);
            if (names(&s, column)) {
                return true;
            }
        }
    }
    return false;
}

bool ls_clauses_order_by(const struct ls_sql_text *text, const char *column)
{
    bool in_list = false;

    for (struct scan s = begin_clauses(text); s.kind != LS_SQL_END; next(&s)) {
        in_list = in_list || (s.depth == 0 && skip(&s, "ORDER") && skip(&s, "BY"));
        if (in_list && names(&s, column)) {
            return true;
        }
    }
    return false;
}

void ls_clauses_each_fill(const struct ls_sql_text *text,
                          bool (*fn)(void *ctx, const struct ls_fill *fill), void *ctx)
{
    struct walk w = {.fn = fn, .ctx = ctx};

    for (struct scan s = begin_clauses(text); !w.ended && s.kind != LS_SQL_END; next(&s)) {
        if (s.depth > 0) {
            continue;
        }
        if (skip(&s, "ADD")) {
            read_addition(&s, &w);
        } else if (skip(&s, "CHANGE")) {
            read_change(&s, &w, true);
        } else if ((skip(&s, "ALTER") || skip(&s, "MODIFY")) &&
                   !is_mark(&s, ',')) { /* or else a column of that name */
            read_change(&s, &w, false);
        }
    }
}

bool ls_clauses_have_parameter(const struct ls_sql_text *text)
{
    struct scan s = begin(text);

    while (!is_mark(&s, '?') && next(&s)) {
    }
    return s.kind != LS_SQL_END;
}

/* ---- collations ---- */

bool ls_clauses_name_charset(const struct ls_sql_text *text)
{
    static const char *const words[] = {"CHARSET",  "CHARACTER", "COLLATE", "NATIONAL", "NCHAR",
                                        "NVARCHAR", "UNICODE",   "ASCII",   "CONVERT",  NULL};
    struct scan s = begin(text);

    while (one_of(&s, words) == NULL) {
        bool is_char = is(&s, "CHAR");
        if (!next(&s) || (is_char && is(&s, "SET"))) {
            break;
        }
    }
    return s.kind != LS_SQL_END;
}

/* A column's definition is a scope. So are all options of the table together, which is scope 0:
 * commas may stand between them. A scope is named by the offset at which it begins. */
struct scopes {
    struct scan scan;
    size_t *open; /* for each depth */
};

static size_t scope_of(struct scopes *c)
{
    static const char *const of_column[] = {"ADD", "MODIFY", "CHANGE", NULL};
    const struct scan *s = &c->scan;
    const size_t here = (size_t)(s->at - s->text->at) + 1;

    if (is_mark(s, '(') || (s->depth == 0 && one_of(s, of_column) != NULL)) {
        c->open[s->depth] = here;
    } else if (is_mark(s, ',')) {
        c->open[s->depth] = s->depth == 0 ? 0 : here;
    }
    return c->open[s->depth];
}

/* Moves to the name in CHARACTER SET [=] name, if that stands here. */
static bool find_charset(struct scan *s)
{
    if (!skip(s, "CHARSET") && !((skip(s, "CHARACTER") || skip(s, "CHAR")) && skip(s, "SET"))) {
        return false;
    }
    return !is_mark(s, '=') || next(s);
}

/* A collation's name begins with that of its character set. */
static const char *collation_for(const struct scan *s, const char *const *collations, size_t count)
{
    const size_t quote = s->kind == LS_SQL_QUOTED && s->size >= 2;
    const char *name = s->at + quote;
    size_t len = s->size - 2 * quote;

    if (len == strlen("utf8") && strncasecmp(name, "utf8", len) == 0) {
        name = "utf8mb3";
        len = strlen(name);
    }
    for (size_t i = 0; i < count; i++) {
        if (strlen(collations[i]) > len && strncasecmp(collations[i], name, len) == 0 &&
            collations[i][len] == '_') {
            return collations[i];
        }
    }
    return NULL;
}

static char *grow(char *text, size_t *len, const char *more, size_t more_len)
{
    text = realloc(text, *len + more_len + 1);
    LS_ASSERT(text != NULL);
    memcpy(text + *len, more, more_len);
    *len += more_len;
    text[*len] = '\0';
    return text;
}

char *ls_clauses_add_collations(const struct ls_sql_text *text, const char *const *collations,
                                size_t count, size_t *len)
{
    bool *collated = calloc(text->len + 1, sizeof(*collated));
    struct scopes c = {begin(text), calloc(text->len + 1, sizeof(*c.open))};
    const char *copied = text->at;
    char *copy = NULL;

    LS_ASSERT(collated != NULL && c.open != NULL);
    for (; c.scan.kind != LS_SQL_END; next(&c.scan)) {
        size_t scope = scope_of(&c);
        collated[scope] |= is(&c.scan, "COLLATE") || (scope != 0 && is(&c.scan, "BINARY"));
    }
    *len = 0;
    c.open[0] = 0;
    for (c.scan = begin(text); c.scan.kind != LS_SQL_END; next(&c.scan)) {
        struct scan name = c.scan;
        const char *collation = !collated[scope_of(&c)] && find_charset(&name)
                                    ? collation_for(&name, collations, count)
                                    : NULL;
        if (collation != NULL && name.at >= copied) {
            copy = grow(copy, len, copied, (size_t)(name.at - copied) + name.size);
            copy = grow(copy, len, COLLATE, strlen(COLLATE));
            copy = grow(copy, len, collation, strlen(collation));
            copy = grow(copy, len, " ", 1);
            copied = name.at + name.size;
        }
    }
    free(collated);
    free(c.open);
    return copy != NULL ? grow(copy, len, copied, (size_t)(text->at + text->len - copied)) : NULL;
}

/* ---- settings and clauses that are added ---- */

/* Of nested SET STATEMENT only the inner one has an effect, so its list is extended. */
char *ls_clauses_add_settings(const struct ls_sql_text *text, const char *settings, size_t *len)
{
    struct scan s = begin(text);
    const bool has_own = skip(&s, "SET") && is(&s, "STATEMENT");
    const size_t head = has_own ? (size_t)(s.at - text->at) + s.size : 0;
    const char *before = has_own ? " " : "SET STATEMENT ", *after = has_own ? "," : " FOR ";

    *len = 0;
    char *copy = grow(NULL, len, text->at, head);
    copy = grow(copy, len, before, strlen(before));
    copy = grow(copy, len, settings, strlen(settings));
    copy = grow(copy, len, after, strlen(after));
    return grow(copy, len, text->at + head, text->len - head);
}

char *ls_clauses_add_first(const struct ls_sql_text *text, const char *clause, size_t *len)
{
    struct scan s = begin(text);
    struct ls_alter head;

    if (!read_head(&s, &head)) {
        return NULL;
    }
    const char *end = head.table + head.table_len;
    if (is(&s, "NOWAIT") || skip(&s, "WAIT")) {
        end = s.at + s.size;
    }
    *len = 0;
    char *copy = grow(NULL, len, text->at, (size_t)(end - text->at));
    copy = grow(copy, len, " ", 1);
    copy = grow(copy, len, clause, strlen(clause));
    copy = grow(copy, len, ",", 1);
    return grow(copy, len, end, (size_t)(text->at + text->len - end));
}
