/* See late_refusals.h. */
#include "plugin/sql/late_refusals.h"

#include <string.h>

static bool is_at_end(struct ls_lexer s)
{
    (void)ls_lexer_skip(&s, ";");
    return s.size == 0;
}

static bool skip_name(struct ls_lexer *s)
{
    const bool is_name = ls_lexer_is_name(s);

    if (is_name) {
        ls_lexer_next(s);
    }
    return is_name;
}

/* The server checks a password, a plugin or a limit late, and CURRENT_ROLE too. */
static bool skip_accounts(struct ls_lexer *s)
{
    do {
        if (ls_lexer_is(s, "CURRENT_USER|CURRENT_ROLE") || !skip_name(s) ||
            (ls_lexer_skip(s, "@") && !skip_name(s))) {
            return false;
        }
    } while (ls_lexer_skip(s, ","));
    return true;
}

static bool has_only_accounts(const struct ls_statement *st)
{
    struct ls_lexer s = st->at_name;

    return st->target == LS_ON_USER && skip_accounts(&s) && is_at_end(s);
}

/* A list of columns makes the server open the table, or a view with its definer's privileges. */
static bool has_only_privileges(const struct ls_statement *st)
{
    struct ls_lexer s = st->body;

    if ((st->verb != LS_VERB_GRANT && st->verb != LS_VERB_REVOKE) || ls_lexer_is(&s, "PROXY")) {
        return false;
    }
    while (!ls_lexer_skip(&s, "ON")) {
        if (!ls_lexer_skip(&s, ",") && !skip_name(&s)) {
            return false;
        }
    }
    while (!ls_lexer_skip(&s, "TO|FROM")) {
        if (!ls_lexer_skip(&s, "*|.") && !skip_name(&s)) {
            return false;
        }
    }
    if (!skip_accounts(&s)) {
        return false;
    }
    (void)ls_lexer_skip(&s, "WITH GRANT OPTION");
    return is_at_end(s);
}

/* The definer of an ALTER VIEW is known only when the server has read the old view. */
static bool creates_view(const struct ls_statement *st)
{
    return st->verb == LS_VERB_CREATE && st->target == LS_ON_VIEW &&
           !st->at_target.passed_executable;
}

static bool drops_views(const struct ls_statement *st)
{
    return st->verb == LS_VERB_DROP && st->target == LS_ON_VIEW;
}

static bool drops_existing_views(const struct ls_statement *st)
{
    return drops_views(st) && !st->conditional;
}

/* The first row that fits counts. */
static const struct {
    const char *command;
    bool (*fits)(const struct ls_statement *st); /* NULL: any text does */
    enum ls_late_refusal refusal;
} known[] = {
    {"create_user", has_only_accounts, LS_REFUSED_NEVER},
    {"drop_user", has_only_accounts, LS_REFUSED_NEVER},
    {"grant", has_only_privileges, LS_REFUSED_NEVER},
    {"revoke", has_only_privileges, LS_REFUSED_NEVER},
    {"create_procedure", NULL, LS_REFUSED_NEVER},
    {"drop_procedure", NULL, LS_REFUSED_NEVER},
    {"create_function", NULL, LS_REFUSED_BY_BINLOG}, /* log_bin_trust_function_creators */
    {"drop_function", NULL, LS_REFUSED_NEVER},
    {"drop_view", drops_existing_views, LS_REFUSED_NEVER},
    /* With IF EXISTS its origin first checks that it can read the views' files. */
    {"drop_view", drops_views, LS_REFUSED_UNTIL_TURN},
    /* It has locked its tables, so earlier DDL can abort it while it waits. The views and
     * routines that it uses are checked late, with the privileges of their definers. */
    {"create_view", creates_view, LS_REFUSED_BY_SOURCES},
};

enum ls_late_refusal ls_late_refusal_of(const char *command, const struct ls_statement *st)
{
    for (size_t i = 0; i < sizeof(known) / sizeof(known[0]); i++) {
        if (strcmp(command, known[i].command) == 0 &&
            (known[i].fits == NULL || known[i].fits(st))) {
            return known[i].refusal;
        }
    }
    return LS_REFUSED_ANY_TIME;
}
