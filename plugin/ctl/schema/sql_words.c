/* See sql_words.h. */
#include "plugin/ctl/schema/sql_words.h"

#include "plugin/ctl/cli/names.h"
#include "plugin/sql/token.h"
#include "wsrep/base/text.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

/* A digit may come before a word, as the version of an executable comment. */
static bool is_word_at(const struct ls_logged_sql *s, size_t at, const char *word, size_t size)
{
    const unsigned char *text = (const unsigned char *)s->text;
    size_t end = at + size;

    return end <= s->size && tolower(text[at]) == tolower((unsigned char)word[0]) &&
           strncasecmp(s->text + at, word, size) == 0 &&
           (at == 0 || !(isalpha(text[at - 1]) || text[at - 1] == '_')) &&
           (end == s->size || !(isalnum(text[end]) || text[end] == '_'));
}

/* s->size: it is not there. */
static size_t find_word(const struct ls_logged_sql *s, const char *word)
{
    size_t at = 0, size = strlen(word);

    while (at < s->size && !is_word_at(s, at, word, size)) {
        at++;
    }
    return at;
}

bool ls_words_has(const struct ls_logged_sql *s, const char *word)
{
    return find_word(s, word) < s->size;
}

bool ls_words_begin_with(const struct ls_logged_sql *s, const char *word)
{
    size_t at = 0;

    while (at < s->size && isspace((unsigned char)s->text[at])) {
        at++;
    }
    return at < s->size && is_word_at(s, at, word, strlen(word));
}

static bool has_unusual_byte(const char *text, size_t size, const char *also)
{
    for (size_t i = 0; i < size; i++) {
        if ((text[i] & 0x80) != 0 || (text[i] != '\0' && strchr(also, text[i]) != NULL)) {
            return true;
        }
    }
    return false;
}

struct ls_logged_sql ls_words_skip_settings(const struct ls_logged_sql *s)
{
    size_t at = ls_words_begin_with(s, "SET STATEMENT") ? 0 : s->size;

    while (at < s->size) {
        const char *token = s->text + at;
        struct ls_sql_token t = ls_sql_token_at(token, s->text + s->size, LS_SQL_BACKSLASH_PLAIN);
        /* The server reads 1.0FOR as two tokens. */
        bool glued = t.size > 3 && strncasecmp(token + t.size - 3, "FOR", 3) == 0;

        if (glued || t.kind == LS_SQL_EXECUTABLE || has_unusual_byte(token, t.size, "\\([")) {
            break;
        }
        at += t.size;
        if (t.size == 3 && strncasecmp(token, "FOR", t.size) == 0) {
            at += at < s->size && s->text[at] == ' ';
            return (struct ls_logged_sql){s->text + at, s->size - at, s->db};
        }
    }
    return *s;
}

/* A name with a quote, or outside of ASCII, has several spellings. */
bool ls_words_may_name(const struct ls_logged_sql *s, const char *name)
{
    struct ls_logged_sql statement = ls_words_skip_settings(s);

    return ls_words_has(&statement, name) ||
           (has_unusual_byte(name, strlen(name), "`\"") &&
            has_unusual_byte(s->text, s->size, strpbrk(name, "`\"") != NULL ? "`\"" : ""));
}

bool ls_words_may_name_table(const struct ls_logged_sql *s, const char *db, const char *table)
{
    bool in_db = db[0] == '\0' || strcasecmp(s->db, db) == 0 || ls_words_may_name(s, db);
    bool drops_db = (ls_words_has(s, "DROP") || ls_words_has(s, "REPLACE")) &&
                    (ls_words_has(s, "DATABASE") || ls_words_has(s, "SCHEMA"));

    return (in_db && (strcmp(table, "*") == 0 || ls_words_may_name(s, table))) ||
           (drops_db && db[0] != '\0' && ls_words_may_name(s, db));
}

bool ls_words_may_change(const struct ls_logged_sql *s, const char *db, const char *table)
{
    static const char *const harmless[] = {"ANALYZE", "OPTIMIZE", "GRANT", "REVOKE", "FLUSH"};

    for (size_t i = 0; i < sizeof(harmless) / sizeof(harmless[0]); i++) {
        if (ls_words_begin_with(s, harmless[i])) {
            return false;
        }
    }
    return ls_words_begin_with(s, LS_WORDS_ALTER_ENDS) || ls_words_may_name_table(s, db, table);
}

/* A backslash may or may not escape, brackets may quote, a backtick may be the second byte of a
 * character, and a comment with a version may or may not be executed. */
bool ls_words_are_unambiguous(const struct ls_logged_sql *s)
{
    for (size_t at = 0; at < s->size; at++) {
        if (s->text[at] == '\\' ||
            (s->text[at] == '`' && at > 0 && (s->text[at - 1] & 0x80) != 0)) {
            return false;
        }
    }
    for (size_t at = 0; at < s->size;) {
        struct ls_sql_token t =
            ls_sql_token_at(s->text + at, s->text + s->size, LS_SQL_BACKSLASH_PLAIN);

        if (t.kind == LS_SQL_EXECUTABLE || t.unclosed || s->text[at] == '[') {
            return false;
        }
        at += t.size;
    }
    return true;
}

