/* See generated.h. */
#include "plugin/sql/generated.h"

#include "plugin/server/constants.h"
#include "plugin/sql/head.h"
#include "plugin/sql/misread.h"

#include <string.h>

#define DIGITS "0123456789"
#define INTRODUCERS                                                                                \
    "_armscii8|_ascii|_big5|_binary|_cp1250|_cp1251|_cp1256|_cp1257|_cp850|_cp852|_cp866|_cp932|"  \
    "_dec8|_eucjpms|_euckr|_filename|_gb2312|_gbk|_geostd8|_greek|_hebrew|_hp8|_keybcs2|_koi8r|"   \
    "_koi8u|_latin1|_latin2|_latin5|_latin7|_macce|_macroman|_sjis|_swe7|_tis620|_ucs2|_ujis|"     \
    "_utf16|_utf16le|_utf32|_utf8|_utf8mb3|_utf8mb4"

uint64_t ls_generated_sql_mode(uint64_t of_session)
{
    return of_session & ~(LS_MODE_NO_BACKSLASH_ESCAPES | LS_MODE_EMPTY_STRING_IS_NULL);
}

bool ls_generated_is_table(const struct ls_sql_text *text)
{
    const struct ls_statement st = ls_statement_parse(text);

    return st.verb == LS_VERB_CREATE && st.target == LS_ON_TABLE && !st.temporary &&
           !ls_sql_creates_from_query(text);
}

/* Returns how many of the token's bytes, from this offset on, are in the set. */
static size_t span(const struct ls_lexer *s, size_t from, const char *set)
{
    size_t i = from;

    while (i < s->size && s->at[i] != '\0' && strchr(set, s->at[i]) != NULL) {
        i++;
    }
    return i - from;
}

static bool has_radix(const struct ls_lexer *s, char letter, const char *digits)
{
    return s->size > 2 && s->at[0] == '0' && s->at[1] == letter &&
           span(s, 2, digits) == s->size - 2;
}

bool ls_generated_is_misread(const struct ls_lexer *s)
{
    const size_t mantissa = span(s, 0, DIGITS);

    return (mantissa > 0 && span(s, mantissa, "eE") == 1 && span(s, mantissa + 1, DIGITS) > 0) ||
           has_radix(s, 'x', DIGITS "abcdefABCDEF") || has_radix(s, 'b', "01") ||
           ls_lexer_is(s, INTRODUCERS);
}

bool ls_generated_has_misread_name(const struct ls_sql_text *text)
{
    bool expects_name = false, in_references = false;

    for (struct ls_lexer s = ls_lexer_begin(text); s.size > 0; ls_lexer_next(&s)) {
        if (expects_name && ls_generated_is_misread(&s)) {
            return true;
        }
        in_references = ls_lexer_is(&s, "REFERENCES") ||
                        (in_references && !ls_lexer_is_mark(&s, ')')); /* the parent's columns */
        expects_name =
            ls_lexer_is(&s, "TABLE|EXISTS|KEY|CONSTRAINT|REFERENCES|FOR|PARTITION|SUBPARTITION") ||
            ((s.depth == 1 || in_references) && ls_lexer_is(&s, "(|,"));
    }
    return false;
}

bool ls_generated_has_question_mark(const struct ls_sql_text *text)
{
    bool in_values = false;

    for (struct ls_lexer s = ls_lexer_begin(text); s.size > 0; ls_lexer_next(&s)) {
        if (in_values && *s.at == '\'' && memchr(s.at, '?', s.size) != NULL) {
            return true;
        }
        if (s.depth <= 1) {
            in_values = s.depth == 1 && (ls_lexer_is(&s, "ENUM|SET (|DEFAULT") ||
                                         (in_values && !ls_lexer_is(&s, ",|COMMENT|CHECK")));
        }
    }
    return false;
}
