/* See charsets.h. */
#include "plugin/sql/charsets.h"

#include "plugin/sql/head.h"

#include "wsrep/base/assert.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define UTF8 "utf8"
#define MARK_MB3 "/* lockstep: utf8 is utf8mb3 */ "
#define MARK_MB4 "/* lockstep: utf8 is utf8mb4 */ "

enum place {
    PLACE_NONE,
    PLACE_CHARSET,    /* CHARACTER SET name */
    PLACE_EXPRESSION, /* USING name, or _name before a string */
    PLACE_COLLATION,
};

/* Finds the next name of a character set or a collation. CHARSET is not reserved, so it may also be
 * a column, as in "CHANGE charset utf8 TEXT" and "CHECK (charset = 'utf8')". */
static enum place next_place(struct ls_lexer *s, struct ls_lexer *name)
{
    for (; s->size > 0; ls_lexer_next(s)) {
        const enum place place = ls_lexer_is(s, "COLLATE") ? PLACE_COLLATION
                                 : ls_lexer_is(s, "USING") ? PLACE_EXPRESSION
                                                           : PLACE_CHARSET;

        if (ls_lexer_skip(s, "CHANGE COLUMN|CHANGE")) {
            ls_lexer_skip(s, "IF EXISTS");
        } else if (ls_lexer_skip(s, "CHARSET|CHARACTER SET|CHAR SET|COLLATE|USING")) {
            *name = s->depth == 0 && ls_lexer_is_mark(s, '=') ? ls_lexer_peek(s) : *s;
            return place;
        } else if (ls_lexer_is(s, "_" UTF8)) {
            *name = *s;
            name->at++;
            name->size--;
            ls_lexer_next(s);
            return PLACE_EXPRESSION;
        }
    }
    return PLACE_NONE;
}

void ls_charsets_spell_utf8(struct ls_edit *c, struct ls_lexer s, const char *meaning)
{
    const size_t len = strlen(UTF8);
    struct ls_lexer name;

    for (enum place p = next_place(&s, &name); p != PLACE_NONE; p = next_place(&s, &name)) {
        name = ls_lexer_bare(&name);
        if (p == PLACE_COLLATION ? name.size > len && strncasecmp(name.at, UTF8 "_", len + 1) == 0
                                 : ls_lexer_is(&name, UTF8)) {
            ls_edit_replace(c, name.at, len, meaning);
        }
    }
}

bool ls_charsets_name_utf8(const struct ls_sql_text *text)
{
    struct ls_edit c = {.upto = text->at};

    ls_charsets_spell_utf8(&c, ls_lexer_begin(text), "");
    const bool has_any = c.text != NULL;
    free(c.text);
    return has_any;
}

bool ls_charsets_need_mark(const struct ls_sql_text *text)
{
    const struct ls_statement st = ls_statement_parse(text);

    return (st.verb == LS_VERB_CREATE || st.verb == LS_VERB_ALTER) &&
           ls_lexer_is(&st.at_target, "VIEW|TRIGGER|PROCEDURE|FUNCTION|PACKAGE|EVENT|SEQUENCE") &&
           ls_charsets_name_utf8(text);
}

static void append(struct ls_edit *c, const char *more)
{
    ls_edit_append(c, more, strlen(more));
}

char *ls_charsets_add_mark(const struct ls_sql_text *text, bool is_mb4, size_t *len)
{
    struct ls_edit c = {.upto = text->at};

    append(&c, is_mb4 ? MARK_MB4 : MARK_MB3);
    return ls_edit_finish(&c, text->at + text->len, len);
}

/* An applier's SET STATEMENT may stand before it, and a client's comment behind it. */
bool ls_charsets_read_mark(const struct ls_sql_text *text, bool *is_mb4)
{
    const size_t len = (size_t)(ls_statement_parse(text).at_verb.at - text->at);
    const char *mb3 = memmem(text->at, len, MARK_MB3, strlen(MARK_MB3));
    const char *mb4 = memmem(text->at, len, MARK_MB4, strlen(MARK_MB4));

    *is_mb4 = mb4 != NULL && (mb3 == NULL || mb4 < mb3);
    return mb3 != NULL || mb4 != NULL;
}

