/* See buildable.h. */
#include "plugin/sql/buildable.h"

#include "plugin/sql/head.h"

static bool has(struct ls_lexer from, const char *pattern)
{
    return ls_lexer_seek(&from, pattern);
}

/* With a seed it is a sequence, which a row that is written meanwhile would advance. */
static bool calls_rand(struct ls_lexer at)
{
    for (struct ls_lexer name = ls_lexer_bare(&at); ls_lexer_next(&at); name = ls_lexer_bare(&at)) {
        if (ls_lexer_is_mark(&at, '(') && ls_lexer_is(&name, "RAND")) {
            return true;
        }
    }
    return false;
}

/* PARTITION BY is a statement's last clause, and makes it an ordinary copy. Any other clause with
 * that word takes the server's own way for partitions, which cannot be built ahead
 * (docs/internals/ddl.md). */
static bool works_on_single_partitions(struct ls_lexer at)
{
    return ls_lexer_seek(&at, "PARTITION") && !ls_lexer_is(&at, "PARTITION BY");
}

static const char *obstacle_of_alter(const struct ls_statement *s)
{
    if (s->ignores) {
        return "it is an ALTER IGNORE TABLE";
    }
    if (works_on_single_partitions(s->body)) {
        return "it works on single partitions";
    }
    return has(s->body, "ORDER BY") || calls_rand(s->body)
               ? "its result depends on the order of the rows"
               : NULL;
}

struct ls_buildable ls_buildable_of(const struct ls_sql_text *text)
{
    const struct ls_statement s = ls_statement_parse(text);

    if (s.verb == LS_VERB_ALTER && s.target == LS_ON_TABLE) {
        return (struct ls_buildable){.is_of_kind = true,
                                     .obstacle = obstacle_of_alter(&s),
                                     .own_keys = 2,
                                     .locks_table = has(s.body, "VERSIONING|BY SYSTEM_TIME"),
                                     .partitions = has(s.body, "PARTITION BY")};
    }
    if (s.verb == LS_VERB_OPTIMIZE) {
        return (struct ls_buildable){
            .is_of_kind = true, .obstacle = has(s.at_verb, ",") ? "it names several tables" : NULL};
    }
    if (s.verb == LS_VERB_ANALYZE) {
        return (struct ls_buildable){
            .is_of_kind = true,
            .obstacle =
                "it collects statistics. ANALYZE LOCAL TABLE on each node blocks no writes"};
    }
    return (struct ls_buildable){.is_of_kind = s.target == LS_ON_INDEX};
}
