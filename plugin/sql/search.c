/* See search.h. */
#include "plugin/sql/search.h"

#include "plugin/sql/head.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

/* A word needs no blank after the version of an executable comment, a number such as 1e1, or \N. */
static bool is_word_at(const struct ls_logged_sql *s, size_t at, const char *word, size_t size)
{
    const unsigned char *text = (const unsigned char *)s->text;
    size_t end = at + size;

    return end <= s->size && tolower(text[at]) == tolower((unsigned char)word[0]) &&
           strncasecmp(s->text + at, word, size) == 0 &&
           (at == 0 || !(isalpha(text[at - 1]) || text[at - 1] == '_') ||
            (at >= 2 && memcmp(text + at - 2, "\\N", 2) == 0)) &&
           (end == s->size || !(isalnum(text[end]) || text[end] == '_'));
}

size_t ls_words_find(const struct ls_logged_sql *s, size_t at, const char *word)
{
    const size_t size = strlen(word);

    while (at < s->size && !is_word_at(s, at, word, size)) {
        at++;
    }
    return at;
}

bool ls_words_has(const struct ls_logged_sql *s, const char *word)
{
    return ls_words_find(s, 0, word) < s->size;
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
    const struct ls_statement st = ls_statement_of(s->text, s->size);
    size_t at = (size_t)(st.settings.end - s->text);

    if (at == 0 || st.at_verb.size == 0 || has_unusual_byte(s->text, at, "(") ||
        !ls_words_are_unambiguous(&(struct ls_logged_sql){s->text, at, s->db})) {
        return *s;
    }
    at += s->text[at] == ' ';
    return (struct ls_logged_sql){s->text + at, s->size - at, s->db};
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