/* The server takes the bytes of a binary string as they are. */
char *ls_charsets_wrap(const struct ls_sql_text *text, bool is_mb4, size_t *len)
{
    struct ls_edit c = {};

    append(&c, is_mb4 ? "SET STATEMENT old_mode=0" : "SET STATEMENT old_mode='UTF8_IS_UTF8MB3'");
    append(&c, " FOR EXECUTE IMMEDIATE X'");
    for (size_t i = 0; i < text->len; i++) {
        char digits[3];

        snprintf(digits, sizeof(digits), "%02x", (unsigned char)text->at[i]);
        append(&c, digits);
    }
    append(&c, "'");
    *len = c.len;
    return c.text;
}

bool ls_charsets_may_default(const struct ls_sql_text *text)
{
    struct ls_lexer s = ls_lexer_begin(text);

    return ls_lexer_seek(&s, "CHARSET|CHARACTER|CHAR SET|COLLATE|NATIONAL|NCHAR|NVARCHAR|"
                             "UNICODE|ASCII|CONVERT");
}

/* A column's definition is a scope. So are all options of the table together, which is scope 0:
 * commas may stand between them. A scope is named by its distance from the text's end. */
struct scopes {
    struct ls_lexer scan;
    size_t *open; /* for each depth */
};

static size_t scope_of(struct scopes *c)
{
    static const char of_column[] = "ADD|MODIFY|CHANGE";
    const struct ls_lexer *s = &c->scan;
    const size_t here = (size_t)(s->end - s->at);

    if (ls_lexer_is_mark(s, '(') || (s->depth == 0 && ls_lexer_is(s, of_column))) {
        c->open[s->depth] = here;
    } else if (ls_lexer_is_mark(s, ',')) {
        c->open[s->depth] = s->depth == 0 ? 0 : here;
    }
    return c->open[s->depth];
}

/* A collation's name begins with that of its character set. */
static const char *collation_for(const struct ls_lexer *s, const char *const *collations,
                                 size_t count)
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

char *ls_charsets_add_collations(const struct ls_sql_text *text, const char *const *collations,
                                 size_t count, size_t *len)
{
    bool *collated = calloc(text->len + 1, sizeof(*collated));
    struct scopes c = {ls_lexer_begin(text), calloc(text->len + 1, sizeof(*c.open))};
    struct ls_lexer s = c.scan, name;
    struct ls_edit copy = {.upto = text->at};

    LS_ASSERT(collated != NULL && c.open != NULL);
    for (; c.scan.kind != LS_SQL_END; ls_lexer_next(&c.scan)) {
        size_t scope = scope_of(&c);
        collated[scope] |=
            ls_lexer_is(&c.scan, "COLLATE") || (scope != 0 && ls_lexer_is(&c.scan, "BINARY"));
    }
    c.open[0] = 0;
    c.scan = s;
    for (enum place p = next_place(&s, &name); p != PLACE_NONE; p = next_place(&s, &name)) {
        const char *collation = p == PLACE_CHARSET ? collation_for(&name, collations, count) : NULL;
        size_t scope = 0;

        for (; c.scan.at < name.at; ls_lexer_next(&c.scan)) {
            scope = scope_of(&c);
        }
        if (collation != NULL && !collated[scope]) {
            ls_edit_replace(&copy, name.at + name.size, 0, " COLLATE ");
            ls_edit_append(&copy, collation, strlen(collation));
            ls_edit_append(&copy, " ", 1);
        }
    }
    free(collated);
    free(c.open);
    return ls_edit_finish(&copy, text->at + text->len, len);
}
