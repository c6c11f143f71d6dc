/* See passwords.h. */
#include "plugin/provider/ddl/origin/passwords.h"

#include "plugin/provider/ddl/rules/error_classes.h"
#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/structs.h"
#include "plugin/provider/mariadb/server/applier/apply_failure.h"
#include "plugin/provider/mariadb/server/checks/password_plugins.h"
#include "plugin/provider/mariadb/server/session/client_request.h"
#include "plugin/provider/mariadb/server/session/session.h"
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
    bool watches_login;                  /* of its one account, which had this digest at its turn */
    char login[LS_PLUGIN_NAME_SIZE];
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

static bool is_clear(const struct ls_password *p)
{
    return p->form == LS_PASSWORD_BY || p->form == LS_PASSWORD_VIA || p->form == LS_PASSWORD_SET ||
           p->form == LS_PASSWORD_SET_OLD;
}

static bool is_assigned(const struct ls_password *p)
{
    return p->name.size + p->by.size == 0;
}

/* *is_later: the server raises an error for the account's first plugin, and then sets the password
 * all the same, or hides that it has rejected it. */
static bool hash(struct ls_password *p, bool *is_later)
{
    bool is_old = p->form == LS_PASSWORD_SET_OLD;

    if (is_of_account(p)) {
        p->plugin.at = ls_alloc(LS_PLUGIN_NAME_SIZE);
        if (!ls_password_plugins_of_account(p->user.at, p->host.at, p->plugin.at, is_later)) {
            return refuse("Cannot read the authentication plugin of ", p->user.at,
                          ". Use ALTER USER in place of SET PASSWORD");
        }
    }
    const char *plugin = p->plugin.at;
    if (plugin == NULL || (is_of_account(p) && plugin[0] == '\0')) {
        if (!is_old && !ls_password_plugins_prefer_old(&is_old)) {
            return refuse("Without patches (server.patches), this node cannot read ",
                          "old_passwords",
                          " here. Send the statement on its own, and without LOCK TABLES");
        }
        plugin = is_old ? LS_PLUGIN_OLD_PASSWORD : LS_PLUGIN_NATIVE_PASSWORD;
    }
    p->hash = ls_password_plugins_hash(plugin, p->clear.at, p->clear.len);
    return p->hash != NULL ||
           (!is_assigned(p) && !statement.found.replaces && ls_password_plugins_lack(plugin)) ||
           refuse("The authentication plugin '", plugin, "' is not loaded, or takes no password");
}

/* Says whether the server will reject the password of a statement that it may carry out in part.
 * `by` names what rejects it, or cannot be asked. */
static enum ls_validation validate(const struct ls_password *p, char by[LS_PLUGIN_NAME_SIZE])
{
    if (is_clear(p)) {
        return ls_password_plugins_validate(p->user.at, p->host.at, p->clear.at, p->clear.len, by);
    }
    ls_text_copy(by, LS_PLUGIN_NAME_SIZE, "strict_password_validation");
    return ls_password_plugins_validate_hash(p->name.size > 0 ? p->plugin.at
                                                              : LS_PLUGIN_NATIVE_PASSWORD);
}

/* A password that has no hash by now is one for a plugin that is not loaded. */
static enum ls_validation foresee(const struct ls_password *p, bool is_later,
                                  char by[LS_PLUGIN_NAME_SIZE])
{
    if (is_assigned(p) && !is_clear(p) && ls_password_plugins_may_validate() &&
        !ls_password_plugins_of_account(p->user.at, p->host.at, by, &is_later)) {
        is_later = true;
    }
    by[0] = '\0';
    if (is_clear(p) && p->hash == NULL) {
        return ls_password_plugins_lack(p->plugin.at) ? LS_VALIDATION_REJECTED
                                                      : LS_VALIDATION_PASSED;
    }
    return is_later || statement.found.secrecy == LS_SECRECY_COMPOUND ? validate(p, by)
                                                                      : LS_VALIDATION_PASSED;
}

