/* Copies the text token by token. Comments stay where they are, since an executable one may begin
 * or end in the middle of what is left out. */
#include "plugin/sql/rewrite.h"

#include "plugin/sql/lexer.h"
#include "plugin/sql/statement.h"

#include "wsrep/base/assert.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define UTF8 "utf8"

struct copy {
    char *text; /* NULL: nothing has changed so far */
    size_t len;
    const char *upto; /* in the original */
};

static void append(struct copy *c, const char *more, size_t len)
{
    c->text = realloc(c->text, c->len + len + 1);
    LS_ASSERT(c->text != NULL);
    memcpy(c->text + c->len, more, len);
    c->len += len;
    c->text[c->len] = '\0';
}

/* Calls come in the order of the text. */
static void replace(struct copy *c, const char *at, size_t size, const char *with)
{
    append(c, c->upto, (size_t)(at - c->upto));
    append(c, with, strlen(with));
    c->upto = at + size;
}

static void drop(struct copy *c, struct ls_lexer *s)
{
    replace(c, s->at, s->size, " ");
    ls_lexer_next(s);
}

/* ---- SET STATEMENT ---- */

static bool skip_set_statement(struct ls_lexer *s)
{
    struct ls_lexer ahead = *s;

    if (!ls_lexer_skip(&ahead, "SET") || !ls_lexer_skip(&ahead, "STATEMENT")) {
        return false;
    }
    *s = ahead;
    return true;
}

static bool ends_settings(const struct ls_lexer *s)
{
    return s->kind == LS_SQL_END || (s->depth == 0 && ls_lexer_is(s, "FOR"));
}

static struct ls_lexer find_verb(const struct ls_sql_text *text)
{
    struct ls_lexer s = ls_lexer_begin(text);

    while (skip_set_statement(&s)) {
        while (!ends_settings(&s)) {
            ls_lexer_next(&s);
        }
        ls_lexer_next(&s);
    }
    return s;
}

static bool is_limit(struct ls_lexer name)
{
    static const char *const limits[] = {"lock_wait_timeout",
                                         "innodb_lock_wait_timeout",
                                         "max_statement_time",
                                         "max_session_mem_used",
                                         "max_tmp_session_space_usage",
                                         "tmp_disk_table_size",
                                         "innodb_tmpdir",
                                         NULL};

    if (name.kind == LS_SQL_QUOTED && name.size >= 2) {
        name = (struct ls_lexer){.at = name.at + 1, .size = name.size - 2, .kind = LS_SQL_WORD};
    }
    return ls_lexer_one_of(&name, limits) != NULL;
}

/* Moves to the comma or the FOR behind "name = value". Returns whether that is to stay. */
static bool pass_setting(struct ls_lexer *s, bool ignored)
{
    /* A replica adopts the seeds all the same (complete_alter.h). */
    bool stays =
        ignored ? ls_lexer_is(s, "rand_seed1") || ls_lexer_is(s, "rand_seed2") : !is_limit(*s);

    for (; !ends_settings(s) && !(s->depth == 0 && ls_lexer_is_mark(s, ',')); ls_lexer_next(s)) {
        stays = stays && s->depth == 0 && !ls_lexer_is_mark(s, '@') && !ls_lexer_is(s, "DEFAULT");
    }
    return stays;
}

static size_t count_staying(struct ls_lexer s, bool ignored)
{
    size_t count = pass_setting(&s, ignored);

    while (!ends_settings(&s)) {
        ls_lexer_next(&s);
        count += pass_setting(&s, ignored);
    }
    return count;
}

