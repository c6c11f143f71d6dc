/* See assignments.h. Most texts are one statement of another kind, and are not read to their end.
 */
#include "plugin/sql/assignments.h"

#include "plugin/sql/head.h"

#include <string.h>

/* `s` is behind SET STATEMENT. */
static enum ls_assignment_scope scope_of_body(struct ls_lexer s)
{
    if (!ls_lexer_seek_outer(&s, "FOR")) {
        return LS_SET_PROGRAM;
    }
    ls_lexer_next(&s);
    const struct ls_statement st =
        ls_statement_parse(&(struct ls_sql_text){s.at, (size_t)(s.end - s.at), s.sql_mode});

    return st.verb != LS_VERB_OTHER || ls_lexer_is(&st.at_verb, "SELECT|WITH") ? LS_SET_STATEMENT
                                                                               : LS_SET_PROGRAM;
}

/* `s` is behind @@, where the lexer takes "global.name" for one word. */
static struct ls_lexer read_marked(struct ls_lexer s, enum ls_assignment_scope *scope)
{
    struct ls_lexer name = ls_lexer_bare(&s), head = name;
    const char *dot = memchr(name.at, '.', name.size);

    ls_lexer_next(&s);
    *scope = LS_SET_SESSION;
    if (dot == NULL && !ls_lexer_skip(&s, ".")) {
        return name;
    }
    if (dot != NULL) {
        head.size = (size_t)(dot - name.at);
        name.at = dot + 1;
        name.size -= head.size + 1;
    }
    *scope = ls_lexer_is(&head, "GLOBAL") ? LS_SET_GLOBAL : LS_SET_SESSION;
    return dot != NULL && name.size > 0 ? name : ls_lexer_bare(&s);
}

/* A keyword for the scope also holds for the later assignments, and one behind @@ does not. */
static void read_one(struct ls_lexer *s, enum ls_assignment_scope *scope, ls_assignment_fn *fn,
                     void *ctx)
{
    if (ls_lexer_skip(s, "GLOBAL")) {
        *scope = LS_SET_GLOBAL;
    } else if (ls_lexer_skip(s, "SESSION|LOCAL")) {
        *scope = LS_SET_SESSION;
    }
    enum ls_assignment_scope own = *scope;
    const struct ls_lexer name = ls_lexer_skip(s, "@ @") ? read_marked(*s, &own) : ls_lexer_bare(s);

    if (ls_lexer_is_name(s)) {
        fn(ctx, &name, own);
    }
}

static void read_list(struct ls_lexer *s, ls_assignment_fn *fn, void *ctx)
{
    const bool is_for_statement = ls_lexer_skip(s, "STATEMENT");
    enum ls_assignment_scope scope = is_for_statement ? scope_of_body(*s) : LS_SET_SESSION;

    do {
        read_one(s, &scope, fn, ctx);
        (void)ls_lexer_seek_outer(s, is_for_statement ? ",|;|FOR" : ",|;");
    } while (ls_lexer_skip(s, ","));
}

void ls_assignments_each(const struct ls_sql_text *text, bool is_one, ls_assignment_fn *fn,
                         void *ctx)
{
    struct ls_lexer s = ls_lexer_begin(text);

    do {
        while (ls_lexer_skip(&s, "SET")) {
            read_list(&s, fn, ctx);
            (void)ls_lexer_skip(&s, "FOR");
        }
    } while (!is_one && s.size > 0 && memchr(s.at, ';', (size_t)(s.end - s.at)) != NULL &&
             ls_lexer_seek(&s, ";") && ls_lexer_next(&s));
}
