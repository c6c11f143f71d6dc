/* Finds the kind of a statement with statement.h, and then reads the names that this kind has. */
#include "plugin/provider/mariadb/server/objects.h"

#include "plugin/binlog/events.h"
#include "plugin/provider/mariadb/formats/summary.h"
#include "plugin/provider/mariadb/server/definitions.h"
#include "plugin/provider/mariadb/server/symbols.h"
#include "plugin/sql/statement.h"

#include "plugin/sql/token.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/text.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define WORDS(...) ((const char *const[]){__VA_ARGS__, NULL})

/* ---- tokens ---- */

struct scan {
    const struct ls_object_source *source;
    ls_object_fn *fn;
    void *ctx;
    enum ls_sql_backslash backslash;
    const char *at, *end;
    struct ls_sql_token token; /* the one at `at` */
};

/* Moves past `size` bytes, and the blanks and comments after them. The content of an executable
 * comment counts. */
static void advance(struct scan *s, size_t size)
{
    s->at += size;
    s->token = ls_sql_next(&s->at, s->end, s->backslash, LS_SQL_EXECUTABLE_IS_CODE);
}

static bool is_one_of(const struct scan *s, const char *const *words)
{
    for (; *words != NULL; words++) {
        if (strlen(*words) == s->token.size && strncasecmp(s->at, *words, s->token.size) == 0) {
            return true;
        }
    }
    return false;
}

static bool skip(struct scan *s, const char *const *words)
{
    bool found = is_one_of(s, words);

    if (found) {
        advance(s, s->token.size);
    }
    return found;
}

/* Moves behind the next of these words that is outside of parentheses. */
static bool seek(struct scan *s, const char *const *words)
{
    for (int depth = 0; s->token.kind != LS_SQL_END; advance(s, s->token.size)) {
        if (depth == 0 && skip(s, words)) {
            return true;
        }
        depth += (*s->at == '(') - (*s->at == ')');
    }
    return false;
}

static void skip_condition(struct scan *s)
{
    if (skip(s, WORDS("IF"))) {
        (void)skip(s, WORDS("NOT"));
        (void)skip(s, WORDS("EXISTS"));
    }
}

/* One name or string, without its quotes. */
static bool take_name(struct scan *s, char *out, size_t size)
{
    if (s->token.kind != LS_SQL_QUOTED && s->token.kind != LS_SQL_WORD) {
        return false;
    }
    bool fits = ls_sql_unquote(s->at, s->token.size, s->backslash, out, size) < size;
    advance(s, s->token.size);
    if (!fits) {
        out[0] = '\0';
    }
    return fits;
}

/* ---- names ---- */

static void found(const struct scan *s, enum ls_object_kind kind, const char *scope,
                  const char *name)
{
    struct ls_object o;

    if (ls_object_init(&o, kind, scope, name)) {
        s->fn(s->ctx, &o);
    }
}

static void take_global(struct scan *s, enum ls_object_kind kind)
{
    char name[LS_OBJECT_NAME_SIZE];

    skip_condition(s);
    if (take_name(s, name, sizeof(name))) {
        found(s, kind, "", name);
    }
}

static void take_qualified(struct scan *s, enum ls_object_kind kind)
{
    char first[LS_OBJECT_NAME_SIZE], second[LS_OBJECT_NAME_SIZE];

    skip_condition(s);
    if (!take_name(s, first, sizeof(first))) {
        return;
    }
    if (!skip(s, WORDS("."))) {
        found(s, kind, s->source->db, first);
    } else if (take_name(s, second, sizeof(second))) {
        found(s, kind, first, second);
    }
}

/* After the '@'. A host without quotes may have dots. The server stores hosts in lower case. */
static bool take_host(struct scan *s, char out[LS_OBJECT_SCOPE_SIZE])
{
    size_t len = 0;

    while (s->at + len < s->end && ls_text_is_word(s->at[len], "._$")) {
        len++;
    }
    if (len > 0) {
        snprintf(out, LS_OBJECT_SCOPE_SIZE, "%.*s", (int)len, s->at);
        advance(s, len);
    } else if (!take_name(s, out, LS_OBJECT_SCOPE_SIZE)) {
        return false;
    }
    for (char *c = out; *c != '\0'; c++) {
        *c = (*c & 0x80) == 0 ? (char)tolower(*c) : *c;
    }
    return true;
}

