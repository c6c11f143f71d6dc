/* Classifies a statement by its head (head.h), or by words that it may have (search.h). */
#include "plugin/sql/statement.h"

#include "plugin/sql/functions.h"
#include "plugin/sql/search.h"

#include <ctype.h>
#include <string.h>

/* ---- by the head ---- */

static bool defines(const struct ls_statement *st)
{
    return st->verb == LS_VERB_CREATE || st->verb == LS_VERB_ALTER;
}

static enum ls_statement_locks locks_of_target(const struct ls_statement *st)
{
    switch (st->target) {
    case LS_ON_TABLE:
    case LS_ON_SEQUENCE:
        if (st->verb == LS_VERB_CREATE) { /* the server has released the locks for a sequence */
            return st->target == LS_ON_TABLE ? LS_LOCKS_CREATED_BY_NAME : LS_LOCKS_ANY;
        }
        return st->verb == LS_VERB_DROP ? LS_LOCKS_NONE_FOR_READ : LS_LOCKS_ALTERED_BY_NAME;
    case LS_ON_INDEX:
        return LS_LOCKS_FIRST_BY_NAME;
    case LS_ON_TRIGGER:
        return LS_LOCKS_FIRST;
    case LS_ON_SERVER:
        return LS_LOCKS_SERVERS;
    case LS_ON_OTHER:
        return LS_LOCKS_ANY;
    default:
        return LS_LOCKS_FORBIDDEN;
    }
}

enum ls_statement_locks ls_statement_locks(const char *text, size_t len)
{
    const struct ls_statement st = ls_statement_of(text, len);

    switch (st.verb) {
    case LS_VERB_RENAME:
    case LS_VERB_GRANT:
    case LS_VERB_REVOKE:
        return LS_LOCKS_FORBIDDEN;
    case LS_VERB_INSTALL:
    case LS_VERB_UNINSTALL:
        return LS_LOCKS_PLUGINS;
    case LS_VERB_TRUNCATE:
        return LS_LOCKS_FIRST_BY_NAME;
    case LS_VERB_CREATE:
    case LS_VERB_ALTER:
    case LS_VERB_DROP:
    case LS_VERB_SET:
        return locks_of_target(&st);
    default:
        return LS_LOCKS_ANY;
    }
}

bool ls_statement_drops_tables(const char *text, size_t len)
{
    return ls_statement_locks(text, len) == LS_LOCKS_NONE_FOR_READ;
}

static bool creates_table(const struct ls_statement *st)
{
    return st->verb == LS_VERB_CREATE && st->target == LS_ON_TABLE && !st->temporary;
}

bool ls_statement_creates_if_absent(const char *text, size_t len)
{
    const struct ls_statement st = ls_statement_of(text, len);

    return creates_table(&st) && st.conditional && !st.or_replace;
}

bool ls_statement_replaces_table(const char *text, size_t len)
{
    const struct ls_statement st = ls_statement_of(text, len);

    return creates_table(&st) && st.or_replace;
}

bool ls_statement_replaces_database(const char *text, size_t len)
{
    const struct ls_statement st = ls_statement_of(text, len);

    return st.verb == LS_VERB_CREATE && st.or_replace && st.target == LS_ON_DATABASE;
}

bool ls_statement_replaces(const char *text, size_t len)
{
    const struct ls_statement st = ls_statement_of(text, len);

    return st.verb == LS_VERB_CREATE && st.or_replace;
}

bool ls_statement_created_name(const char *text, size_t len, struct ls_table_name *out)
{
    const struct ls_statement st = ls_statement_of(text, len);

    memset(out, 0, sizeof(*out));
    return creates_table(&st) &&
           ls_lexer_unquote(&st.object.db, out->db, sizeof(out->db)) < sizeof(out->db) &&
           ls_lexer_unquote(&st.object.name, out->table, sizeof(out->table)) < sizeof(out->table) &&
           out->table[0] != '\0';
}

bool ls_statement_names_definer(const char *text, size_t len)
{
    const struct ls_statement st = ls_statement_of(text, len);

    return defines(&st) && st.mentions_definer &&
           (st.target == LS_ON_VIEW || st.target == LS_ON_TRIGGER);
}

bool ls_statement_exchanges(const char *text, size_t len)
{
    struct ls_statement st = ls_statement_of(text, len);

    st.at_target.expects_keywords = true;
    return st.verb == LS_VERB_ALTER && st.target == LS_ON_TABLE &&
           ls_lexer_seek(&st.at_target, "EXCHANGE PARTITION") &&
           !ls_lexer_is(&st.at_target, "EXCHANGE PARTITION BY");
}

bool ls_statement_maintains(const char *text, size_t len)
{
    const struct ls_statement st = ls_statement_of(text, len);

    return st.verb == LS_VERB_ANALYZE || st.verb == LS_VERB_OPTIMIZE || st.verb == LS_VERB_REPAIR;
}

