/* A small SQL scanner that classifies a statement by its leading words. */
#include "plugin/provider/mariadb/statement.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#define WORD_MAX 16

struct words {
    const char *at, *end;
    char word[WORD_MAX]; /* the last one; longer ones are cut off, and are none that count */
};

static bool is_word(char c)
{
    return isalnum((unsigned char)c) || c == '_';
}

static void skip_to(struct words *w, const char *mark)
{
    const char *found = memmem(w->at, (size_t)(w->end - w->at), mark, strlen(mark));

    w->at = found != NULL ? found + strlen(mark) : w->end;
}

static bool begins(const struct words *w, const char *mark)
{
    size_t len = strlen(mark);

    return (size_t)(w->end - w->at) >= len && memcmp(w->at, mark, len) == 0;
}

/* A comment that servers execute is text like any other, after its version. */
static bool skip_comment(struct words *w)
{
    if (begins(w, "/*!") || begins(w, "/*M!")) {
        skip_to(w, "!");
        while (w->at < w->end && isdigit((unsigned char)*w->at)) {
            w->at++;
        }
    } else if (begins(w, "/*")) {
        skip_to(w, "*/");
    } else if (begins(w, "#") || begins(w, "-- ")) {
        skip_to(w, "\n");
    } else {
        return false;
    }
    return true;
}

/* Names in quotes are no keywords. */
static bool next_word(struct words *w)
{
    size_t len = 0;

    while (w->at < w->end && !is_word(*w->at)) {
        if (!skip_comment(w)) {
            char quote[] = {*w->at++, '\0'};
            if (strchr("`'\"", quote[0]) != NULL) {
                skip_to(w, quote);
            }
        }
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

/* What it does, also behind SET STATEMENT variable=value FOR. */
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

bool ls_statement_needs_no_locks(const char *text, size_t len)
{
    static const char *const accounts[] = {"RENAME",   "GRANT",   "REVOKE",
                                           "PASSWORD", "DEFAULT", NULL};
    static const char *const kinds[] = {"DATABASE", "SCHEMA",  "FUNCTION", "PROCEDURE",
                                        "EVENT",    "PACKAGE", "VIEW",     "USER",
                                        "ROLE",     "SERVER",  NULL};
    static const char *const of_tables[] = {"INDEX", "TRIGGER", "SEQUENCE", "TABLES", NULL};
    struct words w = {text, text + len, ""};

    if (!first_word(&w) || is_one_of(w.word, accounts)) {
        return w.word[0] != '\0';
    }
    bool creates = is(&w, "CREATE");
    if (!creates && !is(&w, "ALTER") && !is(&w, "DROP")) {
        return false;
    }
    while (next_word(&w) && !is_one_of(w.word, of_tables)) {
        if (is(&w, "TABLE")) {
            return creates; /* it cannot have been locked before it was there */
        }
        if (is_one_of(w.word, kinds)) {
            return true;
        }
    }
    return false;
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
        named = named || is(&w, "DEFINER");
    }
    return false;
}

bool ls_statement_exchanges(const char *text, size_t len)
{
    struct words w = {text, text + len, ""};
    bool found = first_word(&w) && is(&w, "ALTER") && next_word(&w) && is(&w, "TABLE");

    while (found && next_word(&w)) {
        if (is(&w, "EXCHANGE") && next_word(&w) && is(&w, "PARTITION")) {
            return true;
        }
    }
    return false;
}