static void found_invoker(const struct scan *s)
{
    if (s->source->user[0] != '\0') {
        found(s, LS_OBJECT_ACCOUNT, s->source->host[0] != '\0' ? s->source->host : "%",
              s->source->user);
    }
}

static void take_account(struct scan *s)
{
    char user[LS_OBJECT_NAME_SIZE], host[LS_OBJECT_SCOPE_SIZE] = "";

    if (skip(s, WORDS("CURRENT_USER", "CURRENT_ROLE"))) {
        found_invoker(s);
    } else if (take_name(s, user, sizeof(user)) && (!skip(s, WORDS("@")) || take_host(s, host))) {
        found(s, LS_OBJECT_ACCOUNT, host[0] != '\0' ? host : "%", user);
    }
}

/* No password follows one of these words. */
static void take_accounts(struct scan *s)
{
    skip_condition(s);
    do {
        take_account(s);
    } while (seek(s, WORDS(",", "TO", "ADMIN")) && !is_one_of(s, WORDS("OPTION")));
}

static void take_database(struct scan *s, bool alters)
{
    if (alters &&
        is_one_of(s, WORDS("DEFAULT", "CHARACTER", "CHAR", "CHARSET", "COLLATE", "COMMENT"))) {
        found(s, LS_OBJECT_DATABASE, "", s->source->db);
    } else {
        take_global(s, LS_OBJECT_DATABASE);
    }
}

struct noted {
    const struct scan *scan;
    enum ls_object_kind kind;
};

static void found_noted(void *ctx, const char *schema, const char *table)
{
    const struct noted *n = ctx;

    found(n->scan, n->kind, schema, table);
}

static void take_noted(const struct scan *s, enum ls_object_kind kind)
{
    ls_note_each(s->source->note, s->source->note_size, found_noted, &(struct noted){s, kind});
}

/* ---- statements ---- */

/* Moves behind the word that names the kind. A definer's names may be the same words. grants: the
 * server may give the definer privileges on the object (automatic_sp_privileges). */
static void seek_kind(struct scan *s, const char *kind, bool grants)
{
    char user[LS_OBJECT_NAME_SIZE], host[LS_OBJECT_SCOPE_SIZE];

    while (s->token.kind != LS_SQL_END && !skip(s, WORDS(kind))) {
        if (!skip(s, WORDS("DEFINER"))) {
            advance(s, s->token.size);
        } else if (skip(s, WORDS("=")) && take_name(s, user, sizeof(user)) && skip(s, WORDS("@")) &&
                   take_host(s, host) && grants) {
            found(s, LS_OBJECT_ACCOUNT, host, user);
        }
    }
}

/* A rename moves the triggers too. The note of an ALTER TABLE lacks the new name. */
static void take_renamed(struct scan *s)
{
    if (skip(s, WORDS("RENAME"))) {
        take_noted(s, LS_OBJECT_TRIGGERS);
    }
    while (seek(s, WORDS("RENAME"))) {
        if (!is_one_of(s, WORDS("COLUMN", "INDEX", "KEY"))) {
            (void)skip(s, WORDS("TO", "AS", "="));
            struct scan again = *s;

            take_qualified(s, LS_OBJECT_TABLE);
            take_qualified(&again, LS_OBJECT_TRIGGERS);
            take_noted(s, LS_OBJECT_TRIGGERS);
        }
    }
}

static void take_definition(struct scan *s, const struct ls_statement_subject *subject)
{
    const char *kind = subject->kind;
    const bool drops = strcmp(subject->verb, "DROP") == 0;

    if (strncmp(kind, "TABLE", strlen("TABLE")) == 0 || strcmp(kind, "INDEX ON") == 0 ||
        strcmp(kind, "SEQUENCE") == 0) {
        take_noted(s, LS_OBJECT_TABLE);
        take_renamed(s);
        return;
    }
    if (strcmp(kind, "TRIGGER") == 0) {
        take_noted(s, LS_OBJECT_TRIGGERS);
        return;
    }
    seek_kind(s, kind, strcmp(kind, "PROCEDURE") == 0 || strcmp(kind, "FUNCTION") == 0);
    if (strcmp(kind, "VIEW") == 0) {
        do {
            take_qualified(s, LS_OBJECT_TABLE);
        } while (drops && skip(s, WORDS(",")));
    } else if (strcmp(kind, "DATABASE") == 0 || strcmp(kind, "SCHEMA") == 0) {
        take_database(s, strcmp(subject->verb, "ALTER") == 0);
    } else if (strcmp(kind, "USER") == 0 || strcmp(kind, "ROLE") == 0) {
        take_accounts(s);
    } else if (strcmp(kind, "SERVER") == 0) {
        take_global(s, LS_OBJECT_SERVER);
    } else if (strcmp(kind, "EVENT") == 0) {
        take_qualified(s, LS_OBJECT_EVENT);
        if (seek(s, WORDS("RENAME", "DO")) && skip(s, WORDS("TO"))) {
            take_qualified(s, LS_OBJECT_EVENT);
        }
    } else if (kind[0] != '\0') {
        if (strcmp(kind, "PACKAGE") == 0) {
            (void)skip(s, WORDS("BODY"));
        }
        take_qualified(s, LS_OBJECT_ROUTINE);
    }
}

