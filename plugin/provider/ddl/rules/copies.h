/* Decides from the answers to a survey (plugin/records/survey.h) whether the nodes' copies of a
 * table are equal. No clock, lock or server. */
#ifndef LS_PROVIDER_DDL_RULES_COPIES_H
#define LS_PROVIDER_DDL_RULES_COPIES_H

#include "gcomm/core/config.h"
#include "plugin/provider/ddl/rules/existing_rows.h"
#include "plugin/records/survey.h"

#define LS_COPIES_CAUSE_SIZE 112

struct ls_answers {
    struct {
        struct ls_uuid node;
        struct ls_survey_reading reading;
    } at[LS_MAX_MEMBERS];
    size_t count;
};

struct ls_copies_verdict {
    enum ls_copies copies;
    bool awaits_answer; /* a member that should answer has not done so yet */
    bool needs_answers; /* no majority of the voters has, so the verdict could cost the quorum */
    bool needs_backup;  /* see struct ls_survey */
    char cause[LS_COPIES_CAUSE_SIZE]; /* a clause, for LS_COPIES_OTHER_ROWS and _UNKNOWN */
    const char *advice;               /* a sentence for those, if the table is not replicated */
};

void ls_answers_add(struct ls_answers *all, const struct ls_uuid *node,
                    const struct ls_survey_reading *reading);
/* NULL: that node has not answered. */
const struct ls_survey_reading *ls_answers_find(const struct ls_answers *all,
                                                const struct ls_uuid *node);

/* Compares the other nodes' answers with the origin's own.
 *
 * A node that gives none checks its copy when it executes the statement, and takes an SST if that
 * differs. That loses nothing of a replicated table. Of any other, the node may have the only rows,
 * so the verdict then needs every node that the cluster expects. */
struct ls_copies_verdict ls_copies_judge(const struct ls_survey_reading *own,
                                         const struct ls_answers *all,
                                         const struct ls_config *config, bool is_replicated);

#endif