static bool prepare(struct ls_password *p)
{
    char by[LS_PLUGIN_NAME_SIZE];
    bool is_later = false;

    if (p->form == LS_PASSWORD_MISPLACED || p->form == LS_PASSWORD_SET_MISPLACED) {
        hide_misplaced(p);
    } else if (is_clear(p) && !hash(p, &is_later)) {
        return false;
    }
    const enum ls_validation result = foresee(p, is_later, by);
    if (result == LS_VALIDATION_UNKNOWN) {
        return refuse(
            "With ", by,
            ", set a password by ALTER USER, or by CREATE USER without OR REPLACE, for one "
            "account at a time");
    }
    /* Only some releases of the server keep an account whose replacement fails. */
    if (result == LS_VALIDATION_REJECTED && (is_assigned(p) || statement.found.replaces)) {
        return refuse("Your password does not satisfy the current policy requirements (", by, ")");
    }
    p->is_rejected = result == LS_VALIDATION_REJECTED || (is_clear(p) && p->hash == NULL);
    return true;
}

void ls_origin_passwords_begin(wsrep_buf_t events)
{
    struct ls_rewrite_query query;

    if (ls_server_has_tables() && ls_rewrite_read(events.ptr, events.len, &query)) {
        statement.found = ls_passwords_find(
            &query.text, ls_statement_session_collation_name(query.session.client));
        free(query.memory);
    }
}

bool ls_origin_passwords_hash(wsrep_buf_t *events)
{
    const struct ls_passwords *all = &statement.found;
    struct ls_rewrite_query query;
    bool ok = true;

    if (all->count == 0 || !ls_rewrite_read(events->ptr, events->len, &query)) {
        return true;
    }
    for (struct ls_password *p = all->at; ok && p < all->at + all->count; p++) {
        complete_name(&p->user, query.session.user);
        complete_name(&p->host, query.session.host);
        ok = prepare(p);
    }
    size_t len = 0, size = 0;
    const char *text = ok ? ls_passwords_replace(&query.text, all, &len) : NULL;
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

bool ls_origin_passwords_may_be_rejected(void)
{
    return statement.found.count > 0;
}

/* An earlier statement may have installed or uninstalled a plugin. */
static bool still_fits(const struct ls_password *p)
{
    char plugin[LS_PLUGIN_NAME_SIZE];
    bool is_later = false;

    if (is_of_account(p) &&
        (!ls_password_plugins_of_account(p->user.at, p->host.at, plugin, &is_later) ||
         strcmp(plugin, p->plugin.at) != 0)) {
        return false;
    }
    return foresee(p, is_later, plugin) ==
           (p->is_rejected ? LS_VALIDATION_REJECTED : LS_VALIDATION_PASSED);
}

static bool digest_login(char digest[LS_PLUGIN_NAME_SIZE])
{
    return ls_password_plugins_digest_login(statement.found.at->user.at,
                                            statement.found.at->host.at, digest);
}

bool ls_origin_passwords_still_fit(void)
{
    const struct ls_passwords *all = &statement.found;

    for (size_t i = 0; i < all->count; i++) {
        if (!still_fits(&all->at[i])) {
            return refuse("Another statement has just changed the account or the plugins of ",
                          all->at[i].user.at, "; repeat this one");
        }
    }
    statement.watches_login = all->hides_failure && all->count > 0 &&
                              all->secrecy == LS_SECRECY_SINGLE &&
                              ls_password_plugins_may_validate();
    return !statement.watches_login || digest_login(statement.login) ||
           refuse("Cannot read the account of ", all->at->user.at, ". Leave IF EXISTS out");
}

/* The vote would take its cause from the errors that the server has raised. */
unsigned ls_origin_passwords_shared_error(unsigned error)
{
    const struct ls_passwords *all = &statement.found;

    for (size_t i = 0; i < all->count && all->secrecy == LS_SECRECY_COMPOUND; i++) {
        if (all->at[i].is_rejected && ls_refusal_is_of_validation(error)) {
            ls_apply_failure_reset();
            return LS_ER_PLUGIN_IS_NOT_LOADED;
        }
    }
    return error;
}

enum ls_hidden_rejection ls_origin_passwords_hidden_rejection(void)
{
    char login[LS_PLUGIN_NAME_SIZE];

    if (!statement.watches_login) {
        return LS_REJECTION_NONE;
    }
    return !digest_login(login)                  ? LS_REJECTION_UNKNOWN
           : strcmp(login, statement.login) == 0 ? LS_REJECTION_HIDDEN
                                                 : LS_REJECTION_NONE;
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
