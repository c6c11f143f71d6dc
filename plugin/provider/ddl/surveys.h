/* Each node's part in a survey (plugin/records/survey.h): it keeps its clients' writes off the
 * table, reads its copy on a thread of its own, and orders the answer. origin/survey.h asks.
 *
 * The state has a lock of its own, which is taken inside the provider's. */
#ifndef LS_PROVIDER_DDL_SURVEYS_H
#define LS_PROVIDER_DDL_SURVEYS_H

#include "plugin/provider/ddl/rules/copies.h"

#define LS_SURVEY_REPEAT_US 1000000 /* an entry can be lost with its leader */

struct ls_entry;
struct ls_provider;
struct ls_trx;

void ls_surveys_start(struct ls_provider *p);
void ls_surveys_stop(struct ls_provider *p);
/* [D] At each admission. */
void ls_surveys_connected(struct ls_provider *p);
/* Before the last view, after which the server may close its storage engines. Returns when all
 * readers have left the server; none starts until the next admission. */
void ls_surveys_halt(struct ls_provider *p);

/* Orders the entry, and does not wait for that. */
void ls_surveys_send(struct ls_provider *p, const struct ls_survey *entry);
/* [D] */
void ls_surveys_deliver(struct ls_provider *p, const struct ls_entry *e,
                        const struct ls_survey *entry);
/* For an origin that has read its copy itself; before it sends the question. */
void ls_surveys_supply(struct ls_provider *p, const struct ls_survey *question,
                       const struct ls_survey_reading *reading);
/* Waits until the question has more answers than *answers, or until that time, and copies them. */
void ls_surveys_await(struct ls_provider *p, const struct ls_survey *question, int64_t until_us,
                      struct ls_answers *answers);

/* Before a transaction's write-set is sent: waits while one of its tables is surveyed. True: it has
 * waited too long, and must fail with a deadlock error. */
bool ls_surveys_refuse_commit(struct ls_provider *p, struct ls_trx *trx);

/* On an applier, before it executes the statement: whether this node's copy fits its premise. A
 * node that has not answered the survey reads the table now. */
bool ls_surveys_premise_holds(struct ls_provider *p, const struct ls_survey *premise);

#endif
