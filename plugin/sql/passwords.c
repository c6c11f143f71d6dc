/* Follows the server's rules grant_user and text_or_password: see passwords.h. */
#include "plugin/sql/passwords.h"

#include "plugin/sql/edit.h"
#include "plugin/sql/head.h"
#include "plugin/sql/search.h"

#include "wsrep/base/alloc.h"

#include <stdlib.h>
#include <string.h>

#define NATIVE_HASH_LEN 41
#define OLD_HASH_LEN 16

/* ---- characters of two bytes ---- */

static bool is_between(uint8_t byte, uint8_t low, uint8_t high)
{
    return byte >= low && byte <= high;
}

static bool is_of(const char *collation, const char *charset)
{
    return strncmp(collation, charset, strlen(charset)) == 0;
}

/* Only in these character sets can the second byte of a character be ASCII. */
static bool is_character(const char *collation, uint8_t first, uint8_t second)
{
    const bool is_ascii = is_between(second, '@', '~');

    if (is_of(collation, "sjis_") || is_of(collation, "cp932_")) {
        return (is_between(first, 0x81, 0x9f) || is_between(first, 0xe0, 0xfc)) &&
               (is_ascii || is_between(second, 0x80, 0xfc));
    }
    if (is_of(collation, "gbk_")) {
        return is_between(first, 0x81, 0xfe) && (is_ascii || is_between(second, 0x80, 0xfe));
    }
    return is_of(collation, "big5_") && is_between(first, 0xa1, 0xf9) &&
           (is_ascii || is_between(second, 0xa1, 0xfe));
}

/* Returns a copy for the lexer, in which the second byte of such a character means nothing. */
static char *mask(const struct ls_sql_text *text, const char *collation)
{
    char *copy = memcpy(ls_alloc(text->len + 1), text->at, text->len);

    for (size_t i = 0; i + 1 < text->len; i++) {
        if (copy[i] == '\\' && (text->sql_mode & LS_MODE_NO_BACKSLASH_ESCAPES) == 0) {
            i++;
        } else if (is_character(collation, (uint8_t)copy[i], (uint8_t)copy[i + 1])) {
            copy[++i] = '\x80';
        }
    }
    return copy;
}

/* ---- values ---- */

struct scan {
    const char *original, *masked;
    struct ls_lexer at;
    struct ls_lexer account; /* the one that is being read; its size is 0 for the session's */
    size_t accounts;
    struct ls_passwords found;
};

static char unescape(char c)
{
    static const char letters[] = "ntrb0Z", meanings[] = "\n\t\r\b\0\032";
    const char *letter = c != '\0' ? strchr(letters, c) : NULL;

    return (char)(letter != NULL ? meanings[letter - letters] : c);
}

/* Returns the token as the server reads it. */
static struct ls_password_text value_of(const struct scan *s, const struct ls_lexer *token)
{
    const char *own = s->original + (token->at - s->masked), *at = token->at;
    const size_t quoted = token->kind == LS_SQL_QUOTED && !token->unclosed;
    const bool escapes =
        quoted && (token->sql_mode & LS_MODE_NO_BACKSLASH_ESCAPES) == 0 &&
        (*at == '\'' || (*at == '"' && (token->sql_mode & LS_MODE_ANSI_QUOTES) == 0));
    struct ls_password_text value = {ls_alloc(token->size + 1), 0};

    for (size_t i = quoted; i + quoted < token->size; i++) {
        if (escapes && at[i] == '\\' && at[i + 1] != '%' && at[i + 1] != '_') {
            value.at[value.len++] = unescape(own[++i]);
        } else {
            i += quoted && at[i] == (*at == '[' ? ']' : *at);
            value.at[value.len++] = own[i];
        }
    }
    return value;
}

