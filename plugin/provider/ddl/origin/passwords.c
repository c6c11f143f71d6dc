/* See passwords.h. */
#include "plugin/provider/ddl/origin/passwords.h"

#include "plugin/provider/mariadb/formats/password_hash.h"
#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/structs.h"
#include "plugin/provider/mariadb/server/checks/password_plugins.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/shown_text.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/provider/mariadb/server/sql/nested_sql.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define REASON_SIZE 512
#define NO_HASH "not a hash"
#define HIDDEN_TEXT "(a statement that may have a password)"

static thread_local struct {
    struct ls_passwords found;           /* their accounts are in UTF-8 */
    void *events;                        /* NULL: they are the server's */
    struct ls_server_text shown, hidden; /* the text with hashes, and the session's meanwhile */
} statement;

static bool refuse(const char *before, const char *name, const char *after)
{
    char reason[REASON_SIZE];

    snprintf(reason, sizeof(reason), "%s%.100s%s. No node has changed", before, name, after);
    ls_server_fail_statement(reason);
    return false;
}

/* invoker: that part of the session's account, which the event has if the statement uses it. */
static void complete_name(struct ls_password_text *name, const char *invoker)
{
    size_t len = strlen(invoker);
    char *utf8 = name->at != NULL ? ls_nested_to_utf8(name->at, name->len, &len) : NULL;

    free(name->at);
    name->at = memcpy(ls_alloc(len + 1), utf8 != NULL ? utf8 : invoker, len);
    name->len = len;
    free(utf8);
}

static bool is_of_account(const struct ls_password *p)
{
    return p->form == LS_PASSWORD_SET || p->form == LS_PASSWORD_SET_OLD ||
           (p->form == LS_PASSWORD_SET_MISPLACED && p->hash != NULL);
}

/* The built-in plugins reject the stand-in as they do the text. Another plugin may accept that. */
static void hide_misplaced(struct ls_password *p)
{
    bool is_later;

    if (p->form == LS_PASSWORD_SET_MISPLACED) {
        p->plugin.at = ls_alloc(LS_PLUGIN_NAME_SIZE);
        if (!ls_password_plugins_of_account(p->user.at, p->host.at, p->plugin.at, &is_later)) {
            return;
        }
    }
    const char *plugin = p->plugin.at;
    if (plugin == NULL || plugin[0] == '\0' || strcasecmp(plugin, LS_PLUGIN_NATIVE_PASSWORD) == 0 ||
        strcasecmp(plugin, LS_PLUGIN_OLD_PASSWORD) == 0) {
        p->hash = ls_strdup(NO_HASH);
    }
}

/* *is_later: the server raises an error for the account's first plugin, and then sets the password
 * all the same, or hides that it has rejected it. */
static bool hash(struct ls_password *p, bool *is_later)
{
    if (is_of_account(p)) {
        p->plugin.at = ls_alloc(LS_PLUGIN_NAME_SIZE);
        if (!ls_password_plugins_of_account(p->user.at, p->host.at, p->plugin.at, is_later)) {
            return refuse("Cannot read the authentication plugin of ", p->user.at,
                          ". Use ALTER USER in place of SET PASSWORD");
        }
    }
    const char *plugin = p->plugin.at;
    if (plugin == NULL || (is_of_account(p) && plugin[0] == '\0')) {
        plugin = p->form == LS_PASSWORD_SET_OLD || ls_password_plugins_prefer_old()
                     ? LS_PLUGIN_OLD_PASSWORD
                     : LS_PLUGIN_NATIVE_PASSWORD;
    }
    p->hash = ls_password_plugins_hash(plugin, p->clear.at, p->clear.len);
    return p->hash != NULL ||
           refuse("The authentication plugin '", plugin, "' is not loaded, or takes no password");
}

/* The other nodes cannot reject a hash. So a statement that the server would carry out in part
 * must be known to pass. */