/* Where the WHERE clause of an UPDATE begins, before `most`; 0 if that is not certain. */
static size_t find_where(const struct ls_logged_sql *s, size_t most)
{
    size_t at = ls_words_begin_with(s, "UPDATE") ? 0 : s->size;

    for (int depth = 0; at < s->size && at < most;) {
        struct ls_sql_token t =
            ls_sql_token_at(s->text + at, s->text + s->size, LS_SQL_BACKSLASH_PLAIN);

        if (depth == 0 && t.size == strlen("WHERE") && is_word_at(s, at, "WHERE", t.size) &&
            strchr("@.", s->text[at - 1]) == NULL) {
            return ls_words_are_unambiguous(&(struct ls_logged_sql){s->text, at, s->db}) ? at : 0;
        }
        depth += (s->text[at] == '(') - (s->text[at] == ')');
        at += t.size;
    }
    return 0;
}

/* True if it has masked something. */
static bool add_up_to_secret(struct ls_ctl_buf *b, const struct ls_logged_sql *s, size_t most)
{
    static const char *const secrets[] = {"IDENTIFIED",      "PASSWORD",   "OLD_PASSWORD",
                                          "MASTER_PASSWORD", "CONNECTION", "authentication_string"};
    struct ls_logged_sql shown = {s->text, s->size < most ? s->size : most, s->db};

    /* Not inside a UTF-8 character. */
    for (int back = 0; back < 3 && shown.size > 0 && shown.size < s->size &&
                       ((unsigned char)s->text[shown.size] & 0xc0) == 0x80;
         back++) {
        shown.size--;
    }
    size_t end = shown.size;
    for (size_t i = 0; i < sizeof(secrets) / sizeof(secrets[0]); i++) {
        size_t at = find_word(&shown, secrets[i]);

        while (at < end && s->text[at] != '\'' && s->text[at] != '"') {
            at++;
        }
        end = at < end ? at : end;
    }
    for (size_t i = 0; i < end; i++) {
        ls_ctl_buf_bytes(b, s->text[i] != '\0' ? &s->text[i] : "?", 1);
    }
    ls_ctl_buf_add(b, "%s", end < shown.size ? "<masked>" : end < s->size ? "..." : "");
    return end < shown.size;
}

void ls_words_add_masked(struct ls_ctl_buf *b, const struct ls_logged_sql *s, size_t most)
{
    size_t where = find_where(s, most);

    if (where > 0 && add_up_to_secret(b, &(struct ls_logged_sql){s->text, where, s->db}, most)) {
        ls_ctl_buf_add(b, " ");
    }
    add_up_to_secret(b, &(struct ls_logged_sql){s->text + where, s->size - where, s->db},
                     most - where);
}

void ls_words_add_excerpt(struct ls_ctl_buf *b, const struct ls_logged_sql *s, size_t most)
{
    struct ls_logged_sql statement = ls_words_skip_settings(s);

    ls_words_add_masked(b, &statement, most);
}

void ls_tables_split(const char *pattern, char db[LS_TABLE_PATTERN_SIZE],
                     char table[LS_TABLE_PATTERN_SIZE])
{
    const char *rest = pattern;
    LS_AUTO char *first = ls_ctl_take_name(&rest);
    bool qualified = *rest == '.';
    const char *name = qualified ? ++rest : pattern; /* a bare one may have more dots */
    LS_AUTO char *second = qualified ? ls_ctl_take_name(&rest) : NULL;
    const char *last = qualified ? second : first;

    ls_text_copy(db, LS_TABLE_PATTERN_SIZE, qualified && first != NULL ? first : "");
    ls_text_copy(table, LS_TABLE_PATTERN_SIZE, last != NULL && *rest == '\0' ? last : name);
}

const char *ls_tables_hint(const char *pattern)
{
    char db[LS_TABLE_PATTERN_SIZE], table[LS_TABLE_PATTERN_SIZE];

    ls_tables_split(pattern, db, table);
    if (strpbrk(db, "%*?,") != NULL ||
        (strcmp(table, "*") != 0 && strpbrk(table, "%*?,") != NULL)) {
        return ". The only wildcard is DB.*; repeat --table for several tables";
    }
    return strchr(pattern, '`') == NULL && strchr(table, '.') != NULL
               ? ". The first dot ends the database's name, unless that is in backticks"
               : "";
}

bool ls_tables_match(const struct ls_ctl_list *patterns, const char *db, const char *table)
{
    char wanted_db[LS_TABLE_PATTERN_SIZE], wanted[LS_TABLE_PATTERN_SIZE];

    for (size_t i = 0; i < patterns->count; i++) {
        ls_tables_split(patterns->items[i], wanted_db, wanted);
        if ((wanted_db[0] == '\0' || strcmp(wanted_db, db) == 0) &&
            (strcmp(wanted, "*") == 0 || strcmp(wanted, table) == 0)) {
            return true;
        }
    }
    return patterns->count == 0;
}

bool ls_tables_are_named(const struct ls_ctl_list *patterns, const struct ls_logged_sql *s)
{
    char db[LS_TABLE_PATTERN_SIZE] = "", table[LS_TABLE_PATTERN_SIZE] = "";

    for (size_t i = 0; i < patterns->count; i++) {
        ls_tables_split(patterns->items[i], db, table);
        if (ls_words_may_name_table(s, db, table)) {
            return true;
        }
    }
    return patterns->count == 0;
}