/* A host without quotes may be several tokens, as in 10.0.0.1. */
static void read_account(const struct scan *s, struct ls_password *out)
{
    struct ls_lexer at = s->account;

    if (at.size == 0 || ls_lexer_is(&at, "CURRENT_USER")) {
        return;
    }
    out->user = value_of(s, &at);
    ls_lexer_next(&at);
    if (ls_lexer_skip(&at, "@")) {
        struct ls_lexer host = at;

        while (host.kind != LS_SQL_QUOTED && ls_lexer_next(&at) && !at.spaced &&
               (at.kind == LS_SQL_WORD || ls_lexer_is_mark(&at, '.'))) {
            host.size += at.size;
        }
        out->host = value_of(s, &host);
    }
    if (out->host.len == 0) {
        free(out->host.at);
        out->host = (struct ls_password_text){ls_strdup("%"), 1};
    }
}

static bool is_password(const struct ls_lexer *s)
{
    return s->kind == LS_SQL_QUOTED && !s->unclosed && s->size > 2 &&
           (*s->at == '\'' || *s->at == '"');
}

/* The hash will replace all from `first` to the current token. */
static struct ls_password *add(struct scan *s, enum ls_password_form form,
                               const struct ls_lexer *first, const struct ls_lexer *literal)
{
    struct ls_passwords *all = &s->found;

    all->at = ls_resize_array(all->at, all->count + 1, sizeof(*all->at));
    struct ls_password *added = &all->at[all->count++];
    *added = (struct ls_password){.form = form,
                                  .begin = (size_t)(first->at - s->masked),
                                  .end = (size_t)(s->at.at + s->at.size - s->masked),
                                  .clear = value_of(s, literal)};
    read_account(s, added);
    return added;
}

/* Takes PASSWORD('x') or OLD_PASSWORD('x'), and stays at its end. NULL: something else is here. */
static struct ls_password *take_call(struct scan *s, enum ls_password_form form)
{
    const struct ls_lexer first = s->at;
    struct ls_lexer literal = first;

    if (!ls_lexer_skip(&literal, "PASSWORD (|OLD_PASSWORD (") || !is_password(&literal)) {
        return NULL;
    }
    const struct ls_lexer last = ls_lexer_peek(&literal);
    if (!ls_lexer_is_mark(&last, ')')) {
        return NULL;
    }
    s->at = last;
    return add(s, form, &first, &literal);
}

/* The server checks a length after it has converted the text, which leaves only ASCII alike. It
 * also takes the word "invalid". */
static bool cannot_be_hash(const struct ls_password_text *text)
{
    for (size_t i = 0; i < text->len; i++) {
        if (!is_between((uint8_t)text->at[i], ' ', '~')) {
            return false;
        }
    }
    return text->len != NATIVE_HASH_LEN && text->len != OLD_HASH_LEN &&
           strcmp(text->at, "invalid") != 0;
}

/* Stays at the token. NULL: it is no string, or an empty one. */
static struct ls_password *take_hash(struct scan *s, enum ls_password_form form,
                                     enum ls_password_form if_misplaced)
{
    if (!is_password(&s->at)) {
        return NULL;
    }
    struct ls_password *added = add(s, form, &s->at, &s->at);

    added->form = cannot_be_hash(&added->clear) ? if_misplaced : form;
    return added;
}

static struct ls_password_span span_of(const struct scan *s, const struct ls_lexer *token)
{
    return (struct ls_password_span){(size_t)(token->at - s->masked), token->size};
}

/* ---- statements ---- */

static void take_plugins(struct scan *s)
{
    do {
        const struct ls_lexer plugin = s->at;

        ls_lexer_next(&s->at);
        if (ls_lexer_skip(&s->at, "USING|AS")) {
            struct ls_password *added = take_call(s, LS_PASSWORD_VIA);

            added = added != NULL ? added : take_hash(s, LS_PASSWORD_HASH, LS_PASSWORD_MISPLACED);
            if (added != NULL) {
                added->plugin = value_of(s, &plugin);
                added->name = span_of(s, &plugin);
            }
            if (!ls_lexer_skip(&s->at, "PASSWORD ( ? )")) {
                ls_lexer_next(&s->at);
            }
        }
    } while (ls_lexer_skip(&s->at, "OR"));
}