/* From SET to behind FOR. */
static void thin_settings(struct copy *c, struct ls_lexer *s, const struct ls_lexer *first,
                          bool ignored)
{
    size_t left = count_staying(*first, ignored);

    if (left == 0) {
        while (!ends_settings(s)) {
            drop(c, s);
        }
        drop(c, s);
        return;
    }
    for (*s = *first; !ends_settings(s);) {
        struct ls_lexer end = *s;
        const bool stays = pass_setting(&end, ignored);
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

/* ---- NOWAIT and WAIT n ---- */

static bool skip_mark(struct ls_lexer *s, char mark)
{
    return ls_lexer_is_mark(s, mark) && ls_lexer_next(s);
}

static void skip_identifier(struct ls_lexer *s)
{
    if (ls_lexer_is_mark(s, '[')) { /* sql_mode=MSSQL */
        while (!ls_lexer_is_mark(s, ']') && ls_lexer_next(s)) {
        }
    }
    ls_lexer_next(s);
}

static void skip_table(struct ls_lexer *s)
{
    skip_mark(s, '.');
    do {
        skip_identifier(s);
    } while (skip_mark(s, '.'));
}

/* Both words are valid names too, so they count only where the grammar has them. */
static void drop_wait(struct copy *c, struct ls_lexer *s)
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

static void drop_wait_of_index(struct copy *c, struct ls_lexer *s)
{
    while (!ls_lexer_skip(s, "ON") && ls_lexer_next(s)) {
    }
    skip_table(s);
    while (s->depth > 0 && ls_lexer_next(s)) {
    }
    drop_wait(c, s);
}

static void drop_wait_of_tables(struct copy *c, struct ls_lexer *s, bool several)
{
    if (ls_lexer_skip(s, "IF")) {
        ls_lexer_skip(s, "EXISTS");
    }
    do {
        skip_table(s);
        drop_wait(c, s);
    } while (several && (skip_mark(s, ',') || ls_lexer_skip(s, "TO")));
}

/* ---- character sets ---- */

static void spell_utf8(struct copy *c, struct ls_lexer *s)
{
    static const char *const before[] = {"CHARSET", "COLLATE", "USING", NULL};
    static const char *const before_set[] = {"CHARACTER", "CHAR", NULL};
    const size_t len = strlen(UTF8);

    while (s->kind != LS_SQL_END) {
        const bool names = ls_lexer_one_of(s, before) != NULL,
                   needs_set = ls_lexer_one_of(s, before_set) != NULL;
        ls_lexer_next(s);
        if (!names && !(needs_set && ls_lexer_skip(s, "SET"))) {
            continue;
        }
        skip_mark(s, '=');
        const size_t quote = s->kind == LS_SQL_QUOTED;
        if (s->size >= len + 2 * quote && strncasecmp(s->at + quote, UTF8, len) == 0 &&
            (s->size == len + 2 * quote || s->at[quote + len] == '_')) {
            replace(c, s->at + quote + len, 0, "mb4");
        }
    }
}

/* ---- accounts ---- */

/* The server sends the session's account only if it has just parsed the statement, and so not for
 * one that is prepared or in a procedure. */
static void name_owner_of_password(struct copy *c, struct ls_lexer s, const char *account)
{
    if (account != NULL && ls_lexer_skip(&s, "SET") && ls_lexer_skip(&s, "PASSWORD") &&
        (ls_lexer_is_mark(&s, '=') || ls_lexer_is_mark(&s, ':'))) {
        replace(c, s.at, 0, " FOR ");
        append(c, account, strlen(account));
    }
}

static void name_accounts(struct copy *c, struct ls_lexer *s,
                          const struct ls_sql_rewrite_session *session)
{
    /* The server refuses to create either, so they count only as the admin of a role. */
    if (ls_lexer_is(s, "CREATE")) {
        for (bool with = false; !(with && ls_lexer_is(s, "ADMIN")) && s->kind != LS_SQL_END;
             ls_lexer_next(s)) {
            with = ls_lexer_is(s, "WITH");
        }
    }
    for (bool is_host = false; s->kind != LS_SQL_END;) {
        const char *name = ls_lexer_is(s, "CURRENT_USER")   ? session->account
                           : ls_lexer_is(s, "CURRENT_ROLE") ? session->role
                                                            : NULL;
        const bool counts = name != NULL && !is_host;
        is_host = ls_lexer_is_mark(s, '@');
        if (counts) {
            replace(c, s->at, s->size, name);
        }
        ls_lexer_next(s);
        while (counts && s->depth > 0 && s->kind != LS_SQL_END) {
            drop(c, s);
        }
    }
}

/* Moves from the verb to the word for what it works on. */
static void skip_verb(struct ls_lexer *s)
{
    static const char *const between[] = {"OR",       "REPLACE", "ONLINE", "IGNORE",
                                          "UNIQUE",   "SPATIAL", "VECTOR", "NO_WRITE_TO_BINLOG",
                                          "FULLTEXT", "LOCAL",   NULL};

    while (ls_lexer_next(s) && ls_lexer_one_of(s, between) != NULL) {
    }
}

bool ls_sql_is_on_accounts(const struct ls_sql_text *text)
{
    static const char *const verbs[] = {"CREATE", "ALTER", "DROP", "RENAME", "SET", NULL};
    static const char *const kinds[] = {"USER", "ROLE", "PASSWORD", NULL};
    struct ls_lexer s = find_verb(text);

    if (ls_lexer_one_of(&s, verbs) == NULL) {
        return ls_lexer_is(&s, "GRANT") || ls_lexer_is(&s, "REVOKE");
    }
    skip_verb(&s);
    return ls_lexer_one_of(&s, kinds) != NULL;
}

bool ls_sql_is_on_proxies(const struct ls_sql_text *text)
{
    struct ls_lexer s = find_verb(text);

    return (ls_lexer_skip(&s, "GRANT") || ls_lexer_skip(&s, "REVOKE")) &&
           ls_lexer_skip(&s, "PROXY") && ls_lexer_is(&s, "ON");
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
    char *copy = malloc(2 * text->len);
    LS_ASSERT(copy != NULL);
    char *at = ls_sql_quote(stpcpy(copy, "SET DEFAULT ROLE "), role, (size_t)(role_end - role));
    at = ls_sql_quote(stpcpy(at, " FOR "), user, (size_t)(user_end - user));
    *len = (size_t)(ls_sql_quote(stpcpy(at, "@"), host, (size_t)(end - host)) - copy);
    return copy;
}

/* ---- views ---- */

/* From the verb of the server's text, which has quotes around each name, or of a view's. */
static bool skip_to_view_name(struct ls_lexer *s)
{
    while (!ls_lexer_is(s, "VIEW") && ls_lexer_next(s)) {
    }
    return ls_lexer_next(s);
}

char *ls_sql_rewrite_view(const struct ls_sql_text *text, const struct ls_sql_text *sent,
                          size_t *len)
{
    struct ls_lexer s = ls_lexer_begin(text), own = find_verb(sent);
    struct ls_statement_subject subject;
    struct copy c = {.upto = text->at};

    ls_statement_subject(text->at, text->len, &subject);
    if (strcmp(subject.kind, "VIEW") != 0) {
        return NULL;
    }
    if (ls_lexer_is(&s, "ALTER")) {
        append(&c, sent->at, sent->len);
    } else if (ls_lexer_is(&s, "CREATE") && skip_to_view_name(&s) && skip_to_view_name(&own) &&
               ls_lexer_is(&own, "IF")) {
        replace(&c, s.at, 0, "IF NOT EXISTS ");
        append(&c, c.upto, (size_t)(text->at + text->len - c.upto));
    }
    *len = c.len;
    return c.text;
}

/* ---- ALTER EVENT ---- */

/* The end of the server's "ALTER DEFINER=`user`@`host`", which has no host for a role. */
static const char *end_of_definer(const struct ls_sql_text *text)
{
    struct ls_lexer s = ls_lexer_begin(text);

    if (!ls_lexer_skip(&s, "ALTER") || !ls_lexer_skip(&s, "DEFINER") || !skip_mark(&s, '=')) {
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
    struct ls_lexer own = find_verb(sent);
    struct copy c = {.upto = sent->at};

    if (head_end == NULL || !ls_lexer_is(&own, "ALTER")) {
        return NULL;
    }
    for (bool is_name = false; is_name || !ls_lexer_is(&own, "EVENT"); drop(&c, &own)) {
        if (own.kind == LS_SQL_END || (!is_name && ls_lexer_is(&own, "VIEW"))) {
            free(c.text);
            return NULL;
        }
        is_name = ls_lexer_is_mark(&own, '=') || ls_lexer_is_mark(&own, '@');
    }
    replace(&c, own.at, 0, "");
    append(&c, text->at, (size_t)(head_end - text->at));
    append(&c, " ", 1);
    append(&c, c.upto, (size_t)(sent->at + sent->len - c.upto));
    *len = c.len;
    return c.text;
}

/* ---- DROP TABLE ---- */

static bool skip_drop_table(struct ls_lexer *s)
{
    return ls_lexer_skip(s, "DROP") && (ls_lexer_skip(s, "TABLE") || ls_lexer_skip(s, "TABLES"));
}

char *ls_sql_rewrite_drop(const struct ls_sql_text *text, const struct ls_sql_text *sent,
                          size_t *len)
{
    struct ls_lexer s = ls_lexer_begin(text), own = find_verb(sent);
    struct copy c = {.upto = text->at};

    if (skip_drop_table(&s) && skip_drop_table(&own) && !ls_lexer_is(&s, "IF") &&
        ls_lexer_is(&own, "IF")) {
        replace(&c, s.at, 0, "IF EXISTS ");
        append(&c, c.upto, (size_t)(text->at + text->len - c.upto));
    }
    *len = c.len;
    return c.text;
}

/* ---- what cannot be reworded ---- */

static bool reads_session(const struct ls_lexer *s)
{
    static const char *const calls[] = {"RAND",
                                        "RANDOM_BYTES",
                                        "UUID",
                                        "UUID_SHORT",
                                        "UUID_V4",
                                        "UUID_V7",
                                        "SYS_GUID",
                                        "SYSDATE",
                                        "USER",
                                        "SESSION_USER",
                                        "SYSTEM_USER",
                                        "CURRENT_USER",
                                        "CONNECTION_ID",
                                        "LAST_INSERT_ID",
                                        "ROW_COUNT",
                                        "FOUND_ROWS",
                                        NULL};
    const struct ls_lexer ahead = ls_lexer_peek(s);

    return ls_lexer_is_mark(s, '@') || ls_lexer_is_mark(s, '?') ||
           (ls_lexer_is_mark(&ahead, '(') && ls_lexer_one_of(s, calls) != NULL);
}

bool ls_sql_needs_session(const struct ls_sql_text *text)
{
    static const char *const writes[] = {"INSERT", "REPLACE", "UPDATE", "DELETE", NULL};
    struct ls_lexer s = find_verb(text);
    struct ls_statement_subject subject;

    ls_statement_subject(text->at, text->len, &subject);
    const bool is_event = strcmp(subject.kind, "EVENT") == 0;
    if (!is_event && ls_lexer_one_of(&s, writes) == NULL) {
        return false;
    }
    /* A table may be called "user", and have its columns behind it. */
    for (bool counts = !is_event, is_name = false; s.kind != LS_SQL_END; ls_lexer_next(&s)) {
        if (is_event && ls_lexer_is(&s, "DO") && !is_name) {
            return false;
        }
        if (counts && !is_name && reads_session(&s)) {
            return true;
        }
        counts = counts || ls_lexer_is(&s, "SCHEDULE");
        is_name = ls_lexer_is(&s, "INTO") || ls_lexer_is(&s, "INSERT") || ls_lexer_is(&s, "EVENT");
    }
    return false;
}

/* ---- the statement ---- */

static void reword_schema_change(struct copy *c, struct ls_lexer *s, bool utf8_is_mb4)
{
    static const char *const verbs[] = {"CREATE",   "ALTER",    "DROP", "RENAME",
                                        "OPTIMIZE", "TRUNCATE", NULL};
    static const char *const databases[] = {"DATABASE", "SCHEMA", NULL};
    const bool creates = ls_lexer_is(s, "CREATE"), alters = ls_lexer_is(s, "ALTER"),
               truncates = ls_lexer_is(s, "TRUNCATE");

    if (ls_lexer_one_of(s, verbs) == NULL) {
        return;
    }
    if (truncates) {
        ls_lexer_next(s);
    } else {
        skip_verb(s);
    }
    const bool on_table = ls_lexer_skip(s, "TABLE") || truncates || ls_lexer_skip(s, "TABLES");
    if (on_table && !creates) {
        drop_wait_of_tables(c, s, !alters);
    } else if (!on_table && ls_lexer_is(s, "INDEX")) {
        drop_wait_of_index(c, s);
    }
    if (utf8_is_mb4 && (on_table || ls_lexer_one_of(s, databases) != NULL)) {
        spell_utf8(c, s);
    }
}

char *ls_sql_rewrite_text(const struct ls_sql_text *text,
                          const struct ls_sql_rewrite_session *session, size_t *len)
{
    struct copy c = {.upto = text->at};
    struct ls_lexer s = ls_lexer_begin(text);

    for (struct ls_lexer first = s; skip_set_statement(&first); first = s) {
        thin_settings(&c, &s, &first, session->ignores_settings);
    }
    if (ls_sql_is_on_accounts(text)) {
        name_owner_of_password(&c, s, session->account);
        name_accounts(&c, &s, session);
    } else {
        reword_schema_change(&c, &s, session->utf8_is_mb4);
    }
    if (c.text != NULL) {
        append(&c, c.upto, (size_t)(text->at + text->len - c.upto));
    }
    *len = c.len;
    return c.text;
}
