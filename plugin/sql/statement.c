/* Classifies a statement by its leading words. */
#include "plugin/sql/statement.h"

#include "plugin/sql/token.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

struct words {
    const char *at, *end;
    char
        word[LS_STATEMENT_WORD_SIZE]; /* the last one; a longer one is cut off, and is no keyword */
};

static bool is_word(char c)
{
    return isalnum((unsigned char)c) || c == '_';
}

static bool begins(const struct words *w, const char *mark)
{
    size_t len = strlen(mark);

    return (size_t)(w->end - w->at) >= len && memcmp(w->at, mark, len) == 0;
}

/* The session's sql_mode is not known, and the quotes among the leading words hold names. */
static struct ls_sql_token peek(const struct words *w)
{
    return ls_sql_token_at(w->at, w->end, LS_SQL_BACKSLASH_PLAIN);
}

/* Moves to the next possible keyword, past quotes and comments. The content of an executable
 * comment counts. A byte beyond ASCII separates keywords, because latin1 has a blank there. */
static bool next_word(struct words *w)
{
    size_t len = 0;

    while (w->at < w->end && !is_word(*w->at)) {
        w->at += *w->at == '$' || (*w->at & 0x80) != 0 ? 1 : peek(w).size;
    }
    for (; w->at < w->end && is_word(*w->at); w->at++) {
        if (len < sizeof(w->word) - 1) {
            w->word[len++] = *w->at;
        }
    }
    w->word[len] = '\0';
    return len > 0;
}

static bool is_one_of(const char *word, const char *const *list)
{
    while (*list != NULL && strcasecmp(word, *list) != 0) {
        list++;
    }
    return *list != NULL;
}

static bool is(const struct words *w, const char *word)
{
    return strcasecmp(w->word, word) == 0;
}

/* Moves to the verb, also after SET STATEMENT variable=value FOR. */
static bool first_word(struct words *w)
{
    bool found = next_word(w);

    if (found && is(w, "SET") && next_word(w) && is(w, "STATEMENT")) {
        while (next_word(w) && !is(w, "FOR")) {
        }
        found = next_word(w);
    }
    return found;
}

/* One name, bare or in quotes. The end of an executable comment may come before it. */
static bool next_name(struct words *w, const char **name, size_t *len)
{
    struct ls_sql_token t =
        ls_sql_next(&w->at, w->end, LS_SQL_BACKSLASH_PLAIN, LS_SQL_EXECUTABLE_IS_CODE);

    *name = w->at;
    *len = t.kind == LS_SQL_WORD || t.kind == LS_SQL_QUOTED ? t.size : 0;
    w->at += *len;
    return *len > 0;
}

static bool skip_mark(struct words *w, const char *mark)
{
    struct words ahead = *w;

    while (ahead.at < ahead.end && isspace((unsigned char)*ahead.at)) {
        ahead.at++;
    }
    if (!begins(&ahead, mark)) {
        return false;
    }
    w->at = ahead.at + strlen(mark);
    return true;
}

/* After the word DEFINER: "= user@host", where both may be keywords. */
static void skip_definer(struct words *w)
{
    const char *name;
    size_t len;

    if (!skip_mark(w, "=") || !next_name(w, &name, &len) || !skip_mark(w, "@")) {
        return;
    }
    while (next_name(w, &name, &len) && begins(w, ".")) {
        w->at++;
    }
}

/* Moves on to the kind of object that CREATE, ALTER or DROP is about. */
static bool find_kind(struct words *w)
{
    static const char *const kinds[] = {
        "TABLE",     "TABLES", "INDEX",   "TRIGGER", "SEQUENCE", "DATABASE", "SCHEMA", "FUNCTION",
        "PROCEDURE", "EVENT",  "PACKAGE", "VIEW",    "USER",     "ROLE",     "SERVER", NULL};

    while (next_word(w)) {
        if (is_one_of(w->word, kinds)) {
            return true;
        }
        if (is(w, "DEFINER")) {
            skip_definer(w);
        }
    }
    return false;
}