/* The cursor is at BY. */
static void take_by(struct scan *s)
{
    const struct ls_lexer by = s->at, keyword = ls_lexer_peek(&by);
    const bool has_keyword = ls_lexer_is(&keyword, "PASSWORD");
    struct ls_password *added = NULL;

    s->at = has_keyword ? ls_lexer_peek(&keyword) : keyword;
    if (has_keyword) {
        added = take_hash(s, LS_PASSWORD_HASH, LS_PASSWORD_MISPLACED);
    } else if (is_password(&s->at)) {
        added = add(s, LS_PASSWORD_BY, &s->at, &s->at);
    }
    if (added != NULL) {
        added->by = span_of(s, &by);
        added->keyword = has_keyword ? span_of(s, &keyword) : (struct ls_password_span){};
    }
}

static void take_accounts(struct scan *s)
{
    s->account = s->at;
    s->accounts = 1;
    while (s->at.size > 0) {
        if (ls_lexer_skip(&s->at, ",")) {
            s->account = s->at;
            s->accounts++;
        } else if (ls_lexer_skip(&s->at, "IDENTIFIED VIA|IDENTIFIED WITH")) {
            take_plugins(s);
        } else {
            const bool is_by = ls_lexer_is(&s->at, "IDENTIFIED BY");

            ls_lexer_next(&s->at);
            if (is_by) {
                take_by(s);
            }
        }
    }
}

/* SET PASSWORD can be one of several assignments. */
static void take_assignments(struct scan *s)
{
    do {
        ls_lexer_next(&s->at);
        s->accounts++;
        if (ls_lexer_skip(&s->at, "PASSWORD")) {
            s->account = ls_lexer_skip(&s->at, "FOR") ? s->at : (struct ls_lexer){};
            (void)ls_lexer_seek_outer(&s->at, "=");
            ls_lexer_next(&s->at);
            (void)take_hash(s, LS_PASSWORD_SET_HASH, LS_PASSWORD_SET_MISPLACED);
            (void)take_call(s, ls_lexer_is(&s->at, "PASSWORD") ? LS_PASSWORD_SET
                                                               : LS_PASSWORD_SET_OLD);
        }
    } while (ls_lexer_seek_outer(&s->at, ","));
}

/* The server stores a definition as it is, so its passwords must reach the other nodes. */
static enum ls_secrecy secrecy_of_definition(const struct ls_statement *st)
{
    struct ls_lexer body = st->body;

    while (st->target == LS_ON_TABLE && ls_lexer_seek(&body, "CONNECTION")) {
        (void)ls_lexer_skip(&body, "CONNECTION =|CONNECTION");
        if (is_password(&body)) {
            return LS_SECRECY_SINGLE;
        }
    }
    return st->target == LS_ON_TABLE || st->target == LS_ON_INDEX ? LS_SECRECY_NONE
                                                                  : LS_SECRECY_SINGLE;
}

struct ls_passwords ls_passwords_find(const struct ls_sql_text *text, const char *collation)
{
    const struct ls_logged_sql words = {text->at, text->len, ""};
    const bool is_suspect = ls_words_has(&words, "IDENTIFIED") || ls_words_has(&words, "PASSWORD");

    if (!is_suspect && !ls_words_has(&words, "CONNECTION")) {
        return (struct ls_passwords){.secrecy = LS_SECRECY_NONE};
    }
    char *masked = mask(text, collation);
    const struct ls_statement st =
        ls_statement_parse(&(struct ls_sql_text){masked, text->len, text->sql_mode});
    const bool defines = st.verb == LS_VERB_CREATE || st.verb == LS_VERB_ALTER;
    struct scan s = {.original = text->at, .masked = masked, .at = st.at_verb};

