/* The nodes read at different moments, so their answers count only while the log has no write-set
 * on the table since the question's seqno. Writes that were in flight make the origin ask again. */
#include "plugin/provider/ddl/origin/survey.h"

#include "plugin/provider/ddl/sorted.h"
#include "plugin/provider/ddl/surveys.h"
#include "plugin/provider/ddl/table_facts.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/replica.h"
#include "plugin/provider/node/state.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"

#include <stdlib.h>
#include <string.h>

constexpr int64_t CHECK_US = 50'000;
constexpr int QUESTIONS_MAX = 100;
/* The other nodes get this long after the origin has read its copy, and twice its time for that. */
constexpr int64_t PATIENCE_US = 10'000'000;

static bool is_written(struct ls_provider *p, struct ls_ddl_survey *s)
{
    const int64_t upto = atomic_load(&p->delivered_seqno);
    const struct ls_hash128 table = ls_sorted_key(s->question.table.db, s->question.table.name);

    if (ls_sorted_last_use(p, &table, s->unwritten_upto, upto).is_found) {
        return true;
    }
    s->unwritten_upto = upto;
    return false;
}

static void give_up(struct ls_ddl_survey *s, const char *cause, const char *advice)
{
    struct ls_copies_verdict *v = &s->result.verdict;

    v->copies = LS_COPIES_UNKNOWN;
    v->advice = advice;
    ls_text_copy(v->cause, sizeof(v->cause), cause);
}

/* False: this node's own answer is not in the log yet. */
static bool judge(struct ls_provider *p, struct ls_ddl_survey *s, const struct ls_answers *answers,
                  bool is_replicated)
{
    ls_mutex_lock(&p->lock);
    const struct ls_survey_reading *own = ls_answers_find(answers, &p->cluster.self);
    if (own != NULL) {
        s->result.verdict = ls_copies_judge(own, answers, &p->cluster.config, is_replicated);
        s->result.premise = s->question;
        s->result.premise.kind = LS_SURVEY_PREMISE;
        s->result.premise.reading = *own;
        s->result.premise.needs_backup = s->result.verdict.needs_backup;
    }
    ls_mutex_unlock(&p->lock);
    return own != NULL;
}

/* False: the table was written meanwhile. Under LOCK TABLES the session's own reading stands for
 * the applied seqno, since later write-sets may be waiting for its locks. */
static bool ask(struct ls_provider *p, struct ls_ddl_outer *outer, bool is_replicated)
{
    struct ls_ddl_survey *s = &outer->survey;
    const bool is_locked = ls_server_holds_table_locks();
    const int64_t began_us = ls_clock_us();
    int64_t repeat_us = 0, until_us = 0;
    struct ls_answers answers = {.count = 0};

    s->unwritten_upto = s->question.seqno =
        is_locked ? ls_monitor_position(&p->apply_order) : atomic_load(&p->delivered_seqno);
    while (ls_state_accepts_commits(p) && !ls_server_is_killed()) {
        const int64_t now_us = ls_clock_us();

        if (now_us >= repeat_us) {
            if (is_locked) {
                ls_surveys_supply(p, &s->question, ls_table_facts_locked_copy(&outer->locked));
            }
            ls_surveys_send(p, &s->question);
            repeat_us = now_us + LS_SURVEY_REPEAT_US;
        }
        ls_surveys_await(p, &s->question, now_us + CHECK_US, &answers);
        if (is_written(p, s)) {
            return false;
        }
        if (judge(p, s, &answers, is_replicated)) {
            until_us = until_us != 0 ? until_us : now_us + PATIENCE_US + 2 * (now_us - began_us);
            const struct ls_copies_verdict *v = &s->result.verdict;
            if (!v->needs_answers && (!v->awaits_answer || now_us >= until_us)) {
                return true;
            }
        }
    }
    give_up(s, "the comparison was interrupted", "Check that this node is Synced");
    return true;
}

const struct ls_survey_result *ls_survey_recall(struct ls_provider *p,
                                                const struct ls_copies_question *q)
{
    struct ls_ddl_survey *s = &ls_ddl_request()->outer.survey;

    return s->question.query != NULL && strcmp(s->question.query, q->query) == 0 &&
                   !is_written(p, s)
               ? &s->result
               : NULL;
}

const struct ls_survey_result *ls_survey_run(struct ls_provider *p,
                                             const struct ls_copies_question *q)
{
    struct ls_ddl_outer *outer = &ls_ddl_request()->outer;
    struct ls_ddl_survey *s = &outer->survey;

    if (ls_survey_recall(p, q) != NULL) {
        return &s->result;
    }
    ls_survey_end(p);
    if (ls_replica_is(p)) {
        give_up(s, "a replica cannot ask the nodes to compare it", "Run the statement on a voter");
        return &s->result;
    }
    s->question = (struct ls_survey){.kind = LS_SURVEY_ASK,
                                     .id = ls_os_random(),
                                     .table.is_local = !q->is_replicated,
                                     .query = ls_strdup(q->query)};
    ls_text_copy(s->question.table.db, LS_SURVEY_NAME_SIZE, q->table.db);
    ls_text_copy(s->question.table.name, LS_SURVEY_NAME_SIZE, q->table.table);
    ls_server_wait_begin();
    for (int i = 0; i < QUESTIONS_MAX && !ask(p, outer, q->is_replicated); i++) {
        give_up(s, "it was written to during each attempt to compare it", "Stop its writers");
    }
    ls_server_wait_end();
    return &s->result;
}

void ls_survey_end(struct ls_provider *p)
{
    struct ls_survey *question = &ls_ddl_request()->outer.survey.question;

    if (question->query != NULL) {
        free((char *)question->query);
        question->query = NULL;
        question->kind = LS_SURVEY_CLOSE;
        ls_surveys_send(p, question);
    }
}
