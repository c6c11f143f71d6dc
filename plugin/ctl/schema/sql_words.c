/* See sql_words.h. */
#include "plugin/ctl/schema/sql_words.h"

#include "plugin/ctl/cli/names.h"
#include "plugin/sql/head.h"
#include "wsrep/base/text.h"

#include <string.h>

/* Where the WHERE clause of an UPDATE begins, before `most`; 0 if that is not certain. */
static size_t find_where(const struct ls_logged_sql *s, size_t most)
{
    struct ls_statement st = ls_statement_of(s->text, s->size);

    if (st.verb != LS_VERB_UPDATE) {
        return 0;
    }
    while (st.body.size > 0 && (size_t)(st.body.at - s->text) < most) {
        const size_t at = (size_t)(st.body.at - s->text);

        if (st.body.depth == 0 && ls_lexer_is(&st.body, "WHERE")) {
            return ls_words_are_unambiguous(&(struct ls_logged_sql){s->text, at, s->db}) ? at : 0;
        }
        ls_lexer_next(&st.body);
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
        size_t at = ls_words_find(&shown, 0, secrets[i]);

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

    while (statement.size > 0 && statement.text[0] == ' ') {
        statement.text++;
        statement.size--;
    }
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
