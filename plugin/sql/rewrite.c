/* Copies the text token by token. Comments stay where they are, since an executable one may begin
 * or end in the middle of what is left out. */
#include "plugin/sql/rewrite.h"

#include "plugin/sql/charsets.h"
#include "plugin/sql/edit.h"
#include "plugin/sql/statement.h"

#include "wsrep/base/alloc.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

static void drop(struct ls_edit *c, struct ls_lexer *s)
{
    ls_edit_replace(c, s->at, s->size, " ");
    ls_lexer_next(s);
}

/* ---- SET STATEMENT ---- */

static bool ends_settings(const struct ls_lexer *s)
{
    return s->kind == LS_SQL_END || (s->depth == 0 && ls_lexer_is(s, "FOR"));
}

/* The query event has the values of auto_increment_*, which the server resets for DDL. */
static bool may_stay(struct ls_lexer name, const struct ls_sql_rewrite_session *session)
{
    name = ls_lexer_bare(&name);
    if (ls_lexer_is(&name, "rand_seed1|rand_seed2")) {
        return true; /* a replica adopts the seeds all the same (origin/prepare.c) */
    }
    if (session->ignores_settings || session->sends_settings) {
        return !session->ignores_settings &&
               ls_lexer_is(&name, "insert_id|note_verbosity|sql_mode|sql_notes|timestamp");
    }
    return !ls_lexer_is(&name, "lock_wait_timeout|innodb_lock_wait_timeout|max_statement_time|"
                               "max_session_mem_used|max_tmp_session_space_usage|"
                               "tmp_disk_table_size|innodb_tmpdir|auto_increment_increment|"
                               "auto_increment_offset");
}

/* Moves to the comma or the FOR behind "name = value". Returns whether that is to stay. */
static bool pass_setting(struct ls_lexer *s, const struct ls_sql_rewrite_session *session)
{
    bool stays = may_stay(*s, session);

    for (; !ends_settings(s) && !(s->depth == 0 && ls_lexer_is_mark(s, ',')); ls_lexer_next(s)) {
        stays = stays && s->depth == 0 && !ls_lexer_is_mark(s, '@') && !ls_lexer_is(s, "DEFAULT");
    }
    return stays;
}

static size_t count_staying(struct ls_lexer s, const struct ls_sql_rewrite_session *session)
{
    size_t count = pass_setting(&s, session);

    while (!ends_settings(&s)) {
        ls_lexer_next(&s);
        count += pass_setting(&s, session);
    }
    return count;
}

/* From SET to behind FOR. */
static void thin_settings(struct ls_edit *c, struct ls_lexer *s, const struct ls_lexer *first,
                          const struct ls_sql_rewrite_session *session)
{
    size_t left = count_staying(*first, session);

    if (left == 0) {
        while (!ends_settings(s)) {
            drop(c, s);
        }
        drop(c, s);
        return;
    }
    for (*s = *first; !ends_settings(s);) {
        struct ls_lexer end = *s;
        const bool stays = pass_setting(&end, session);
        while (!stays && s->at < end.at) {
            drop(c, s);
        }
        *s = end;
        left -= stays;
        if (!ends_settings(s) && stays && left > 0) {
            ls_lexer_next(s);
        } else if (!ends_settings(s)) {
            drop(c, s);
        }
    }
    ls_lexer_next(s);
}

/* An outer SET STATEMENT has no effect, but would have one if the inner one were left out. */
static void reword_settings(struct ls_edit *c, const struct ls_sql_text *text,
                            struct ls_lexer settings, const struct ls_sql_rewrite_session *session)
{
    const struct ls_sql_text outer = {text->at, (size_t)(settings.at - text->at), text->sql_mode};
    struct ls_lexer first = settings;

    for (struct ls_lexer s = ls_lexer_begin(&outer); s.size > 0;) {
        drop(c, &s);
    }
    if (ls_lexer_skip(&first, "SET STATEMENT")) {
        thin_settings(c, &settings, &first, session);
    }
}

/* ---- NOWAIT and WAIT n ---- */

/* Both words are valid names too, so they count only where the grammar has them. */
static void drop_wait(struct ls_edit *c, struct ls_lexer *s)
{
    if (ls_lexer_is(s, "NOWAIT")) {
        drop(c, s);
    } else if (ls_lexer_is(s, "WAIT")) {
        drop(c, s);
        while (s->kind != LS_SQL_END && (isdigit((unsigned char)*s->at) || *s->at == '.' ||
                                         *s->at == '+' || *s->at == '-')) {
            drop(c, s);
        }
    }
}