/* SET PASSWORD and SET DEFAULT ROLE. */
static void take_setting(struct scan *s)
{
    if (seek(s, WORDS("FOR"))) {
        take_account(s);
    } else {
        found_invoker(s);
    }
}

static void take_statement(struct scan *s)
{
    struct ls_statement_subject subject;

    advance(s, 0);
    while (skip(s, WORDS("SET"))) {
        if (!skip(s, WORDS("STATEMENT"))) {
            take_setting(s);
            return;
        }
        (void)seek(s, WORDS("FOR"));
    }
    if (is_one_of(s, WORDS("CREATE", "ALTER", "DROP", "RENAME"))) {
        ls_statement_subject(s->at, (size_t)(s->end - s->at), &subject);
        take_definition(s, &subject);
    } else if (skip(s, WORDS("GRANT", "REVOKE")) && seek(s, WORDS("TO", "FROM"))) {
        take_accounts(s);
    } else if (skip(s, WORDS("INSTALL", "UNINSTALL")) && skip(s, WORDS("PLUGIN", "SONAME"))) {
        take_global(s, LS_OBJECT_PLUGIN);
    }
}

/* Whether a backslash escapes depends on sql_mode, so such a text is read in both ways. */
void ls_objects_of_text(const struct ls_object_source *source, ls_object_fn *fn, void *ctx)
{
    struct scan s = {
        source, fn, ctx, LS_SQL_BACKSLASH_ESCAPES, source->text, source->text + source->len, {0}};
    struct scan plain = s;

    take_statement(&s);
    if (memchr(source->text, '\\', (size_t)(s.at - source->text)) != NULL) {
        plain.backslash = LS_SQL_BACKSLASH_PLAIN;
        take_statement(&plain);
    }
}

/* The text in the server's own character set, for free(). NULL: it is to be read as it is. */
static char *convert(const char *text, size_t *len, unsigned collation)
{
    const struct ls_symbols *s = &ls_symbols;
    bool ascii = true;
    unsigned errors = 0;

    for (size_t i = 0; i < *len && ascii; i++) {
        ascii = (text[i] & 0x80) == 0;
    }
    const void *charset = ascii || s->charset == NULL ? NULL : s->charset(collation, 0);
    if (charset == NULL || *len > UINT32_MAX / LS_UTF8MB3_BYTES || s->convert == NULL ||
        s->utf8mb3 == NULL) {
        return NULL;
    }
    char *copy = malloc(LS_UTF8MB3_BYTES * *len);
    LS_ASSERT(copy != NULL);
    *len = s->convert(copy, (unsigned)(LS_UTF8MB3_BYTES * *len), s->utf8mb3, text, (unsigned)*len,
                      charset, &errors);
    return copy;
}

void ls_objects_of_events(const void *events, size_t size, const void *note, size_t note_size,
                          ls_object_fn *fn, void *ctx)
{
    struct ls_query_session session;
    char db[UINT8_MAX + 1];
    struct ls_query q;

    if (!ls_summary_statement(events, size, &q, &session)) {
        return;
    }
    snprintf(db, sizeof(db), "%.*s", (int)q.db_len, q.db);
    char *converted = convert(q.text, &q.len, session.client);
    ls_objects_of_text(&(struct ls_object_source){converted != NULL ? converted : q.text, q.len, db,
                                                  session.user, session.host, note, note_size},
                       fn, ctx);
    free(converted);
    free(q.inflated);
}