    if (is_suspect && defines && st.target == LS_ON_USER) {
        s.at = st.at_name;
        take_accounts(&s);
        s.found.secrecy = st.or_replace ? LS_SECRECY_COMPOUND : LS_SECRECY_SINGLE;
        s.found.replaces = st.or_replace;
        s.found.hides_failure = st.verb == LS_VERB_ALTER && st.conditional;
    } else if (is_suspect && st.verb == LS_VERB_GRANT && ls_lexer_seek_outer(&s.at, "TO")) {
        ls_lexer_next(&s.at);
        take_accounts(&s);
        s.found.secrecy = LS_SECRECY_GRANT;
    } else if (is_suspect && st.verb == LS_VERB_SET) {
        take_assignments(&s);
        s.found.secrecy = LS_SECRECY_SINGLE;
    } else if (defines && (is_suspect || st.target == LS_ON_TABLE)) {
        s.found.secrecy = secrecy_of_definition(&st);
    }
    if (s.accounts > 1) {
        s.found.secrecy = LS_SECRECY_COMPOUND;
    }
    free(masked);
    return s.found;
}

struct ls_passwords ls_passwords_find_calls(const struct ls_sql_text *text, const char *collation)
{
    char *masked = mask(text, collation);
    const struct ls_sql_text readable = {masked, text->len, text->sql_mode};
    struct scan s = {
        .original = text->at, .masked = masked, .at = ls_statement_parse(&readable).body};

    for (; ls_lexer_seek(&s.at, "PASSWORD ( ? )|OLD_PASSWORD ( ? )"); ls_lexer_next(&s.at)) {
        const struct ls_lexer open = ls_lexer_peek(&s.at), argument = ls_lexer_peek(&open);
        const bool is_column = *argument.at == '"' && (text->sql_mode & LS_MODE_ANSI_QUOTES) != 0;

        if (!is_column) {
            (void)take_call(&s,
                            ls_lexer_is(&s.at, "PASSWORD") ? LS_PASSWORD_SET : LS_PASSWORD_SET_OLD);
        }
    }
    free(masked);
    return s.found;
}

void ls_passwords_free(struct ls_passwords *all)
{
    for (size_t i = 0; i < all->count; i++) {
        free(all->at[i].clear.at);
        free(all->at[i].plugin.at);
        free(all->at[i].user.at);
        free(all->at[i].host.at);
        free(all->at[i].hash);
    }
    free(all->at);
    *all = (struct ls_passwords){.secrecy = LS_SECRECY_NONE};
}

bool ls_passwords_hash_is_plain(const char *hash, size_t len)
{
    for (size_t i = 0; i < len; i++) {
        if (!is_between((uint8_t)hash[i], ' ', '~') || hash[i] == '\'' || hash[i] == '\\' ||
            (i > 0 && hash[i - 1] == '*' && hash[i] == '/')) {
            return false;
        }
    }
    return len > 0;
}

static void name_no_plugin(struct ls_edit *copy, const char *text, const struct ls_password *p)
{
    if (p->name.size > 0) {
        ls_edit_replace(copy, text + p->name.at, p->name.size, " " LS_PLUGIN_OF_REJECTED " ");
    } else {
        ls_edit_replace(copy, text + p->by.at, p->by.size, "VIA " LS_PLUGIN_OF_REJECTED " USING");
    }
    if (p->keyword.size > 0) {
        ls_edit_replace(copy, text + p->keyword.at, p->keyword.size, "");
    }
    ls_edit_replace(copy, text + p->begin, p->end - p->begin, "'-'");
}

char *ls_passwords_replace(const struct ls_sql_text *text, const struct ls_passwords *all,
                           size_t *len)
{
    struct ls_edit copy = {.upto = text->at};

    for (size_t i = 0; i < all->count; i++) {
        const struct ls_password *p = &all->at[i];

        if (p->is_rejected) {
            name_no_plugin(&copy, text->at, p);
        }
        if (p->is_rejected || p->hash == NULL) {
            continue;
        }
        ls_edit_replace(&copy, text->at + p->begin, p->end - p->begin,
                        p->form == LS_PASSWORD_BY ? " PASSWORD '" : "'");
        ls_edit_append(&copy, p->hash, strlen(p->hash));
        ls_edit_append(&copy, "'", 1);
    }
    char *result = ls_edit_finish(&copy, text->at + text->len, len);
    if (result != NULL) {
        result = ls_resize(result, *len + 1);
        result[*len] = '\0';
    }
    return result;
}
