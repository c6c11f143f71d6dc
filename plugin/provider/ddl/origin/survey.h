/* Asks all nodes about their copies of a table (plugin/records/survey.h), for the statement of this
 * thread's connection. A thread has one survey at a time. */
#ifndef LS_PROVIDER_DDL_ORIGIN_SURVEY_H
#define LS_PROVIDER_DDL_ORIGIN_SURVEY_H

#include "plugin/provider/ddl/origin/request.h"

struct ls_provider;

/* The result of this thread's survey, if it has asked the same and the table was not written since.
 * Otherwise NULL. */
const struct ls_survey_result *ls_survey_recall(struct ls_provider *p,
                                                const struct ls_copies_question *q);
/* That result, or else a new one. It is valid until the next call, or ls_survey_end(). */
const struct ls_survey_result *ls_survey_run(struct ls_provider *p,
                                             const struct ls_copies_question *q);
/* Lets the table's writers go on. Does nothing if this thread has no survey. */
void ls_survey_end(struct ls_provider *p);

#endif
