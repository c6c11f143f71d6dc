/* Copies the tokens that are known to be no literal. */
#include "plugin/sql/literals.h"

#include "plugin/sql/lexer.h"
#include "wsrep/base/text.h"

#include <ctype.h>
#include <string.h>

#define CUT "..."
#define MORE ", ..."

struct line {
    char *text;
    size_t len;
};

/* Leaves room for CUT. */
static bool append(struct line *l, bool spaced, const char *bytes, size_t size)
{
    spaced = spaced && l->len > 0;
    if (l->len + spaced + size + sizeof(CUT) > LS_LITERALS_SHOWN_SIZE) {
        return false;
    }
    if (spaced) {
        l->text[l->len++] = ' ';
    }
    for (size_t i = 0; i < size; i++) {
        l->text[l->len++] = (char)(ls_text_is_control(bytes[i]) ? ' ' : bytes[i]);
    }
    return true;
}

static bool has(const struct ls_lexer *s, const char *bytes)
{
    return memmem(s->at, s->size, bytes, strlen(bytes)) != NULL;
}

static bool is_literal(const struct ls_lexer *s)
{
    return (s->kind == LS_SQL_QUOTED && s->at[0] != '`') ||
           (s->kind == LS_SQL_WORD && isdigit((unsigned char)s->at[0]));
}

/* Whether the server may end this token elsewhere. A backslash escapes nothing under
 * NO_BACKSLASH_ESCAPES, a character of GBK can end like a backslash or a backtick, and an
 * executable comment for a later release is skipped. */
static bool is_ambiguous(const struct ls_lexer *s)
{
    if (s->kind != LS_SQL_QUOTED) {
        return false;
    }
    if (s->in_executable && has(s, "*/")) {
        return true;
    }
    return s->at[0] == '`' ? has(s, "'") || has(s, "\"") : has(s, (char[]){'\\', s->at[0], '\0'});
}

/* Whether the next token belongs to the same literal, as in 1.5, or the next two add one to a
 * list. */
static bool is_continued(const struct ls_lexer *s, char mark)
{
    const struct ls_lexer next = ls_lexer_peek(s), after = ls_lexer_peek(&next);

    return ls_lexer_is_mark(&next, mark) && is_literal(&after) && !is_ambiguous(&after);
}

static bool append_literals(struct line *l, struct ls_lexer *s)
{
    const bool spaced = s->spaced;
    bool is_list = false;

    while (is_continued(s, '.') || is_continued(s, ',')) {
        ls_lexer_next(s);
        is_list = is_list || ls_lexer_is_mark(s, ',');
        ls_lexer_next(s);
    }
    return append(l, spaced, "?" MORE, is_list ? strlen("?" MORE) : 1);
}

void ls_literals_strip(const char *text, size_t len, char out[LS_LITERALS_SHOWN_SIZE])
{
    struct ls_lexer s = ls_lexer_begin(&(struct ls_sql_text){text, len, 0});
    struct line l = {out, 0};
    bool is_whole = true;

    for (; is_whole && s.size > 0; ls_lexer_next(&s)) {
        if (is_ambiguous(&s)) {
            (void)append(&l, s.spaced, "?", 1);
            is_whole = false;
        } else {
            is_whole =
                is_literal(&s) ? append_literals(&l, &s) : append(&l, s.spaced, s.at, s.size);
        }
    }
    ls_text_copy(out + l.len, sizeof(CUT), is_whole ? "" : CUT);
}
