/* See passwords.h. */
#include "plugin/provider/ddl/origin/passwords.h"

#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/structs.h"
#include "plugin/provider/mariadb/server/applier/apply_failure.h"
#include "plugin/provider/mariadb/server/checks/password_plugins.h"
#include "plugin/provider/mariadb/server/session/client_request.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/provider/mariadb/server/sql/nested_sql.h"
#include "plugin/records/error_classes.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define NO_HASH "not a hash"
#define HIDDEN_TEXT "(a statement that may have a password)"

static_assert(LS_PLUGIN_NAME_SIZE <= LS_DDL_NAME_SIZE);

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
static bool hash(const struct ls_passwords *all, struct ls_password *p, bool *is_later,
                 struct ls_ddl_objections *o)
{
    bool is_old = p->form == LS_PASSWORD_SET_OLD;

    if (is_of_account(p)) {
        p->plugin.at = ls_alloc(LS_PLUGIN_NAME_SIZE);
        if (!ls_password_plugins_of_account(p->user.at, p->host.at, p->plugin.at, is_later)) {
            o->password.unread_plugin_of = p->user.at;
            return false;
        }
    }
    const char *plugin = p->plugin.at;
    if (plugin == NULL || (is_of_account(p) && plugin[0] == '\0')) {
        if (!is_old && !ls_password_plugins_prefer_old(&is_old)) {
            o->unpatched.lacks_old_passwords = true;
            return false;
        }
        plugin = is_old ? LS_PLUGIN_OLD_PASSWORD : LS_PLUGIN_NATIVE_PASSWORD;
    }
    p->hash = ls_password_plugins_hash(plugin, p->clear.at, p->clear.len);
    if (p->hash == NULL && (is_assigned(p) || all->replaces || !ls_password_plugins_lack(plugin))) {
        o->password.missing_plugin = plugin;
        return false;
    }
    return true;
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
static enum ls_validation foresee(const struct ls_passwords *all, const struct ls_password *p,
                                  bool is_later, char by[LS_PLUGIN_NAME_SIZE])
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
    return is_later || all->secrecy == LS_SECRECY_COMPOUND ? validate(p, by) : LS_VALIDATION_PASSED;
}

/* Returns false if it has found an objection. */
static bool prepare(const struct ls_passwords *all, struct ls_password *p,
                    struct ls_ddl_objections *o)
{
    bool is_later = false;

    if (p->form == LS_PASSWORD_MISPLACED || p->form == LS_PASSWORD_SET_MISPLACED) {
        hide_misplaced(p);
    } else if (is_clear(p) && !hash(all, p, &is_later, o)) {
        return false;
    }
    const enum ls_validation result = foresee(all, p, is_later, o->password.validator);

    o->password.cannot_foresee = result == LS_VALIDATION_UNKNOWN;
    /* Only some releases of the server keep an account whose replacement fails. */
    o->password.is_rejected = result == LS_VALIDATION_REJECTED && (is_assigned(p) || all->replaces);
    p->is_rejected = result == LS_VALIDATION_REJECTED || (is_clear(p) && p->hash == NULL);
    return !o->password.cannot_foresee && !o->password.is_rejected;
}

void ls_origin_passwords_begin(struct ls_ddl_request *r)
{
    if (ls_server_has_tables() && r->sent.is_known) {
        r->passwords.found =
            ls_passwords_find(&r->sent.text, ls_statement_session_collation_name(r->query.client));
    }
}

void ls_origin_passwords_hash(struct ls_ddl_request *r, struct ls_ddl_objections *o)
{
    const struct ls_passwords *all = &r->passwords.found;
    size_t len = 0, size = 0;

    for (size_t i = 0; i < all->count; i++) {
        complete_name(&all->at[i].user, r->query.user);
        complete_name(&all->at[i].host, r->query.host);
        if (!prepare(all, &all->at[i], o)) {
            return;
        }
    }
    const char *text = all->count > 0 ? ls_passwords_replace(&r->sent.text, all, &len) : NULL;
    if (text != NULL) {
        void *events =
            ls_rewrite_text(r->events.ptr, r->events.len, (struct ls_piece){text, len}, &size);

        r->passwords.shown = (struct ls_server_text){text, len};
        ls_ddl_request_replace_events(r, events, size);
    }
}

