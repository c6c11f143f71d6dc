/* Walks over a statement's tokens, and counts its parentheses. The server has parsed it before. */
#include "plugin/provider/mariadb/clauses.h"

#include "wsrep/base/assert.h"
#include "wsrep/base/sql.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define MODE_ANSI_QUOTES (1ULL << 2)
#define MODE_NO_BACKSLASH_ESCAPES (1ULL << 20)
#define DIGEST_COLUMN "lockstep_row_order"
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
    const bool plain = (s->text->sql_mode & MODE_NO_BACKSLASH_ESCAPES) != 0;

    s->qualified = is_mark(s, '.');
    s->depth -= is_mark(s, ')') && s->depth > 0;
    s->at += s->size;
    struct ls_sql_token t =
        ls_sql_next(&s->at, end, plain ? LS_SQL_BACKSLASH_PLAIN : LS_SQL_BACKSLASH_ESCAPES,
                    LS_SQL_EXECUTABLE_IS_CODE);
    if (t.kind == LS_SQL_QUOTED && *s->at == '"' && (s->text->sql_mode & MODE_ANSI_QUOTES) != 0) {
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
                                        "RAND",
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
    bool numbered;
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
            c.time = c.time != NULL ? c.time : time_source(s);
        }
    }
    return c;
}

struct walk {
    bool (*fn)(void *ctx, const struct ls_fill *fill);
    void *ctx;
    bool ordered, adds, ended;
};

static void found(struct walk *w, struct ls_fill fill, enum ls_fill_kind kind, const char *source)
{
    fill.kind = kind;
    fill.source = source;
    w->ended = w->ended || !w->fn(w->ctx, &fill);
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

    if (is_column && c.unrepeatable != NULL) {
        found(w, fill, LS_FILL_UNREPEATABLE, c.unrepeatable);
    } else if (is_column && c.time != NULL) {
        found(w, fill, LS_FILL_TIME, c.time);
    } else if (is_column && c.numbered && !w->ordered) {
        found(w, fill, LS_FILL_NUMBERS, "AUTO_INCREMENT");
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
    if (c.numbered && !w->ordered) {
        found(w, fill, LS_FILL_GAPS, "AUTO_INCREMENT");
    } else if (c.unrepeatable != NULL && w->adds) {
        fill.if_missing = true;
        found(w, fill, LS_FILL_UNREPEATABLE, c.unrepeatable);
    }
}

static bool is_ordered_by_digest(const struct ls_sql_text *text)
{
    for (struct scan s = begin(text); s.kind != LS_SQL_END; next(&s)) {
        if (s.depth == 0 && skip(&s, "ORDER") && skip(&s, "BY") && is(&s, DIGEST_COLUMN)) {
            return true;
        }
    }
    return false;
}

/* Past the table's name, which may be MODIFY. */
static void skip_head(struct scan *s)
{
    while (!skip(s, "TABLE") && next(s)) {
    }
    skip_condition(s);
    next(s);
}

void ls_clauses_each_fill(const struct ls_sql_text *text,
                          bool (*fn)(void *ctx, const struct ls_fill *fill), void *ctx)
{
    struct walk w = {.fn = fn, .ctx = ctx, .ordered = is_ordered_by_digest(text)};
    struct scan s = begin(text);

    for (skip_head(&s); !w.ended && s.kind != LS_SQL_END; next(&s)) {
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

/* ---- settings ---- */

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
