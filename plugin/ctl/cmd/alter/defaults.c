/* Finds the functions and variables in a default, as the server prints it; see defaults.h. */
#include "plugin/ctl/cmd/alter/defaults.h"

#include "plugin/sql/functions.h"

#include <string.h>

enum {
    /* What may differ between the sessions in which the nodes run the change. */
    UNREPEATABLE =
        LS_FN_UNREPEATABLE | LS_FN_SEEDED | LS_FN_CONTEXT | LS_FN_IMPLEMENTATION | LS_FN_UNKNOWN,
    /* The account, or a setting other than the time zone. */
    SESSION = LS_FN_SESSION | LS_FN_SETTING | LS_FN_CONTEXT,
    FRACTION = 1 << 30, /* of a second; it is no trait of functions.h */
};

static bool begins_with(const char *text, const char *prefix)
{
    return strncmp(text, prefix, strlen(prefix)) == 0;
}

/* `name` has its backticks. */
static bool names_timestamp(const struct ls_columns *all, const char *name, size_t size)
{
    bool found = false;

    for (size_t i = 0; !found && i < all->count; i++) {
        LS_AUTO_BUF struct ls_ctl_buf quoted = {};
        ls_ctl_buf_sql(&quoted, "`%s`", all->at[i].name);
        found =
            all->at[i].is_timestamp && quoted.size == size && memcmp(quoted.text, name, size) == 0;
    }
    return found;
}

static unsigned traits_of_token(const struct ls_table_column *c, const struct ls_lexer *s)
{
    if (s->kind == LS_SQL_QUOTED) {
        return s->unclosed                               ? LS_FN_UNKNOWN
               : names_timestamp(c->all, s->at, s->size) ? LS_FN_ZONE
                                                         : 0;
    }
    if (ls_lexer_is(s, "regexp|/")) {
        return LS_FN_SETTING;
    }
    if (begins_with(s->at, "TIME'")) {
        return LS_FN_TIME_OF_DAY;
    }
    const unsigned traits = ls_sql_call_at(s).traits;
    return (traits & LS_FN_TIME) != 0 && !ls_lexer_is(s, "? ( )") ? traits | FRACTION : traits;
}

/* A TIMESTAMP stores the current time as it is. Any other value is read in the session's zone. */
static bool is_local_time(const char *fallback)
{
    const char *now = "current_timestamp(";

    if (begins_with(fallback, now)) {
        const char *rest = fallback + strlen(now);
        return strcmp(rest + strspn(rest, "0123456"), ")") != 0;
    }
    return *fallback != '\0' && strcmp(fallback, "NULL") != 0 &&
           !begins_with(fallback, "'0000-00-00 00:00:00");
}

static unsigned traits_of_text(const struct ls_table_column *c, const char *text)
{
    struct ls_lexer s = ls_lexer_of(text);
    unsigned traits = 0;

    for (; s.size > 0; ls_lexer_next(&s)) {
        traits |= traits_of_token(c, &s);
    }
    /* The server prints no comments, so a text with one was misread. */
    return s.passed_comment ? traits | LS_FN_UNKNOWN : traits;
}

static unsigned traits_of(const struct ls_table_column *c)
{
    if (c->source != NULL || c->generated) {
        return 0;
    }
    unsigned traits = traits_of_text(c, c->default_value);
    if ((traits & LS_FN_TIME_OF_DAY) != 0 && strcmp(c->type, "time") != 0) {
        traits |= LS_FN_ZONE;
    }
    if (c->is_timestamp) {
        traits =
            is_local_time(c->default_value) ? traits | LS_FN_ZONE : traits & ~(unsigned)LS_FN_ZONE;
    }
    return traits;
}

bool ls_alter_is_unrepeatable(const struct ls_table_column *c)
{
    return (traits_of(c) & UNREPEATABLE) != 0;
}

bool ls_alter_takes_time(const struct ls_table_column *c)
{
    return (traits_of(c) & LS_FN_TIME) != 0;
}

bool ls_alter_takes_fraction(const struct ls_table_column *c)
{
    return (traits_of(c) & FRACTION) != 0;
}

bool ls_alter_has_local_literal(const struct ls_table_column *c)
{
    return c->is_timestamp && c->default_value[0] == '\'' && is_local_time(c->default_value);
}

bool ls_alter_stores_session(const struct ls_table_column *c)
{
    return (traits_of_text(c, c->stored_expression) & (SESSION | LS_FN_ZONE)) != 0;
}

bool ls_alter_takes_zone(const struct ls_table_column *c)
{
    if (c->source == NULL) {
        return (traits_of(c) & LS_FN_ZONE) != 0;
    }
    return ls_alter_has_local_literal(c) &&
           (!c->source->is_timestamp || strcmp(c->default_value, c->source->default_value) != 0);
}

bool ls_alter_takes_session(const struct ls_table_column *c)
{
    return (traits_of(c) & SESSION) != 0 || ls_alter_takes_zone(c);
}
