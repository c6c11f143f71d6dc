/* An option gets another value rather than being left out, so that the commas between options stay
 * right. Comments stay where they are, since an executable one may begin or end anywhere. */
#include "plugin/sql/engines.h"

#include "plugin/sql/edit.h"
#include "plugin/sql/head.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define DEPTH_MAX 64
#define QUERY_IN_PARENTHESES "( SELECT|( WITH|( VALUES|( ("

struct scan {
    struct ls_lexer s;
    struct ls_edit edit;
    const char *default_engine; /* NULL: it is none of the three, like the next */
    const char *engine;
    char named[LS_ENGINES_NAME_SIZE];
    bool in_partitions;
    bool is_alter;
    bool needs_rewording;
};

const char *ls_engines_convertible(const char *name, size_t len)
{
    static const char *const names[][2] = {{"MyISAM", "MyISAM"},
                                           {"Aria", "Aria"},
                                           {"Maria", "Aria"},
                                           {"MEMORY", "MEMORY"},
                                           {"HEAP", "MEMORY"}};

    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        if (len == strlen(names[i][0]) && strncasecmp(name, names[i][0], len) == 0) {
            return names[i][1];
        }
    }
    return NULL;
}

static void replace(struct scan *c, const char *with)
{
    ls_edit_replace(&c->edit, c->s.at, c->s.size, with);
    ls_lexer_next(&c->s);
}

/* From the parenthesis before the columns to the one behind them. */
static void convert_definitions(struct scan *c)
{
    struct ls_lexer *s = &c->s;

    while (s->size > 0 && !(s->depth == 1 && ls_lexer_is_mark(s, ')'))) {
        if (s->depth == 1 && ls_lexer_is(s, "USING HASH")) {
            replace(c, " ");
            replace(c, " ");
        } else {
            ls_lexer_next(s);
        }
    }
}

/* At the value of ENGINE. In parentheses, that word can also be a column. */
static void convert_engine(struct scan *c)
{
    char name[LS_ENGINES_NAME_SIZE] = "";
    const size_t len = ls_lexer_unquote(&c->s, name, sizeof(name));
    const char *engine =
        strcasecmp(name, "DEFAULT") == 0 ? c->default_engine : ls_engines_convertible(name, len);

    if (engine != NULL || c->s.depth == 0 || strcasecmp(name, "InnoDB") == 0) {
        c->engine = engine;
        snprintf(c->named, sizeof(c->named), "%s", strcasecmp(name, "DEFAULT") != 0 ? name : "");
    }
    if (engine != NULL) {
        c->needs_rewording = c->needs_rewording || c->s.depth > 0;
        replace(c, c->is_alter && c->s.depth == 0 ? " InnoDB " LS_ENGINES_LABEL " " : " InnoDB ");
    }
}

/* Moves on by at least one token. */
static void convert_option(struct scan *c, bool may_be_option)
{
    struct ls_lexer *s = &c->s;
    const bool of_table = may_be_option && s->depth == 0;

    c->in_partitions = c->in_partitions || ls_lexer_is(s, "PARTITION");
    if ((of_table || (c->in_partitions && s->depth > 0)) && ls_lexer_skip(s, "ENGINE =|ENGINE")) {
        convert_engine(c);
    } else if (of_table && ls_lexer_skip(s, "ROW_FORMAT|TRANSACTIONAL|PAGE_CHECKSUM")) {
        (void)ls_lexer_skip(s, "=");
        c->needs_rewording = c->needs_rewording || !ls_lexer_is(s, "DEFAULT|DYNAMIC|COMPACT");
        replace(c, " DEFAULT ");
    } else if (of_table && ls_lexer_skip(s, "AVG_ROW_LENGTH =|AVG_ROW_LENGTH")) {
        replace(c, " " LS_ENGINES_LABEL_TEXT " ");
    } else if (of_table && ls_lexer_skip(s, "KEY_BLOCK_SIZE =|KEY_BLOCK_SIZE")) {
        c->needs_rewording = c->needs_rewording || !ls_lexer_is(s, "0");
        replace(c, "0");
    } else if (of_table && ls_lexer_is(s, "INDEX DIRECTORY")) {
        c->needs_rewording = true;
        replace(c, "ENGINE");
        replace(c, " ");
        (void)ls_lexer_skip(s, "=");
        replace(c, " InnoDB ");
    } else {
        ls_lexer_next(s);
    }
}

