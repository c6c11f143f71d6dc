/* See needs.h. */
#include "plugin/sql/needs.h"

#include "plugin/sql/head.h"

/* Whether the option's number, which may have a sign, is 0. */
static bool is_zero(struct ls_lexer s)
{
    size_t zeros = 0;

    (void)ls_lexer_skip(&s, "BY|=");
    (void)ls_lexer_skip(&s, "+|-");
    while (zeros < s.size && s.at[zeros] == '0') {
        zeros++;
    }
    return zeros > 0 && zeros == s.size;
}

bool ls_needs_cached_sequence(const struct ls_sql_text *text)
{
    const struct ls_statement st = ls_statement_parse(text);

    if (st.verb != LS_VERB_CREATE || st.target != LS_ON_SEQUENCE || st.temporary) {
        return false;
    }
    for (struct ls_lexer s = st.body; s.size > 0; (void)ls_lexer_next(&s)) {
        if (ls_lexer_is(&s, "NOCACHE") ||
            (ls_lexer_is(&s, "CACHE|INCREMENT") && is_zero(ls_lexer_peek(&s)))) {
            return false;
        }
    }
    return true;
}

/* These words are reserved, so a function's body has none. Of two characteristics of one kind, the
 * later counts. */
bool ls_needs_trusted_creator(const struct ls_sql_text *text)
{
    struct ls_lexer s = ls_lexer_begin(text);
    bool is_deterministic = false, may_write = true;

    while (s.size > 0) {
        if (ls_lexer_is(&s, "RETURNS ? SONAME")) {
            return false;
        }
        if (ls_lexer_skip(&s, "NOT DETERMINISTIC")) {
            is_deterministic = false;
        } else if (ls_lexer_skip(&s, "DETERMINISTIC")) {
            is_deterministic = true;
        } else if (ls_lexer_skip(&s, "NO SQL|READS SQL")) {
            may_write = false;
        } else if (ls_lexer_skip(&s, "CONTAINS SQL|MODIFIES SQL")) {
            may_write = true;
        } else {
            (void)ls_lexer_next(&s);
        }
    }
    return may_write && !is_deterministic;
}
