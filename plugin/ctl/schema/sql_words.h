/* Searches the text of statements, which may be any bytes. It does not parse them: quoting depends
 * on the session's sql_mode and character set, so each function errs on its safe side instead. */
#ifndef LS_CTL_SCHEMA_SQL_WORDS_H
#define LS_CTL_SCHEMA_SQL_WORDS_H

#include "plugin/ctl/cli/command.h"
#include "plugin/ctl/cli/text.h"

struct ls_logged_sql {
    const char *text;
    size_t size;
    const char *db; /* the default database */
};

/* Stands for a schema change (rule 39) whose statement the log lacks, and so for any table. */
#define LS_WORDS_ALTER_ENDS "-- lockstepctl alter ends"

/* In any case, and also inside quotes and comments. */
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

/* Adds the text, up to `most` bytes of it. It ends at the first quote after a word that can
 * introduce a password; an UPDATE goes on with its WHERE. */
void ls_words_add_masked(struct ls_ctl_buf *b, const struct ls_logged_sql *s, size_t most);
/* The same for a short quote in a message: without a leading SET STATEMENT ... FOR. */
void ls_words_add_excerpt(struct ls_ctl_buf *b, const struct ls_logged_sql *s, size_t most);

#define LS_TABLE_PATTERN_SIZE 256
/* Removes the backticks. db is "" if the text names none. */
void ls_tables_split(const char *pattern, char db[LS_TABLE_PATTERN_SIZE],
                     char table[LS_TABLE_PATTERN_SIZE]);
/* A pattern is TABLE, DB.TABLE or DB.*, with or without backticks. No patterns match all. */
bool ls_tables_match(const struct ls_ctl_list *patterns, const char *db, const char *table);
bool ls_tables_are_named(const struct ls_ctl_list *patterns, const struct ls_logged_sql *s);
/* For the end of a message on a pattern that looks like one of another syntax; else "". */
const char *ls_tables_hint(const char *pattern);

#endif