bool ls_statement_maintains_partitions(const char *text, size_t len)
{
    struct ls_statement st = ls_statement_of(text, len);

    (void)ls_lexer_skip(&st.body, "NOWAIT|WAIT ?");
    return st.verb == LS_VERB_ALTER && st.target == LS_ON_TABLE &&
           ls_lexer_is(&st.body, "ANALYZE PARTITION|OPTIMIZE PARTITION|REPAIR PARTITION");
}

bool ls_statement_tolerates_errors(const char *text, size_t len)
{
    const struct ls_statement st = ls_statement_of(text, len);

    return ls_statement_maintains(text, len) || (st.verb == LS_VERB_ALTER && st.conditional);
}

bool ls_sql_is_on_accounts(const struct ls_sql_text *text)
{
    const struct ls_statement st = ls_statement_parse(text);

    return st.target == LS_ON_USER || st.target == LS_ON_ROLE ||
           ls_lexer_is(&st.at_verb, "GRANT|REVOKE|SET PASSWORD");
}

bool ls_sql_is_on_proxies(const struct ls_sql_text *text)
{
    const struct ls_statement st = ls_statement_parse(text);

    return ls_lexer_is(&st.at_verb, "GRANT PROXY ON|REVOKE PROXY ON");
}

bool ls_sql_needs_session(const struct ls_sql_text *text)
{
    const struct ls_statement st = ls_statement_parse(text);

    if (st.target != LS_ON_EVENT || !ls_lexer_is(&st.body, "ON SCHEDULE")) {
        return false;
    }
    for (struct ls_lexer s = st.body; s.size > 0 && !ls_lexer_is(&s, "DO"); ls_lexer_next(&s)) {
        if (ls_lexer_is_parameter(&s) ||
            (ls_sql_call_at(&s).traits & (LS_FN_UNREPEATABLE | LS_FN_SEEDED)) != 0) {
            return true;
        }
    }
    return false;
}

/* ---- by words, also in quotes and comments: where those end depends on sql_mode ---- */

/* Whether the word occurs without one of the keywords `unless` certainly after it. In "key.t" that
 * is a name. */
static bool has_unless(const struct ls_logged_sql *sql, const char *word, const char *unless)
{
    for (size_t at = ls_words_find(sql, 0, word); at < sql->size;
         at = ls_words_find(sql, at, word)) {
        at += strlen(word);
        const struct ls_lexer s =
            ls_lexer_begin(&(struct ls_sql_text){sql->text + at, sql->size - at, 0});
        if (s.passed_comment || !ls_lexer_is(&s, unless) || s.at + s.size == s.end ||
            !isspace((unsigned char)s.at[s.size])) {
            return true;
        }
    }
    return false;
}

bool ls_statement_names_sequence(const char *text, size_t len)
{
    const struct ls_logged_sql s = {text, len, ""};

    return ls_words_has(&s, "NEXTVAL") || ls_words_has(&s, "LASTVAL") ||
           ls_words_has(&s, "SETVAL") || ls_words_has(&s, "CURRVAL") ||
           ((ls_words_has(&s, "NEXT") || ls_words_has(&s, "PREVIOUS")) &&
            ls_words_has(&s, "VALUE"));
}

bool ls_statement_names_parent(const char *text, size_t len)
{
    return ls_words_has(&(struct ls_logged_sql){text, len, ""}, "REFERENCES");
}

bool ls_statement_may_be_like(const char *text, size_t len)
{
    return ls_words_has(&(struct ls_logged_sql){text, len, ""}, "LIKE");
}

static bool moves_table(const char *text, size_t len)
{
    const struct ls_logged_sql s = {text, len, ""};

    return has_unless(&s, "RENAME", "COLUMN|INDEX|KEY") || has_unless(&s, "CONVERT", "TO");
}

bool ls_statement_checks_other_table(const char *text, size_t len)
{
    return ls_statement_names_parent(text, len) || moves_table(text, len);
}

/* Without a dot no name has a database, whatever the sql_mode and the character set are. */
bool ls_statement_checks_only_near_parents(const char *text, size_t len)
{
    return memchr(text, '.', len) == NULL && !moves_table(text, len);
}

bool ls_statement_opens_others(const char *text, size_t len)
{
    const struct ls_logged_sql s = {text, len, ""};

    return ls_words_has(&s, "UNION") || ls_words_has(&s, "EXCHANGE") ||
           ls_statement_names_sequence(text, len) ||
           (ls_statement_locks(text, len) != LS_LOCKS_ALTERED_BY_NAME &&
            (ls_words_has(&s, "LIKE") || ls_words_has(&s, "SELECT")));
}

size_t ls_statement_shared_length(const char *text, size_t len)
{
    const size_t mark = strlen(LS_STATEMENT_OWN_ALGORITHM);
    size_t end = len;

    while (end > 0 && text[end - 1] >= 'A' && text[end - 1] <= 'Z') {
        end--;
    }
    return end > mark && memcmp(text + end - mark, LS_STATEMENT_OWN_ALGORITHM, mark) == 0
               ? end - mark
               : len;
}
