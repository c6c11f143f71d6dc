/* See user_variables.h. */
#include "plugin/ctl/archive/rebuild/user_variables.h"

#include "plugin/ctl/archive/log/changes.h"
#include "plugin/sql/lexer.h"

#include <inttypes.h>

struct check {
    const struct ls_transaction *transaction;
    struct ls_ctl_node *node;
    bool has_variables; /* user variables precede the next statement */
};

/* *whole: no quote is left open. */
static bool find_variable(const struct ls_sql_text *text, bool *whole)
{
    bool found = false;

    for (struct ls_lexer s = ls_lexer_begin(text); s.size > 0; ls_lexer_next(&s)) {
        found |= !ls_lexer_skip(&s, "@ @") && ls_lexer_is_mark(&s, '@');
        *whole = !s.unclosed;
    }
    return found;
}

static bool has_variable(const char *text, size_t size)
{
    bool whole = true, found = find_variable(&(struct ls_sql_text){text, size, 0}, &whole);

    return whole ? found
                 : find_variable(&(struct ls_sql_text){text, size, LS_MODE_NO_BACKSLASH_ESCAPES},
                                 &whole);
}

static enum ls_rc refuse(const struct ls_transaction *t, const char *reader, struct ls_error *err)
{
    return ls_error_set(
        err, LS_E_PROTO,
        "seqno %" PRId64 " was replicated as a statement, and %.150s uses a user "
        "variable whose value the log lacks. Restore a later backup, or add --accept "
        "%" PRId64 " to take it as NULL, as the other nodes did",
        t->seqno, reader, t->seqno);
}

static bool is_named(const json_t *program, const json_t *reached, const struct ls_logged_sql *sql)
{
    const char *called = ls_ctl_json_get(program, "called");
    bool named = ls_words_may_name(sql, called);

    for (size_t i = 0; !named && i < json_array_size(reached); i++) {
        const char *body = ls_ctl_json_get(json_array_get(reached, i), "body");

        named = ls_words_may_name(&(struct ls_logged_sql){body, strlen(body), ""}, called);
    }
    return named;
}

static enum ls_rc check_programs(struct ls_ctl_node *n, const struct ls_transaction *t,
                                 const struct ls_logged_sql *sql, struct ls_error *err)
{
    json_auto_t *programs = ls_ctl_rows(
        n,
        "SELECT CONCAT('the trigger ', TRIGGER_NAME) AS name, EVENT_OBJECT_TABLE AS called,"
        " ACTION_STATEMENT AS body FROM information_schema.TRIGGERS WHERE TRIGGER_SCHEMA <> 'sys'"
        " UNION ALL SELECT CONCAT('the routine ', name), name, CONVERT(body_utf8 USING utf8mb4)"
        " FROM mysql.proc WHERE db <> 'sys'");
    enum ls_rc rc = ls_check_query(programs != NULL, n, err);
    json_auto_t *reached = json_array();

    for (size_t i = 0; rc == LS_OK && i < json_array_size(programs);) {
        json_t *program = json_array_get(programs, i++);
        const char *body = ls_ctl_json_get(program, "body");

        if (!is_named(program, reached, sql)) {
            continue;
        }
        if (has_variable(body, strlen(body))) {
            rc = refuse(t, ls_ctl_json_get(program, "name"), err);
        }
        json_array_append(reached, program);
        json_array_remove(programs, i - 1);
        i = 0; /* it may lead to one that was passed */
    }
    return rc;
}

static enum ls_rc check_event(void *ctx, const struct ls_change *c, struct ls_error *err)
{
    struct check *k = ctx;
    const struct ls_logged_sql sql = {c->text, c->text_size, c->db};
    bool is_due = c->event.type == LS_EVENT_QUERY && !k->has_variables;

    k->has_variables =
        c->event.type == LS_EVENT_USER_VAR || (k->has_variables && c->event.type != LS_EVENT_QUERY);
    if (is_due && has_variable(c->text, c->text_size)) {
        return refuse(k->transaction, "it", err);
    }
    return is_due && k->node != NULL && !ls_words_begin_with(&sql, "CREATE")
               ? check_programs(k->node, k->transaction, &sql, err)
               : LS_OK;
}

enum ls_rc ls_variables_check(struct ls_history *h, const struct ls_rulings *rulings,
                              struct ls_ctl_node *n, struct ls_error *err)
{
    const struct ls_transaction *t = &h->transaction;

    if (!t->has_statement || t->is_opaque || (t->flags & LS_WS_ISOLATION) != 0 ||
        ls_rulings_accept(rulings, t)) {
        return LS_OK;
    }
    return ls_changes_each(h, check_event, &(struct check){t, n, false}, err);
}