static bool begins_query(const struct ls_lexer *s)
{
    return s->depth == 0 ? ls_lexer_is(s, "SELECT|AS|IGNORE|REPLACE|VALUES|WITH") &&
                               !ls_lexer_is(s, "WITH SYSTEM VERSIONING")
                         : ls_lexer_is(s, "( SELECT|( WITH|( VALUES");
}

static void convert_create(struct scan *c, const struct ls_lexer *name)
{
    const char *options = name->at + name->size;

    if (ls_lexer_is_mark(&c->s, '(') && !ls_lexer_is(&c->s, QUERY_IN_PARENTHESES)) {
        convert_definitions(c);
        options = c->s.at + c->s.size;
        ls_lexer_next(&c->s);
    }
    ls_edit_replace(&c->edit, options, 0, " " LS_ENGINES_LABEL " ");
    c->engine = c->default_engine;
    if (c->engine != NULL) { /* a later ENGINE overrides it */
        ls_edit_replace(&c->edit, options, 0, " ENGINE=InnoDB ");
    }
    while (c->s.size > 0 && !begins_query(&c->s)) {
        convert_option(c, true);
    }
}

static void convert_alter(struct scan *c)
{
    static const char on_columns[] = "ADD|ALTER|CHANGE|MODIFY|DROP|RENAME|CONVERT|EXCHANGE";
    bool names_columns = false;

    while (c->s.size > 0 && !(c->s.depth == 0 && ls_lexer_is(&c->s, "ORDER BY"))) {
        if (c->s.depth == 0) {
            names_columns =
                !ls_lexer_is_mark(&c->s, ',') && (names_columns || ls_lexer_is(&c->s, on_columns));
        }
        convert_option(c, !names_columns);
    }
}

struct ls_engines_conversion ls_engines_convert(const struct ls_sql_text *text,
                                                const char *default_engine)
{
    const struct ls_statement st = ls_statement_parse(text);
    struct ls_engines_conversion out = {};
    struct scan c = {.s = st.body,
                     .edit = {.upto = text->at},
                     .default_engine =
                         ls_engines_convertible(default_engine, strlen(default_engine))};

    if (st.target != LS_ON_TABLE || st.temporary || st.object.name.size == 0) {
        return out;
    }
    if (st.verb == LS_VERB_ALTER) {
        c.is_alter = true;
        convert_alter(&c);
    } else if (st.verb == LS_VERB_CREATE) {
        out.is_like = ls_lexer_is(&c.s, "LIKE|( LIKE");
        if (!out.is_like) {
            convert_create(&c, &st.object.name);
        } else if (ls_lexer_skip(&c.s, "LIKE|( LIKE")) {
            out.model = ls_lexer_take_name(&c.s);
        }
    }
    if (c.named[0] == '\0' && st.verb == LS_VERB_CREATE && !out.is_like) {
        snprintf(c.named, sizeof(c.named), "%s", default_engine);
    }
    if (c.engine == NULL && strcasecmp(c.named, "InnoDB") != 0 &&
        strcasecmp(c.named, "INNOBASE") != 0) {
        memcpy(out.other, c.named, sizeof(out.other));
    }
    if (c.engine == NULL) {
        free(c.edit.text);
        return out;
    }
    out.engine = c.engine;
    out.needs_rewording = c.needs_rewording;
    out.text = ls_edit_finish(&c.edit, text->at + text->len, &out.len);
    return out;
}

/* Bit n of in_list says that depth n is between a SELECT and its FROM. */
bool ls_engines_selects_variable(const struct ls_sql_text *text)
{
    uint64_t in_list = 0;

    for (struct ls_lexer s = ls_lexer_begin(text); s.size > 0; ls_lexer_next(&s)) {
        const uint64_t bit = s.depth < DEPTH_MAX ? 1ULL << s.depth : 0;

        if (ls_lexer_is(&s, "SELECT|VALUES")) {
            in_list |= bit;
        } else if (ls_lexer_is(&s, "FROM|WHERE|)")) {
            in_list &= ~bit;
        } else if (ls_lexer_is(&s, "NAME_CONST (") && (in_list != 0 || bit == 0)) {
            return true;
        }
    }
    return false;
}
