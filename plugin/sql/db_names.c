/* See db_names.h. If the text has the name nowhere by itself, it declares no table, alias or
 * variable of that name, and each qualifier is the database. Otherwise the place decides. */
#include "plugin/sql/db_names.h"

#include "plugin/sql/edit.h"
#include "wsrep/base/text.h"

#include <string.h>
#include <strings.h>

constexpr size_t NAME_SIZE = 260;
#define DEPTH_MAX 128

/* Statements whose grammar is not followed here. */
#define OTHER_VERBS                                                                                \
    "CREATE|ALTER|DROP|RENAME|GRANT|REVOKE|SHOW|DESCRIBE|EXPLAIN|HANDLER|LOAD|FLUSH|CACHE|BACKUP"
#define ENDS_TABLES                                                                                \
    "SELECT|WHERE|SET|GROUP BY|ORDER BY|HAVING|LIMIT|VALUES|RETURNING|WINDOW ? AS|KEY UPDATE|INTO"
#define MODIFIERS "LOW_PRIORITY|HIGH_PRIORITY|DELAYED|IGNORE"

/* What holds within one pair of parentheses. */
struct level {
    bool lists_tables; /* a comma is followed by a table */
    bool has_query;    /* FROM begins its tables, unlike that of EXTRACT() or TRIM() */
    bool selects;      /* INTO is followed by variables */
};

struct place {
    struct level levels[DEPTH_MAX];
    bool expects_object; /* the token cannot be a column */
    bool is_other;       /* in one of OTHER_VERBS */
    struct ls_lexer before;
};

static bool is_identifier(const struct ls_lexer *s)
{
    return ls_lexer_is_name(s) && *s->at != '\'' &&
           (*s->at != '"' || (s->sql_mode & LS_MODE_ANSI_QUOTES) != 0);
}

static bool spells(const struct ls_lexer *s, const char *name, bool ignores_case)
{
    char found[NAME_SIZE];

    return is_identifier(s) && ls_lexer_unquote(s, found, sizeof(found)) < sizeof(found) &&
           (ignores_case ? strcasecmp(found, name) : strcmp(found, name)) == 0;
}

static bool precedes_dot(const struct ls_lexer *s)
{
    const struct ls_lexer next = ls_lexer_peek(s);

    return ls_lexer_is_mark(&next, '.');
}

/* A trigger has the rows NEW and OLD without declaring them. */
static bool has_other_meaning(const struct ls_sql_text *text, const char *name)
{
    bool found = strcasecmp(name, "new") == 0 || strcasecmp(name, "old") == 0;

    for (struct ls_lexer s = ls_lexer_begin(text); !found && s.size > 0; ls_lexer_next(&s)) {
        found = spells(&s, name, true) && !precedes_dot(&s);
    }
    return found;
}

static bool begins_tables(const struct place *p, const struct level *l, const struct ls_lexer *s)
{
    if (ls_lexer_is(s, "FROM")) {
        return l->has_query && !ls_lexer_is(&p->before, "SYSTEM_TIME");
    }
    if (ls_lexer_is(s, "UPDATE")) {
        return !ls_lexer_is(&p->before, "KEY|FOR|ON");
    }
    return ls_lexer_is(s, "TABLE") || ls_lexer_is(&p->before, "LOCK TABLES") ||
           (l->lists_tables && ls_lexer_is(s, "USING") && !ls_lexer_is(s, "USING ("));
}

static bool precedes_object(const struct place *p, const struct level *l, const struct ls_lexer *s)
{
    if (ls_lexer_is(s, "INSERT (|REPLACE (|TRUNCATE (")) { /* functions */
        return false;
    }
    return ls_lexer_is(s, "JOIN|CALL|INSERT|REPLACE|TRUNCATE|VIEW|NEXTVAL (|LASTVAL (|SETVAL (") ||
           ls_lexer_is(&p->before, "VALUE FOR") || (ls_lexer_is(s, "OF") && p->expects_object) ||
           (ls_lexer_is(s, "TYPE") && ls_lexer_is(&p->before, "ROW")) ||
           (ls_lexer_is(s, "INTO") && !l->selects) ||
           (ls_lexer_is(s, ",|STRAIGHT_JOIN") && l->lists_tables) ||
           (ls_lexer_is(s, "(|" MODIFIERS) && p->expects_object);
}