static enum ls_statement_locks locks_of_kind(const struct words *w, bool creates, bool drops)
{
    if (is(w, "TABLE") && creates) {
        return LS_LOCKS_CREATED_BY_NAME;
    }
    if (is(w, "TABLE") || is(w, "TABLES") || is(w, "SEQUENCE")) {
        if (creates) {
            return LS_LOCKS_ANY; /* the server has released the locks for CREATE SEQUENCE */
        }
        return drops ? LS_LOCKS_NONE_FOR_READ : LS_LOCKS_ALTERED_BY_NAME;
    }
    if (is(w, "INDEX")) {
        return LS_LOCKS_FIRST_BY_NAME;
    }
    if (is(w, "TRIGGER")) {
        return LS_LOCKS_FIRST;
    }
    return is(w, "SERVER") ? LS_LOCKS_SERVERS : LS_LOCKS_FORBIDDEN;
}

enum ls_statement_locks ls_statement_locks(const char *text, size_t len)
{
    static const char *const forbidden[] = {"RENAME",   "GRANT",   "REVOKE",
                                            "PASSWORD", "DEFAULT", NULL};
    struct words w = {text, text + len, ""};

    if (!first_word(&w)) {
        return LS_LOCKS_ANY;
    }
    if (is_one_of(w.word, forbidden)) {
        return LS_LOCKS_FORBIDDEN;
    }
    if (is(&w, "INSTALL") || is(&w, "UNINSTALL")) {
        return LS_LOCKS_PLUGINS;
    }
    if (is(&w, "TRUNCATE")) {
        return LS_LOCKS_FIRST_BY_NAME;
    }
    bool creates = is(&w, "CREATE"), drops = is(&w, "DROP");
    if ((!creates && !drops && !is(&w, "ALTER")) || !find_kind(&w)) {
        return LS_LOCKS_ANY;
    }
    return locks_of_kind(&w, creates, drops);
}

bool ls_statement_drops_tables(const char *text, size_t len)
{
    return ls_statement_locks(text, len) == LS_LOCKS_NONE_FOR_READ;
}

bool ls_statement_creates_if_absent(const char *text, size_t len)
{
    struct words w = {text, text + len, ""};

    return first_word(&w) && is(&w, "CREATE") && next_word(&w) && is(&w, "TABLE") &&
           next_word(&w) && is(&w, "IF") && next_word(&w) && is(&w, "NOT");
}

/* A keyword needs no blank after a number such as 1e1, or after \N. */
static bool may_begin_keyword(const char *text, const char *at)
{
    return at == text || !is_word(at[-1]) || isdigit((unsigned char)at[-1]) ||
           (at - text >= 2 && memcmp(at - 2, "\\N", 2) == 0);
}

/* Moves past one of the words, if it stands right here. */
static bool skip_one_of(struct words *w, const char *const *words)
{
    const size_t left = (size_t)(w->end - w->at);

    for (; *words != NULL; words++) {
        size_t len = strlen(*words);
        if (len <= left && strncasecmp(w->at, *words, len) == 0 &&
            (len == left || !is_word(w->at[len]))) {
            w->at += len;
            return true;
        }
    }
    return false;
}

/* Whether one of the keywords certainly comes next: "key.t" and "key$" are names. */
static bool continues_with(struct words w, const char *const *words)
{
    while (w.at < w.end && isspace((unsigned char)*w.at)) {
        w.at++;
    }
    return skip_one_of(&w, words) && peek(&w).kind == LS_SQL_BLANK;
}

/* Whether one of the words occurs without one of `unless` after it. Quotes and comments are
 * searched too: where they end depends on sql_mode. */
static bool mentions_unless(const char *text, size_t len, const char *const *words,
                            const char *const *unless)
{
    struct words w = {text, text + len, ""};

    while (w.at < w.end) {
        if (!may_begin_keyword(text, w.at) || !skip_one_of(&w, words)) {
            w.at++;
        } else if (!continues_with(w, unless)) {
            return true;
        }
    }
    return false;
}

static bool mentions(const char *text, size_t len, const char *const *words)
{
    static const char *const none[] = {NULL};

    return mentions_unless(text, len, words, none);
}

bool ls_statement_names_sequence(const char *text, size_t len)
{
    static const char *const calls[] = {"NEXTVAL", "LASTVAL", "SETVAL", "CURRVAL", NULL};
    static const char *const steps[] = {"NEXT", "PREVIOUS", NULL};
    static const char *const value[] = {"VALUE", NULL};

    return mentions(text, len, calls) || (mentions(text, len, steps) && mentions(text, len, value));
}

