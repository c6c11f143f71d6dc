/* See ddl_effect.h. */
#include "plugin/sql/ddl_effect.h"

#include "plugin/sql/head.h"

/* INDEX, KEY and the others that may follow a verb here are reserved, so they name no column. */
static bool begins_harmless_clause(struct ls_lexer *s)
{
    if (ls_lexer_skip(s, "ADD")) {
        return ls_lexer_skip(s, "INDEX|KEY|UNIQUE|FULLTEXT|SPATIAL|FOREIGN|CONSTRAINT|PARTITION");
    }
    if (ls_lexer_skip(s, "DROP")) {
        return ls_lexer_skip(s, "INDEX|KEY|FOREIGN|CONSTRAINT");
    }
    if (ls_lexer_skip(s, "RENAME")) {
        return ls_lexer_skip(s, "INDEX|KEY");
    }
    return ls_lexer_skip(s, "ALTER|ALGORITHM|LOCK|FORCE|COMMENT|AUTO_INCREMENT|"
                            "ROW_FORMAT|ENABLE|DISABLE|"
                            "PARTITION|REORGANIZE|COALESCE|REBUILD|REMOVE");
}

static bool has_only_harmless_clauses(struct ls_lexer *s)
{
    bool harmless = begins_harmless_clause(s);

    while (harmless && s->size > 0) {
        if (s->depth == 0 && ls_lexer_skip(s, ",")) {
            harmless = begins_harmless_clause(s);
        } else {
            harmless = !ls_lexer_is(s, "CHECK|PRIMARY|VERSIONING|SEQUENCE");
            ls_lexer_next(s);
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
    struct ls_statement st = ls_statement_of(text.text, text.size);
    const bool creates = st.verb == LS_VERB_CREATE, alters = st.verb == LS_VERB_ALTER;

    /* Settings that were not skipped are ambiguous, and so is an executable comment. */
    if (st.settings.size > 0 || st.at_verb.passed_executable || st.at_target.passed_executable) {
        return true;
    }
    if (st.target != LS_ON_TABLE) {
        return st.target == LS_ON_OTHER || st.target == LS_ON_SEQUENCE ||
               st.target == LS_ON_DATABASE;
    }
    if (!(creates || alters) || st.ignores || st.temporary || !ls_words_are_unambiguous(&text)) {
        return true;
    }
    const struct ls_logged_sql target = {st.at_name.at, (size_t)(st.body.at - st.at_name.at),
                                         st.object.db.size > 0 ? "" : s->db};
    bool reaches = ls_words_may_name_table(&target, db, table) ||
                   (alters && (ls_words_has(&text, "RENAME") || ls_words_has(&text, "EXCHANGE") ||
                               ls_words_has(&text, "CONVERT")));

    return reaches && (creates || !has_only_harmless_clauses(&st.body));
}
