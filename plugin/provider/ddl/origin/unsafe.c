/* See unsafe.h. */
#include "plugin/provider/ddl/origin/unsafe.h"

#include "plugin/provider/ddl/origin/divergence.h"
#include "plugin/provider/ddl/origin/emptying.h"
#include "plugin/provider/ddl/origin/survey.h"
#include "plugin/provider/ddl/sorted.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/checks/refuse.h"
#include "plugin/provider/node/node.h"

#include "wsrep/base/logger.h"

#include <stdio.h>
#include <stdlib.h>

#define REFUSED "Refused, and no node has changed. "
#define REORDERS_MAX 10

static thread_local struct {
    const wsrep_key_t *keys;
    size_t count;
    const wsrep_buf_t *events;
    int64_t safe_at; /* the seqno at which its table was such that it is safe */
    bool is_stale;   /* that is not known of any seqno */
    bool is_reported;
    unsigned reorders;
    const struct ls_survey *premise; /* NULL: it does not rest on a survey */
    struct ls_unsafe_finding finding;
} statement;

static struct ls_last_use last_use(struct ls_provider *p, int64_t after, int64_t upto)
{
    struct ls_table_name n;

    (void)ls_refuse_name_of(ls_divergence_table_key(statement.keys, statement.count), &n);
    const struct ls_hash128 table = ls_sorted_key(n.db, n.table);
    return ls_sorted_last_use(p, &table, after, upto);
}

/* No survey can run at the statement's turn, when all nodes wait. */
static enum ls_unsafety examine_copies(struct ls_provider *p, bool sort_suffices,
                                       enum ls_patience patience)
{
    const struct ls_copies_question *q = &statement.finding.question;

    if (sort_suffices && ls_survey_recall(p, q) == NULL &&
        last_use(p, 0, statement.safe_at).is_sort) {
        return LS_SAFE_NOW;
    }
    if (patience == LS_HURRIED) {
        return LS_UNSAFE_IF_STUCK;
    }
    const struct ls_survey_result *r = ls_survey_run(p, q);
    if (r->verdict.copies == LS_COPIES_EQUAL) {
        statement.premise = &r->premise;
        statement.safe_at =
            r->premise.seqno < statement.safe_at ? r->premise.seqno : statement.safe_at;
        return LS_SAFE_NOW;
    }
    if (!q->is_replicated && r->verdict.copies != LS_COPIES_OTHER_ORDER) {
        snprintf(statement.finding.reason, sizeof(statement.finding.reason),
                 "The rows of %.48s.%.48s are not replicated like InnoDB's, and %s. %s. Then "
                 "repeat the statement",
                 q->table.db, q->table.table, r->verdict.cause, r->verdict.advice);
    }
    return ls_server_is_killed() ? LS_UNSAFE_IF_STUCK : LS_UNSAFE;
}

/* The table may be read in a later state than `applied`. The write-sets that made it are then found
 * at the statement's turn. */
static enum ls_unsafety examine(struct ls_provider *p, int64_t applied, enum ls_patience patience)
{
    enum ls_unsafety result = ls_divergence_examine(statement.keys, statement.count,
                                                    statement.events, patience, &statement.finding);

    statement.safe_at = applied;
    statement.premise = NULL;
    if (result == LS_SAFE_IF_EQUAL || result == LS_SAFE_IF_SORTED) {
        result = examine_copies(p, result == LS_SAFE_IF_SORTED, patience);
        free(statement.finding.question.query);
    }
    statement.is_stale = result == LS_UNSAFE_IF_STUCK;
    return result;
}

static bool refuses(struct ls_provider *p)
{
    char text[LS_UNSAFE_REASON_SIZE + sizeof(REFUSED)];

    ls_mutex_lock(&p->lock);
    const bool reports = p->settings.ddl_reports_unsafe;
    ls_mutex_unlock(&p->lock);
    if (!reports || statement.premise != NULL || (statement.is_stale && ls_server_is_killed())) {
        snprintf(text, sizeof(text), REFUSED "%s", statement.finding.reason);
        return ls_server_fail_statement(text);
    }
    ls_warn(
        "Executing an unsafe statement of connection %lu, because of ddl.unsafe=report. Compare "
        "the nodes with lockstepctl verify. %s",
        ls_server_connection_id(), statement.finding.reason);
    snprintf(text, sizeof(text), "The nodes may differ now. %s", statement.finding.reason);
    ls_server_warn_client(text);
    statement.is_reported = true;
    return false;
}

bool ls_unsafe_refuses(struct ls_provider *p, const wsrep_key_t *keys, size_t count,
                       const wsrep_buf_t *events, bool *hold)
{
    statement = (typeof(statement)){.keys = keys, .count = count, .events = events};
    const enum ls_unsafety result = examine(p, ls_monitor_position(&p->apply_order), LS_PATIENT);

    *hold = result == LS_SAFE_NOW;
    return (result > LS_SAFE_NOW && refuses(p)) || ls_emptying_refuses(keys, count, *events);
}

bool ls_unsafe_refuses_now(struct ls_provider *p)
{
    return statement.is_stale && !statement.is_reported &&
           examine(p, ls_monitor_position(&p->apply_order), LS_PATIENT) > LS_SAFE_NOW && refuses(p);
}

const struct ls_survey *ls_unsafe_premise(void)
{
    return statement.premise;
}

bool ls_unsafe_rests_on_rows(void)
{
    return statement.finding.rests_on_rows;
}

void ls_unsafe_end(struct ls_provider *p)
{
    statement.premise = NULL;
    ls_survey_end(p);
}

enum ls_unsafe_turn ls_unsafe_at_turn(struct ls_provider *p, int64_t seqno)
{
    enum ls_unsafety result = LS_SAFE_NOW;

    if (!statement.is_reported && last_use(p, statement.safe_at, seqno - 1).is_found) {
        statement.is_stale = true; /* and so is a premise, which is in the write-set */
        result = statement.premise != NULL ? LS_UNSAFE_IF_STUCK : examine(p, seqno - 1, LS_HURRIED);
    }
    statement.safe_at = seqno; /* if it is withdrawn, it has not changed the table */
    if (result == LS_UNSAFE_IF_STUCK && statement.reorders++ < REORDERS_MAX) {
        return LS_UNSAFE_REORDER;
    }
    return result > LS_SAFE_NOW && refuses(p) ? LS_UNSAFE_REFUSE : LS_UNSAFE_EXECUTE;
}