bool ls_statement_names_parent(const char *text, size_t len)
{
    static const char *const references[] = {"REFERENCES", NULL};

    return mentions(text, len, references);
}

bool ls_statement_checks_other_table(const char *text, size_t len)
{
    static const char *const renames[] = {"RENAME", NULL};
    static const char *const parts[] = {"COLUMN", "INDEX", "KEY", NULL};
    static const char *const converts[] = {"CONVERT", NULL};
    static const char *const charset[] = {"TO", NULL};

    return ls_statement_names_parent(text, len) || mentions_unless(text, len, renames, parts) ||
           mentions_unless(text, len, converts, charset);
}

bool ls_statement_opens_others(const char *text, size_t len)
{
    static const char *const always[] = {"UNION", "EXCHANGE", NULL};
    static const char *const sources[] = {"LIKE", "SELECT", NULL}; /* of CREATE TABLE only */

    return mentions(text, len, always) || ls_statement_names_sequence(text, len) ||
           (ls_statement_locks(text, len) != LS_LOCKS_ALTERED_BY_NAME &&
            mentions(text, len, sources));
}

/* Moves past the next word if it is this one. */
static bool skip_word(struct words *w, const char *word)
{
    struct words ahead = *w;
    const char *name;
    size_t len;

    if (!next_name(&ahead, &name, &len) || len != strlen(word) ||
        strncasecmp(name, word, len) != 0) {
        return false;
    }
    *w = ahead;
    return true;
}

static bool skip_create_table(struct words *w, bool *replaces)
{
    if (!first_word(w) || !is(w, "CREATE") || !next_word(w)) {
        return false;
    }
    *replaces = is(w, "OR") && next_word(w) && is(w, "REPLACE") && next_word(w);
    return is(w, "TABLE");
}

bool ls_statement_replaces_table(const char *text, size_t len)
{
    struct words w = {text, text + len, ""};
    bool replaces = false;

    return skip_create_table(&w, &replaces) && replaces;
}

/* [name], as sql_mode=MSSQL has it. */
static bool copy_bracketed(struct words *w, char out[LS_TABLE_NAME_SIZE])
{
    size_t used = 0;

    if (!begins(w, "[")) {
        return false;
    }
    for (w->at++; w->at < w->end && used < LS_TABLE_NAME_SIZE; w->at++) {
        if (*w->at == ']' && !begins(w, "]]")) {
            w->at++;
            out[used] = '\0';
            return used > 0;
        }
        out[used++] = *w->at;
        w->at += *w->at == ']';
    }
    return false;
}

static bool copy_name(struct words *w, char out[LS_TABLE_NAME_SIZE])
{
    const char *name;
    size_t len;

    if (!next_name(w, &name, &len)) {
        return copy_bracketed(w, out);
    }
    if (ls_sql_unquote(name, len, LS_SQL_BACKSLASH_PLAIN, out, LS_TABLE_NAME_SIZE) >=
        LS_TABLE_NAME_SIZE) {
        out[0] = '\0';
    }
    return out[0] != '\0';
}

bool ls_statement_created_name(const char *text, size_t len, struct ls_table_name *out)
{
    struct words w = {text, text + len, ""};
    bool replaces = false;

    memset(out, 0, sizeof(*out));
    if (!skip_create_table(&w, &replaces)) {
        return false;
    }
    if (skip_word(&w, "IF")) {
        skip_word(&w, "NOT");
        skip_word(&w, "EXISTS");
    }
    (void)skip_mark(&w, "."); /* .name is in the default database */
    if (!copy_name(&w, out->table)) {
        return false;
    }
    if (!skip_mark(&w, ".")) {
        return true;
    }
    memcpy(out->db, out->table, sizeof(out->db));
    return copy_name(&w, out->table);
}

bool ls_statement_names_definer(const char *text, size_t len)
{
    static const char *const kinds[] = {"VIEW", "TRIGGER", NULL};
    static const char *const others[] = {"TABLE",     "INDEX", "DATABASE", "SCHEMA", "FUNCTION",
                                         "PROCEDURE", "EVENT", "PACKAGE",  NULL};
    struct words w = {text, text + len, ""};
    bool named = false;

    if (!first_word(&w) || (!is(&w, "CREATE") && !is(&w, "ALTER"))) {
        return false;
    }
    while (next_word(&w) && !is_one_of(w.word, others)) {
        if (is_one_of(w.word, kinds)) {
            return named;
        }
        if (is(&w, "DEFINER")) {
            named = true;
            skip_definer(&w);
        }
    }
    return false;
}