/* Moves the place past the token. */
static void pass(struct place *p, const struct ls_lexer *s)
{
    struct level *l = &p->levels[s->depth];

    if (ls_lexer_is(s, "(")) {
        *l = (struct level){.lists_tables = p->expects_object &&
                                            !ls_lexer_is(&p->before, "NEXTVAL|LASTVAL|SETVAL")};
    } else if (ls_lexer_is(s, ";")) {
        *l = (struct level){};
        p->is_other = false;
    }
    const bool begins = begins_tables(p, l, s);

    p->expects_object = begins || precedes_object(p, l, s);
    l->lists_tables = begins || (l->lists_tables && !ls_lexer_is(s, ENDS_TABLES));
    l->has_query |= ls_lexer_is(s, "SELECT|DELETE");
    l->selects |= ls_lexer_is(s, "SELECT|FETCH");
    p->is_other |=
        p->before.size > 0 && ls_lexer_is(s, OTHER_VERBS) && !ls_lexer_is(s, "HANDLER FOR");
    p->before = *s;
}

/* Whether the string has the name as a word; with `qualifies`, only before a dot. */
static bool mentions(const struct ls_lexer *s, const struct ls_db_change *c, bool qualifies)
{
    const size_t size = strlen(c->from);

    for (size_t i = 1; i + size < s->size; i++) {
        const char *at = s->at + i, *after = at + size;

        if ((c->ignores_case ? strncasecmp(at, c->from, size) : strncmp(at, c->from, size)) == 0 &&
            (!ls_text_is_word(at[-1], "_$@") || (i > 1 && at[-2] == '\\')) &&
            !ls_text_is_word(*after, "_$") && (!qualifies || *after == '.' || *after == '`')) {
            return true;
        }
    }
    return false;
}

/* A procedure that is called may execute its argument. */
static bool may_build_name(const struct ls_sql_text *text, const struct ls_db_change *c)
{
    struct ls_lexer prepares = ls_lexer_begin(text), calls = prepares, s = prepares;
    const bool executes = ls_lexer_seek(&prepares, "PREPARE ? FROM|EXECUTE IMMEDIATE");
    bool found = false;

    if (executes || ls_lexer_seek(&calls, "CALL")) {
        for (; !found && s.size > 0; ls_lexer_next(&s)) {
            found = s.kind == LS_SQL_QUOTED && !is_identifier(&s) && mentions(&s, c, !executes);
        }
    }
    return found;
}

enum meaning { DATABASE, SOMETHING_ELSE, UNCLEAR };

/* s spells the database's name, and is not qualified itself. */
static enum meaning meaning_of(const struct place *p, const struct ls_lexer *s, bool is_shared)
{
    if (!precedes_dot(s)) {
        return p->is_other && ls_lexer_is(&p->before, "DATABASE|SCHEMA|EXISTS|FROM|IN")
                   ? UNCLEAR
                   : SOMETHING_ELSE;
    }
    if (!is_shared || p->expects_object || ls_lexer_is(s, "? . ? .|? . ? (")) {
        return DATABASE;
    }
    /* Under ORACLE, a call needs no CALL, and an anchored type can be a table's. */
    const bool may_be_object =
        (s->sql_mode & LS_MODE_ORACLE) != 0 &&
        (ls_lexer_is(s, "? . ? % ROWTYPE") ||
         (ls_lexer_is(s, "? . ? ;") && ls_lexer_is(&p->before, ";|BEGIN|THEN|ELSE|LOOP")));
    return p->is_other || may_be_object ? UNCLEAR : SOMETHING_ELSE;
}

struct ls_db_changed ls_db_names_change(const struct ls_sql_text *text,
                                        const struct ls_db_change *change)
{
    const bool is_shared = has_other_meaning(text, change->from);
    struct ls_edit edit = {.upto = text->at};
    struct ls_db_changed result = {};
    struct place p = {};
    size_t size;

    for (struct ls_lexer s = ls_lexer_begin(text); s.size > 0; ls_lexer_next(&s)) {
        if (!s.qualified && spells(&s, change->from, change->ignores_case)) {
            const enum meaning meaning =
                s.depth >= DEPTH_MAX && is_shared ? UNCLEAR : meaning_of(&p, &s, is_shared);

            if (meaning == DATABASE) {
                ls_edit_replace(&edit, s.at, s.size, change->to);
            } else if (meaning == UNCLEAR) {
                result.doubt = "it has that name where it can mean the database or something else";
            }
        }
        if (s.depth < DEPTH_MAX) {
            pass(&p, &s);
        }
    }
    if (may_build_name(text, change)) {
        result.doubt = "it has that name in a string, which it may execute";
    }
    result.text = ls_edit_finish(&edit, text->at + text->len, &size);
    return result;
}
