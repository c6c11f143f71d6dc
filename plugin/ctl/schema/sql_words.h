/* Quotes statements without their passwords, and matches the patterns of --table. */
#ifndef LS_CTL_SCHEMA_SQL_WORDS_H
#define LS_CTL_SCHEMA_SQL_WORDS_H

#include "plugin/ctl/cli/command.h"
#include "plugin/ctl/cli/text.h"
#include "plugin/sql/search.h"

/* Adds the text, up to `most` bytes of it. It ends at the first quote after a word that can
 * introduce a password; an UPDATE goes on with its WHERE. */
void ls_words_add_masked(struct ls_ctl_buf *b, const struct ls_logged_sql *s, size_t most);
/* The same for a short quote in a message: without a leading SET STATEMENT ... FOR. */
void ls_words_add_excerpt(struct ls_ctl_buf *b, const struct ls_logged_sql *s, size_t most);

constexpr size_t LS_TABLE_PATTERN_SIZE = 256;
/* Removes the backticks. db is "" if the text names none. */
void ls_tables_split(const char *pattern, char db[LS_TABLE_PATTERN_SIZE],
                     char table[LS_TABLE_PATTERN_SIZE]);
/* A pattern is TABLE, DB.TABLE or DB.*, with or without backticks. No patterns match all. */
bool ls_tables_match(const struct ls_ctl_list *patterns, const char *db, const char *table);
bool ls_tables_are_named(const struct ls_ctl_list *patterns, const struct ls_logged_sql *s);
/* For the end of a message on a pattern that looks like one of another syntax; else "". */
const char *ls_tables_hint(const char *pattern);

#endif