bool ls_statement_exchanges(const char *text, size_t len)
{
    struct words w = {text, text + len, ""};
    bool found = first_word(&w) && is(&w, "ALTER") && find_kind(&w) && is(&w, "TABLE");

    while (found && next_word(&w)) {
        if (is(&w, "EXCHANGE") && next_word(&w) && is(&w, "PARTITION")) {
            return true;
        }
    }
    return false;
}

bool ls_statement_maintains(const char *text, size_t len)
{
    static const char *const maintains[] = {"ANALYZE", "OPTIMIZE", "REPAIR", NULL};
    struct words w = {text, text + len, ""};

    return first_word(&w) && is_one_of(w.word, maintains);
}

bool ls_statement_tolerates_errors(const char *text, size_t len)
{
    struct words w = {text, text + len, ""};

    return ls_statement_maintains(text, len) ||
           (first_word(&w) && is(&w, "ALTER") && find_kind(&w) && skip_word(&w, "IF"));
}

bool ls_statement_replaces(const char *text, size_t len)
{
    struct words w = {text, text + len, ""};

    return first_word(&w) && is(&w, "CREATE") && next_word(&w) && is(&w, "OR");
}

static void copy_keyword(char out[LS_STATEMENT_WORD_SIZE], const struct words *w)
{
    for (size_t i = 0; i < LS_STATEMENT_WORD_SIZE; i++) {
        out[i] = (char)toupper((unsigned char)w->word[i]);
    }
}

static void find_object(struct words *w, struct ls_statement_subject *out)
{
    const char *second;
    size_t len;

    if (skip_word(w, "IF")) {
        skip_word(w, "NOT");
        skip_word(w, "EXISTS");
    }
    if (!next_name(w, &out->name, &out->name_len) || out->name[0] == '\'') {
        out->name_len = 0;
    } else if (begins(w, ".") && skip_mark(w, ".") && !begins(w, "/*") &&
               next_name(w, &second, &len)) {
        out->name_len = (size_t)(w->at - out->name);
    }
}

void ls_statement_subject(const char *text, size_t len, struct ls_statement_subject *out)
{
    static const char *const with_object[] = {"CREATE",  "ALTER",    "DROP",   "RENAME",
                                              "ANALYZE", "OPTIMIZE", "REPAIR", NULL};
    static const char *const alone[] = {"TRUNCATE",  "GRANT",  "REVOKE", "INSTALL",
                                        "UNINSTALL", "FLUSH",  "INSERT", "REPLACE",
                                        "UPDATE",    "DELETE", "LOAD",   NULL};
    static const char *const accounts[] = {"USER", "ROLE", "SERVER", NULL};
    struct words w = {text, text + len, ""};

    memset(out, 0, sizeof(*out));
    if (!first_word(&w) || (!is_one_of(w.word, with_object) && !is_one_of(w.word, alone))) {
        return;
    }
    copy_keyword(out->verb, &w);
    if (is(&w, "TRUNCATE")) {
        skip_word(&w, "TABLE");
        find_object(&w, out);
    } else if (is_one_of(w.word, with_object) && find_kind(&w)) {
        copy_keyword(out->kind, &w);
        if (is(&w, "INDEX")) { /* its table says more than its name */
            while (next_word(&w) && !is(&w, "ON")) {
            }
            memcpy(out->kind, "INDEX ON", sizeof("INDEX ON"));
            find_object(&w, out);
        } else if (!is_one_of(w.word, accounts)) {
            find_object(&w, out);
        }
    }
}

bool ls_statement_reads_definitions(const char *text, size_t len)
{
    struct words w = {text, text + len, ""};

    if (!first_word(&w)) {
        return false;
    }
    if (is(&w, "GRANT")) {
        return memchr(text, '(', len) != NULL;
    }
    return (is(&w, "CREATE") || is(&w, "ALTER")) && find_kind(&w) && is(&w, "VIEW");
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