/* `s` is behind the name of the first table. */
static void drop_waits(struct ls_edit *c, struct ls_lexer *s, const struct ls_statement *st)
{
    while (st->target == LS_ON_INDEX && s->depth > 0 && ls_lexer_next(s)) {
    }
    drop_wait(c, s);
    while (st->verb != LS_VERB_ALTER && ls_lexer_skip(s, ",|TO")) {
        (void)ls_lexer_take_name(s);
        drop_wait(c, s);
    }
}

/* ---- accounts ---- */

/* The server sends the session's account only if it has just parsed the statement, and so not for
 * one that is prepared or in a procedure. */
static void name_owner_of_password(struct ls_edit *c, struct ls_lexer s, const char *account)
{
    if (account != NULL && ls_lexer_skip(&s, "SET PASSWORD") && ls_lexer_is(&s, "=|:")) {
        ls_edit_replace(c, s.at, 0, " FOR ");
        ls_edit_append(c, account, strlen(account));
    }
}

static void name_accounts(struct ls_edit *c, struct ls_lexer *s,
                          const struct ls_sql_rewrite_session *session)
{
    /* An applier would take the account for a missing role. It refuses this name instead. */
    const char *role = session->role == NULL && session->account != NULL ? "`NONE`" : session->role;

    /* The server refuses to create either, so they count only as the admin of a role. */
    if (ls_lexer_is(s, "CREATE")) {
        ls_lexer_seek(s, "WITH ADMIN");
    }
    while (s->size > 0) {
        const char *name = ls_lexer_is(s, "CURRENT_USER")   ? session->account
                           : ls_lexer_is(s, "CURRENT_ROLE") ? role
                                                            : NULL;
        if (name != NULL) {
            ls_edit_replace(c, s->at, s->size, name);
        }
        ls_lexer_next(s);
        while (name != NULL && s->depth > 0 && s->kind != LS_SQL_END) {
            drop(c, s);
        }
    }
}

char *ls_sql_quote(char *out, const char *name, size_t len)
{
    *out++ = '`';
    for (size_t i = 0; i < len; i++) {
        if (name[i] == '`') {
            *out++ = '`';
        }
        *out++ = name[i];
    }
    return stpcpy(out, "`");
}

const char *ls_sql_literal(const char *name, char out[LS_SQL_LITERAL_SIZE])
{
    static const char digits[] = "0123456789abcdef";
    char *at = stpcpy(out, "_utf8mb3 x'");

    for (size_t i = 0; name[i] != '\0' && i + 1 < LS_TABLE_NAME_SIZE; i++) {
        *at++ = digits[(unsigned char)name[i] >> 4];
        *at++ = digits[(unsigned char)name[i] & 15];
    }
    (void)stpcpy(at, "'");
    return out;
}

static bool is_plain(const char *name, const char *end)
{
    while (name < end && *name != '\'' && *name != '\\' && (*name & 0x80) == 0) {
        name++;
    }
    return name == end;
}

char *ls_sql_rewrite_default_role(const struct ls_sql_text *text, size_t *len)
{
    static const char head[] = "SET DEFAULT ROLE '", before_user[] = "' FOR '",
                      before_host[] = "'@'";

    if (text->len <= strlen(head) || memcmp(text->at, head, strlen(head)) != 0) {
        return NULL;
    }
    const char *role = text->at + strlen(head), *end = text->at + text->len - 1;
    const char *role_end = memmem(role, (size_t)(end - role), before_user, strlen(before_user));
    const char *user = role_end != NULL ? role_end + strlen(before_user) : end, *user_end = NULL;
    for (const char *at = user; (size_t)(end - at) >= strlen(before_host); at++) {
        user_end = memcmp(at, before_host, strlen(before_host)) == 0 ? at : user_end;
    }
    const char *host = user_end != NULL ? user_end + strlen(before_host) : NULL;
    if (host == NULL ||
        (is_plain(role, role_end) && is_plain(user, user_end) && is_plain(host, end))) {
        return NULL;
    }
    char *copy = ls_alloc_raw(2 * text->len);
    char *at = ls_sql_quote(stpcpy(copy, "SET DEFAULT ROLE "), role, (size_t)(role_end - role));
    at = ls_sql_quote(stpcpy(at, " FOR "), user, (size_t)(user_end - user));
    *len = (size_t)(ls_sql_quote(stpcpy(at, "@"), host, (size_t)(end - host)) - copy);
    return copy;
}

/* ---- clauses that the server leaves out ---- */

