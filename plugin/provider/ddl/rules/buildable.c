/* See buildable.h. */
#include "plugin/provider/ddl/rules/buildable.h"

#include "plugin/sql/head.h"

static bool has(struct ls_lexer from, const char *pattern)
{
    return ls_lexer_seek(&from, pattern);
}

static const char *obstacle_of_alter(const struct ls_statement *s)
{
    if (s->ignores) {
        return "it is an ALTER IGNORE TABLE";
    }
    if (has(s->body, "PARTITION")) {
        return "it works on partitions";
    }
    return has(s->body, "ORDER BY|RAND (") ? "its result depends on the order of the rows" : NULL;
}

struct ls_buildable ls_buildable_of(const struct ls_sql_text *text)
{
    const struct ls_statement s = ls_statement_parse(text);

    if (s.verb == LS_VERB_ALTER && s.target == LS_ON_TABLE) {
        return (struct ls_buildable){true, obstacle_of_alter(&s), 2, has(s.body, "VERSIONING")};
    }
    if (s.verb == LS_VERB_OPTIMIZE) {
        return (struct ls_buildable){
            .is_of_kind = true, .obstacle = has(s.at_verb, ",") ? "it names several tables" : NULL};
    }
    return (struct ls_buildable){.is_of_kind = s.target == LS_ON_INDEX};
}
