/* Tries each assignment in a session of the provider first. */
#include "plugin/provider/mariadb/server/applier/unknown_variables.h"

#include "plugin/provider/mariadb/server/session/variable_list.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/server/constants.h"
#include "plugin/sql/head.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/thread.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

constexpr size_t VERDICTS = 16;
constexpr size_t NAME_SIZE = 256;

/* The latest trials of the server's own variables, which each transaction may name again. */
static ls_mutex lock = LS_MUTEX_STATIC;
static struct verdict {
    char *list;
    unsigned error;
} verdicts[VERDICTS];
static size_t verdict_count;

static void append(struct ls_edit *text, const char *more)
{
    ls_edit_append(text, more, strlen(more));
}

static bool recall(const char *list, unsigned *error)
{
    bool is_found = false;

    ls_mutex_lock(&lock);
    for (size_t i = 0; i < VERDICTS && !is_found; i++) {
        is_found = verdicts[i].list != NULL && strcmp(verdicts[i].list, list) == 0;
        *error = verdicts[i].error;
    }
    ls_mutex_unlock(&lock);
    return is_found;
}

static void remember(const char *list, unsigned error)
{
    ls_mutex_lock(&lock);
    struct verdict *v = &verdicts[verdict_count++ % VERDICTS];
    free(v->list);
    *v = (struct verdict){ls_strdup(list), error};
    ls_mutex_unlock(&lock);
}

static bool is_unknown(const struct ls_variables *all, const struct ls_variable_values *values,
                       size_t i)
{
    return values->of[i] != NULL && !ls_settings_is_known(all->list[i].name);
}

static bool has_run(unsigned error)
{
    return error != LS_ER_NOT_SUPPORTED_YET && error != LS_ER_UNKNOWN_ERROR &&
           !ls_local_sql_has_met_lock(error);
}

/* Tries the unknown variables at these places of the list. A refusal of a single one is logged. */
static bool are_taken(const struct ls_variables *all, const struct ls_variable_values *values,
                      size_t first, size_t count)
{
    const bool is_lasting = all == ls_variables_list();
    struct ls_edit list = {}, query = {};
    unsigned error = 0;

    for (size_t i = first; i < first + count; i++) {
        if (is_unknown(all, values, i)) {
            (void)ls_settings_append(&list, &all->list[i], values->of[i]);
        }
    }
    if (list.len > 0 && !(is_lasting && recall(list.text, &error))) {
        append(&query, "SET STATEMENT ");
        append(&query, list.text);
        append(&query, " FOR DO 0");
        error = ls_local_sql_ask(query.text, LS_PATIENT, NULL, NULL);
        if (is_lasting && has_run(error)) {
            remember(list.text, error);
        }
        if (error != 0 && count == 1) { /* the value may be a secret */
            ls_warn("This server refuses another node's value of %s (error %u), and applies that "
                    "node's write with its own. If the variable can change a result, give all "
                    "nodes the same value, and run lockstepctl verify",
                    all->list[first].name, error);
        }
    }
    free(list.text);
    free(query.text);
    return error == 0;
}

void ls_unknown_variables_drop_refused(const struct ls_variables *all,
                                       struct ls_variable_values *values)
{
    size_t unknown = 0;

    for (size_t i = 0; i < values->count; i++) {
        unknown += is_unknown(all, values, i);
    }
    if (unknown == 0 || (unknown > 1 && are_taken(all, values, 0, values->count))) {
        return;
    }
    for (size_t i = 0; i < values->count; i++) {
        if (!are_taken(all, values, i, 1)) {
            ls_variable_values_set(values, i, NULL);
        }
    }
}

static bool is_absent(const struct ls_lexer *at)
{
    struct ls_edit query = {};
    char name[NAME_SIZE];

    if (!ls_lexer_is_name(at) || ls_lexer_unquote(at, name, sizeof(name)) >= sizeof(name)) {
        return false;
    }
    for (char *c = name; *c != '\0'; c++) {
        *c = (char)tolower((unsigned char)*c);
    }
    if (ls_variables_list()->count == 0 || ls_variables_find(ls_variables_list(), name) != NULL) {
        return false;
    }
    append(&query, "SELECT @@SESSION.");
    ls_settings_append_name(&query, name);
    const unsigned error = ls_local_sql_ask(query.text, LS_PATIENT, NULL, NULL);
    free(query.text);
    return error == LS_ER_UNKNOWN_SYSTEM_VARIABLE;
}

/* An assignment gives way to one that every applier has anyway. */
char *ls_unknown_variables_drop_absent(const struct ls_sql_text *text, size_t *len)
{
    struct ls_lexer s = ls_statement_parse(text).settings;
    struct ls_edit copy = {.upto = text->at};

    for (bool has_more = ls_lexer_skip(&s, "SET ?"); has_more; has_more = ls_lexer_skip(&s, ",")) {
        const struct ls_lexer name = s;

        if (ls_lexer_seek_outer(&s, ",|FOR") && is_absent(&name)) {
            ls_edit_replace(&copy, name.at, (size_t)(s.at - name.at), "max_statement_time=0 ");
        }
    }
    return ls_edit_finish(&copy, text->at + text->len, len);
}