static bool validate(const struct ls_password *p)
{
    char plugin[LS_PLUGIN_NAME_SIZE];

    switch (
        ls_password_plugins_validate(p->user.at, p->host.at, p->clear.at, p->clear.len, plugin)) {
    case LS_VALIDATION_PASSED:
        return true;
    case LS_VALIDATION_REJECTED:
        return refuse("Your password does not satisfy the current policy requirements (", plugin,
                      ")");
    default:
        return refuse(
            "With ", plugin,
            ", set a password by ALTER USER, or by CREATE USER without OR REPLACE, for one "
            "account at a time");
    }
}

static bool hash_all(const struct ls_query_session *session)
{
    const struct ls_passwords *all = &statement.found;
    bool ok = true;

    for (size_t i = 0; ok && i < all->count; i++) {
        const bool is_compound = all->secrecy == LS_SECRECY_COMPOUND;
        bool is_later = false;

        complete_name(&all->at[i].user, session->user);
        complete_name(&all->at[i].host, session->host);
        if (all->at[i].form == LS_PASSWORD_MISPLACED ||
            all->at[i].form == LS_PASSWORD_SET_MISPLACED) {
            hide_misplaced(&all->at[i]);
            continue;
        }
        ok = hash(&all->at[i], &is_later) && (!(is_compound || is_later) || validate(&all->at[i]));
    }
    return ok;
}

bool ls_origin_passwords_begin(wsrep_buf_t *events)
{
    struct ls_rewrite_query query;

    if (!ls_server_has_tables() || !ls_rewrite_read(events->ptr, events->len, &query)) {
        return true;
    }
    statement.found =
        ls_passwords_find(&query.text, ls_statement_session_collation_name(query.session.client));
    const bool ok = hash_all(&query.session);
    size_t len = 0, size = 0;
    const char *text = ok ? ls_passwords_replace(&query.text, &statement.found, &len) : NULL;
    if (text != NULL) {
        statement.shown = (struct ls_server_text){text, len};
        statement.events =
            ls_rewrite_text(events->ptr, events->len, (struct ls_piece){text, len}, &size);
        *events = (wsrep_buf_t){statement.events, size};
    }
    free(query.memory);
    return ok;
}

enum ls_secrecy ls_origin_passwords_secrecy(void)
{
    return statement.found.secrecy;
}

bool ls_origin_passwords_are_hashed(void)
{
    return statement.events != NULL;
}

bool ls_origin_passwords_still_fit(void)
{
    char plugin[LS_PLUGIN_NAME_SIZE];
    bool is_later;

    for (size_t i = 0; i < statement.found.count; i++) {
        const struct ls_password *p = &statement.found.at[i];

        if (is_of_account(p) &&
            (!ls_password_plugins_of_account(p->user.at, p->host.at, plugin, &is_later) ||
             strcmp(plugin, p->plugin.at) != 0)) {
            return refuse("Another statement has just changed the account of ", p->user.at,
                          "; repeat this one");
        }
    }
    return true;
}

void ls_origin_passwords_show_hashes(void)
{
    const struct ls_server_text *text = ls_session_text();

    if (text != NULL && statement.shown.str != NULL) {
        statement.hidden = *text;
        ls_shown_text_replace(&statement.shown);
    }
}

void ls_origin_passwords_hide_text(void)
{
    if (statement.found.secrecy != LS_SECRECY_NONE) {
        ls_shown_text_replace(&(struct ls_server_text){HIDDEN_TEXT, strlen(HIDDEN_TEXT)});
    }
}

void ls_origin_passwords_end(void)
{
    const struct ls_server_text *text = statement.hidden.str != NULL ? ls_session_text() : NULL;

    if (text != NULL && text->str == statement.shown.str) {
        ls_shown_text_replace(&statement.hidden);
    }
    ls_passwords_free(&statement.found);
    free(statement.events);
    free((void *)statement.shown.str);
    memset(&statement, 0, sizeof(statement));
}