static char *restore_condition(const struct ls_sql_text *text, const struct ls_sql_text *sent,
                               const char *condition, size_t *len)
{
    const struct ls_statement st = ls_statement_parse(text), own = ls_statement_parse(sent);
    struct ls_edit c = {.upto = text->at};

    if (own.verb == st.verb && own.target == st.target && !own.temporary && own.conditional &&
        !st.conditional) {
        ls_edit_replace(&c, st.at_name.at, 0, condition);
    }
    return ls_edit_finish(&c, text->at + text->len, len);
}

char *ls_sql_rewrite_drop(const struct ls_sql_text *text, const struct ls_sql_text *sent,
                          size_t *len)
{
    const struct ls_statement st = ls_statement_parse(text);

    return st.verb == LS_VERB_DROP && st.target == LS_ON_TABLE
               ? restore_condition(text, sent, "IF EXISTS ", len)
               : NULL;
}

char *ls_sql_rewrite_view(const struct ls_sql_text *text, const struct ls_sql_text *sent,
                          size_t *len)
{
    const struct ls_statement st = ls_statement_parse(text);
    struct ls_edit c = {};

    if (st.target == LS_ON_VIEW && st.verb == LS_VERB_CREATE) {
        return restore_condition(text, sent, "IF NOT EXISTS ", len);
    }
    if (st.target == LS_ON_VIEW && st.verb == LS_VERB_ALTER) {
        ls_edit_append(&c, sent->at, sent->len);
    }
    *len = c.len;
    return c.text;
}

/* The end of the server's "ALTER DEFINER=`user`@`host`", which has no host for a role. */
static const char *end_of_definer(const struct ls_sql_text *text)
{
    struct ls_lexer s = ls_lexer_begin(text);

    if (!ls_lexer_skip(&s, "ALTER DEFINER =")) {
        return NULL;
    }
    const char *end = s.at + s.size;
    while (ls_lexer_next(&s) && s.at == end) {
        end += s.size;
    }
    return end;
}

char *ls_sql_rewrite_event(const struct ls_sql_text *text, const struct ls_sql_text *sent,
                           size_t *len)
{
    const char *head_end = end_of_definer(text);
    const struct ls_statement own = ls_statement_parse(sent);
    struct ls_edit c = {.upto = sent->at};

    if (head_end == NULL || own.verb != LS_VERB_ALTER || own.target != LS_ON_EVENT) {
        return NULL;
    }
    for (struct ls_lexer s = ls_lexer_until(&own.at_verb, own.at_target.at); s.size > 0;) {
        drop(&c, &s);
    }
    ls_edit_replace(&c, own.at_target.at, 0, "");
    ls_edit_append(&c, text->at, (size_t)(head_end - text->at));
    ls_edit_append(&c, " ", 1);
    return ls_edit_finish(&c, sent->at + sent->len, len);
}

char *ls_sql_rewrite_spelling(const struct ls_sql_text *text, const struct ls_sql_text *sent,
                              size_t *len)
{
    const struct ls_statement st = ls_statement_parse(text), own = ls_statement_parse(sent);
    struct ls_edit c = {.upto = sent->at};

    if (st.verb != LS_VERB_CREATE || st.at_definer.size == 0 || own.verb != st.verb ||
        own.target != st.target ||
        (st.target != LS_ON_PROCEDURE && st.target != LS_ON_FUNCTION && st.target != LS_ON_VIEW)) {
        return NULL;
    }
    const struct ls_lexer all = ls_lexer_begin(sent);
    for (struct ls_lexer s = ls_lexer_until(&all, own.at_target.at); s.size > 0;) {
        drop(&c, &s);
    }
    ls_edit_replace(&c, own.at_target.at, 0, "");
    ls_edit_append(&c, text->at, (size_t)(st.at_target.at - text->at));
    return ls_edit_finish(&c, sent->at + sent->len, len);
}

/* ---- the statement ---- */

char *ls_sql_rewrite_text(const struct ls_sql_text *text,
                          const struct ls_sql_rewrite_session *session, size_t *len)
{
    struct ls_statement st = ls_statement_parse(text);
    struct ls_edit c = {.upto = text->at};

    reword_settings(&c, text, st.settings, session);
    if (ls_sql_is_on_accounts(text)) {
        name_owner_of_password(&c, st.at_verb, session->account);
        name_accounts(&c, &st.at_verb, session);
    } else if (st.target == LS_ON_INDEX ||
               (st.target == LS_ON_TABLE && st.verb != LS_VERB_CREATE)) {
        drop_waits(&c, &st.body, &st);
    }
    if (session->utf8_is_mb4 && (st.target == LS_ON_TABLE || st.target == LS_ON_DATABASE)) {
        ls_charsets_spell_utf8(&c, st.body, "utf8mb4");
    }
    return ls_edit_finish(&c, text->at + text->len, len);
}
