/* The rule for lockstep_discarded_commits. */
#include "plugin/problems/discarded.h"

void ls_problems_of_discarded(struct ls_problems *p, const struct ls_facts *f)
{
    json_t *all = ls_facts_json(f, "lockstep_discarded_commits");
    long long more =
        ls_facts_number(f, "lockstep_discarded_count", 0) - (long long)json_array_size(all);

    for (size_t i = 0; i < json_array_size(all); i++) {
        const json_t *c = json_array_get(all, i);
        long long seqno = json_integer_value(json_object_get(c, "seqno"));

        ls_problems_add(p, LS_LEVEL_ERROR, LS_PROBLEM_DISCARDED_COMMIT, NULL,
                        "A vote has discarded the commit at seqno %lld from %s (%s)", seqno,
                        ls_problems_field(c, "node"), ls_problems_field(c, "what"));
        ls_problems_detail(p, "it is lost, although its client may have seen it succeed. "
                              "'lockstepctl discarded' shows where its rows are saved, how to put "
                              "them back, and how to dismiss this report");
        if (ls_problems_field(c, "file")[0] == '\0') {
            ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_DISCARDED_COMMIT, f->node,
                            "has not saved the rows of seqno %lld", seqno);
            ls_problems_detail(p, "its error log says why");
        }
    }
    if (more > 0) {
        ls_problems_add(p, LS_LEVEL_ERROR, LS_PROBLEM_DISCARDED_COMMIT, NULL,
                        "Votes have discarded %lld more commit%s", more, more == 1 ? "" : "s");
        ls_problems_detail(p, "they are listed once the earlier ones are dismissed");
    }
    json_decref(all);
}
