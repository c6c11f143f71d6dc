/* Searches the text of statements, which may be any bytes. Quoting depends on the session's
 * sql_mode and character set, which are not known here, so each function errs on its safe side. */
#ifndef LS_SQL_SEARCH_H
#define LS_SQL_SEARCH_H

#include <stddef.h>

struct ls_logged_sql {
    const char *text;
    size_t size;
    const char *db; /* the default database */
};

/* Stands for a schema change (rule 39) whose statement the log lacks, and so for any table. */
#define LS_WORDS_ALTER_ENDS "-- lockstepctl alter ends"

/* Returns the first offset of the word from `at` on, or s->size. It is found in any case, and also
 * inside quotes and comments. */
size_t ls_words_find(const struct ls_logged_sql *s, size_t at, const char *word);
bool ls_words_has(const struct ls_logged_sql *s, const char *word);
bool ls_words_begin_with(const struct ls_logged_sql *s, const char *word);
bool ls_words_may_name(const struct ls_logged_sql *s, const char *name);
/* db is "" for any. */
bool ls_words_may_name_table(const struct ls_logged_sql *s, const char *db, const char *table);
/* It splits into the same tokens in every sql_mode and character set. */
bool ls_words_are_unambiguous(const struct ls_logged_sql *s);
/* False only if it cannot have changed the table's definition, or removed its rows. */
bool ls_words_may_change(const struct ls_logged_sql *s, const char *db, const char *table);

/* What follows "SET STATEMENT ... FOR ". The whole text, unless the settings are plain values that
 * read alike in every sql_mode and character set. */
struct ls_logged_sql ls_words_skip_settings(const struct ls_logged_sql *s);

#endif