/* An earlier statement may have installed or uninstalled a plugin. */
static bool still_fits(const struct ls_passwords *all, const struct ls_password *p)
{
    char plugin[LS_PLUGIN_NAME_SIZE];
    bool is_later = false;

    if (is_of_account(p) &&
        (!ls_password_plugins_of_account(p->user.at, p->host.at, plugin, &is_later) ||
         strcmp(plugin, p->plugin.at) != 0)) {
        return false;
    }
    return foresee(all, p, is_later, plugin) ==
           (p->is_rejected ? LS_VALIDATION_REJECTED : LS_VALIDATION_PASSED);
}

static bool digest_login(const struct ls_ddl_passwords *s, char digest[LS_PLUGIN_NAME_SIZE])
{
    return ls_password_plugins_digest_login(s->found.at->user.at, s->found.at->host.at, digest);
}

void ls_origin_passwords_examine_again(struct ls_ddl_passwords *s, struct ls_ddl_objections *o)
{
    const struct ls_passwords *all = &s->found;

    for (size_t i = 0; i < all->count; i++) {
        if (!still_fits(all, &all->at[i])) {
            o->password.changed_account = all->at[i].user.at;
            return;
        }
    }
    s->watches_login = all->hides_failure && all->count > 0 && all->secrecy == LS_SECRECY_SINGLE &&
                       ls_password_plugins_may_validate();
    if (s->watches_login && !digest_login(s, s->login)) {
        o->password.unread_account = all->at->user.at;
    }
}

/* The vote would take its cause from the errors that the server has raised. */
unsigned ls_origin_passwords_shared_error(const struct ls_ddl_passwords *s, unsigned error)
{
    const struct ls_passwords *all = &s->found;

    for (size_t i = 0; i < all->count && all->secrecy == LS_SECRECY_COMPOUND; i++) {
        if (all->at[i].is_rejected && ls_refusal_is_of_validation(error)) {
            ls_apply_failure_reset();
            return LS_ER_PLUGIN_IS_NOT_LOADED;
        }
    }
    return error;
}

enum ls_hidden_rejection ls_origin_passwords_hidden_rejection(const struct ls_ddl_passwords *s)
{
    char login[LS_PLUGIN_NAME_SIZE];

    if (!s->watches_login) {
        return LS_REJECTION_NONE;
    }
    return !digest_login(s, login)        ? LS_REJECTION_UNKNOWN
           : strcmp(login, s->login) == 0 ? LS_REJECTION_HIDDEN
                                          : LS_REJECTION_NONE;
}

void ls_origin_passwords_show_hashes(struct ls_ddl_passwords *s)
{
    const struct ls_server_text *text = ls_session_text();

    if (text != NULL && s->shown.str != NULL) {
        s->hidden = *text;
        ls_shown_text_replace(&s->shown);
    }
}

void ls_origin_passwords_hide_text(const struct ls_ddl_passwords *s)
{
    if (s->found.secrecy != LS_SECRECY_NONE) {
        ls_shown_text_replace(&(struct ls_server_text){HIDDEN_TEXT, strlen(HIDDEN_TEXT)});
    }
}

void ls_origin_passwords_end(struct ls_ddl_passwords *s)
{
    const struct ls_server_text *text = s->hidden.str != NULL ? ls_session_text() : NULL;

    if (text != NULL && text->str == s->shown.str) {
        ls_shown_text_replace(&s->hidden);
    }
    ls_passwords_free(&s->found);
    free((void *)s->shown.str);
    *s = (struct ls_ddl_passwords){};
}
