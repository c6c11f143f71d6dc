/* Parses the head of a statement, and then reads the names that this kind of statement has. */
#include "plugin/sql/objects.h"

#include "plugin/records/note.h"
#include "plugin/sql/head.h"

#include <ctype.h>
#include <string.h>

struct scan {
    const struct ls_object_source *source;
    ls_object_fn *fn;
    void *ctx;
    struct ls_lexer at;
};

/* Moves behind the next of these words that is outside of parentheses. */
static bool pass(struct scan *s, const char *pattern)
{
    return ls_lexer_seek_outer(&s->at, pattern) && ls_lexer_skip(&s->at, pattern);
}

/* Reads one name or string, without its quotes. */
static bool take_name(struct scan *s, char *out, size_t size)
{
    if (!ls_lexer_is_name(&s->at)) {
        return false;
    }
    const bool fits = ls_lexer_unquote(&s->at, out, size) < size;
    ls_lexer_next(&s->at);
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

    if (take_name(s, name, sizeof(name))) {
        found(s, kind, "", name);
    }
}

static void take_qualified(struct scan *s, enum ls_object_kind kind)
{
    char first[LS_OBJECT_NAME_SIZE], second[LS_OBJECT_NAME_SIZE];

    if (!take_name(s, first, sizeof(first))) {
        return;
    }
    if (!ls_lexer_skip(&s->at, ".")) {
        found(s, kind, s->source->db, first);
    } else if (take_name(s, second, sizeof(second))) {
        found(s, kind, first, second);
    }
}

/* After the '@'. The server stores hosts in lower case. */
static bool take_host(struct scan *s, char out[LS_OBJECT_SCOPE_SIZE])
{
    if (!take_name(s, out, LS_OBJECT_SCOPE_SIZE)) {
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

    if (ls_lexer_skip(&s->at, "CURRENT_USER|CURRENT_ROLE")) {
        found_invoker(s);
    } else if (take_name(s, user, sizeof(user)) &&
               (!ls_lexer_skip(&s->at, "@") || take_host(s, host))) {
        found(s, LS_OBJECT_ACCOUNT, host[0] != '\0' ? host : "%", user);
    }
}

/* No password follows one of these words. */
static void take_accounts(struct scan *s)
{
    do {
        take_account(s);
    } while (pass(s, ",|TO|ADMIN") && !ls_lexer_is(&s->at, "OPTION"));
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

/* The server may give the definer of a routine privileges on it (automatic_sp_privileges). */
static void take_definer(struct scan s, const struct ls_statement *st)
{
    char user[LS_OBJECT_NAME_SIZE], host[LS_OBJECT_SCOPE_SIZE];

    s.at = st->at_definer;
    if (take_name(&s, user, sizeof(user)) && ls_lexer_skip(&s.at, "@") && take_host(&s, host)) {
        found(&s, LS_OBJECT_ACCOUNT, host, user);
    }
}

/* A rename moves the triggers too. The note of an ALTER TABLE lacks the new name. */
static void take_renamed(struct scan *s, const struct ls_statement *st)
{
    if (st->verb == LS_VERB_RENAME) {
        take_noted(s, LS_OBJECT_TRIGGERS);
    }
    while (pass(s, "RENAME")) {
        if (!ls_lexer_is(&s->at, "COLUMN|INDEX|KEY")) {
            (void)ls_lexer_skip(&s->at, "TO|AS|=");
            struct scan again = *s;

            take_qualified(s, LS_OBJECT_TABLE);
            take_qualified(&again, LS_OBJECT_TRIGGERS);
            take_noted(s, LS_OBJECT_TRIGGERS);
        }
    }
}

static void take_definition(struct scan *s, const struct ls_statement *st)
{
    s->at = st->at_name;
    switch (st->target) {
    case LS_ON_TABLE:
    case LS_ON_INDEX:
    case LS_ON_SEQUENCE:
        take_noted(s, LS_OBJECT_TABLE);
        take_renamed(s, st);
        break;
    case LS_ON_TRIGGER:
        take_noted(s, LS_OBJECT_TRIGGERS);
        break;
    case LS_ON_VIEW:
        do {
            take_qualified(s, LS_OBJECT_TABLE);
        } while (st->verb == LS_VERB_DROP && ls_lexer_skip(&s->at, ","));
        break;
    case LS_ON_DATABASE:
        if (st->verb == LS_VERB_ALTER && st->object.name.size == 0) {
            found(s, LS_OBJECT_DATABASE, "", s->source->db);
        } else {
            take_global(s, LS_OBJECT_DATABASE);
        }
        break;
    case LS_ON_USER:
    case LS_ON_ROLE:
        take_accounts(s);
        break;
    case LS_ON_SERVER:
        take_global(s, LS_OBJECT_SERVER);
        break;
    case LS_ON_EVENT:
        take_qualified(s, LS_OBJECT_EVENT);
        if (pass(s, "RENAME|DO") && ls_lexer_skip(&s->at, "TO")) {
            take_qualified(s, LS_OBJECT_EVENT);
        }
        break;
    case LS_ON_FUNCTION:
    case LS_ON_PROCEDURE:
        take_definer(*s, st);
        take_qualified(s, LS_OBJECT_ROUTINE);
        break;
    case LS_ON_PACKAGE:
        take_qualified(s, LS_OBJECT_ROUTINE);
        break;
    default: /* a backslash may have hidden the target */
        s->at.at = s->at.end = s->source->text + s->source->len;
        break;
    }
}

/* SET PASSWORD and SET DEFAULT ROLE. */
static void take_setting(struct scan *s)
{
    if (pass(s, "FOR")) {
        take_account(s);
    } else {
        found_invoker(s);
    }
}

static void take_statement(struct scan *s, uint64_t sql_mode)
{
    const struct ls_statement st =
        ls_statement_parse(&(struct ls_sql_text){s->source->text, s->source->len, sql_mode});

    s->at = st.at_verb;
    if (st.verb == LS_VERB_SET) {
        take_setting(s);
    } else if (ls_lexer_is(&s->at, "CREATE|ALTER|DROP|RENAME")) {
        take_definition(s, &st);
    } else if (ls_lexer_skip(&s->at, "GRANT|REVOKE") && pass(s, "TO|FROM")) {
        take_accounts(s);
    } else if (ls_lexer_skip(&s->at, "INSTALL|UNINSTALL") &&
               ls_lexer_skip(&s->at, "PLUGIN|SONAME")) {
        ls_lexer_skip(&s->at, "IF EXISTS|IF NOT EXISTS");
        take_global(s, LS_OBJECT_PLUGIN);
    }
}

/* Whether a backslash escapes depends on sql_mode, so such a text is read in both ways. */
void ls_objects_of_text(const struct ls_object_source *source, ls_object_fn *fn, void *ctx)
{
    struct scan s = {.source = source, .fn = fn, .ctx = ctx};

    take_statement(&s, 0);
    if (memchr(source->text, '\\', (size_t)(s.at.at - source->text)) != NULL) {
        take_statement(&s, LS_MODE_NO_BACKSLASH_ESCAPES);
    }
}
