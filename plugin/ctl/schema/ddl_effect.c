/* See ddl_effect.h. */
#include "plugin/ctl/schema/ddl_effect.h"

#include "plugin/ctl/schema/sql_tokens.h"

#include <string.h>
#include <strings.h>

#define INDEXES "INDEX KEY UNIQUE FULLTEXT SPATIAL "
#define NO_TABLES                                                                                  \
    "VIEW ALGORITHM DEFINER SQL TRIGGER PROCEDURE FUNCTION AGGREGATE PACKAGE EVENT USER ROLE "     \
    "SERVER "

/* Passes the token if it is one of these, which blanks separate. */
static bool take(struct ls_tokens *s, const char *words)
{
    while (*words != '\0') {
        size_t size = strcspn(words, " ");

        if (size == s->size && strncasecmp(s->at, words, size) == 0) {
            ls_tokens_advance(s);
            return true;
        }
        words += size + (words[size] != '\0');
    }
    return false;
}

/* Passes [IF [NOT] EXISTS] [DB.]TABLE, and returns the name's text. */
static struct ls_logged_sql take_table(struct ls_tokens *s, const char *default_db)
{
    if (take(s, "IF")) {
        take(s, "NOT");
        take(s, "EXISTS");
    }
    const char *start = s->at;
    if (!take(s, ".")) {
        ls_tokens_advance(s);
        if (!take(s, ".")) {
            return (struct ls_logged_sql){start, (size_t)(s->at - start), default_db};
        }
        default_db = "";
    }
    ls_tokens_advance(s);
    return (struct ls_logged_sql){start, (size_t)(s->at - start), default_db};
}

/* INDEX, KEY and the others that may follow a verb here are reserved, so they name no column. */
static bool begins_harmless_clause(struct ls_tokens *s)
{
    if (take(s, "ADD")) {
        return take(s, INDEXES "FOREIGN CONSTRAINT PARTITION");
    }
    if (take(s, "DROP")) {
        return take(s, "INDEX KEY FOREIGN CONSTRAINT");
    }
    if (take(s, "RENAME")) {
        return take(s, "INDEX KEY");
    }
    return take(s, "ALTER ALGORITHM LOCK FORCE COMMENT AUTO_INCREMENT ROW_FORMAT ENABLE DISABLE "
                   "PARTITION REORGANIZE COALESCE REBUILD REMOVE");
}

static bool has_only_harmless_clauses(struct ls_tokens *s)
{
    bool harmless = begins_harmless_clause(s);

    for (int depth = 0; harmless && s->size > 0;) {
        if (take(s, "(")) {
            depth++;
        } else if (take(s, ")")) {
            depth--;
        } else if (depth == 0 && take(s, ",")) {
            harmless = begins_harmless_clause(s);
        } else if (take(s, "CHECK PRIMARY VERSIONING SEQUENCE")) {
            harmless = false;
        } else {
            ls_tokens_advance(s);
        }
    }
    return harmless;
}

bool ls_ddl_may_change_columns(const struct ls_logged_sql *s, const char *db, const char *table)
{
    if (!ls_words_may_change(s, db, table)) {
        return false;
    }
    struct ls_logged_sql text = ls_words_skip_settings(s);
    struct ls_tokens scan = {
        .at = text.text, .end = text.text + text.size, .plain_backslash = true};

    ls_tokens_advance(&scan);
    if (take(&scan, "SET")) {
        return !take(&scan, "PASSWORD DEFAULT");
    }
    bool creates = take(&scan, "CREATE"), alters = !creates && take(&scan, "ALTER");
    if (!creates && !alters && !take(&scan, "DROP RENAME")) {
        return true;
    }
    take(&scan, "OR ONLINE");
    take(&scan, "REPLACE");
    if (take(&scan, INDEXES NO_TABLES)) {
        return false;
    }
    if (!(creates || alters) || !take(&scan, "TABLE") || !ls_words_are_unambiguous(&text)) {
        return true;
    }
    struct ls_logged_sql target = take_table(&scan, s->db);
    bool reaches = ls_words_may_name_table(&target, db, table) ||
                   (alters && (ls_words_has(&text, "RENAME") || ls_words_has(&text, "EXCHANGE") ||
                               ls_words_has(&text, "CONVERT")));

    return reaches && (creates || !has_only_harmless_clauses(&scan));
}
