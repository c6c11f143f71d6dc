/* See copies.h. */
#include "plugin/provider/ddl/rules/copies.h"

#include "plugin/server/constants.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* None of these steps deletes a row without saving it. */
#define COPY_ROWS                                                                                  \
    "Stop its writers, and copy the right node's rows: lockstepctl repair DB.TABLE --from NODE "   \
    "(if it is not MyISAM or Aria, alter it to ENGINE=MyISAM first)"
#define CREATE_IT "Run its text from SHOW CREATE TABLE again, as CREATE TABLE IF NOT EXISTS"
#define CHECK_IT "Stop its writers, and run CHECK TABLE on that node"
#define NEW_TABLE "Copy its rows into a new table with INSERT ... SELECT"
#define NO_SERVICE " lacks the SQL service that compares it"
#define START_NODE "Start that node, or take it out with lockstepctl remove if it is gone for good"
#define AWAIT_NODE "Wait until that node is Synced"

void ls_answers_add(struct ls_answers *all, const struct ls_uuid *node,
                    const struct ls_survey_reading *reading)
{
    if (all->count < LS_MAX_MEMBERS && ls_answers_find(all, node) == NULL) {
        all->at[all->count].node = *node;
        all->at[all->count++].reading = *reading;
    }
}

const struct ls_survey_reading *ls_answers_find(const struct ls_answers *all,
                                                const struct ls_uuid *node)
{
    for (size_t i = 0; i < all->count; i++) {
        if (ls_uuid_equal(&all->at[i].node, node)) {
            return &all->at[i].reading;
        }
    }
    return NULL;
}

/* Keeps the gravest finding. */
__attribute__((format(printf, 4, 5))) static void
find(struct ls_copies_verdict *v, enum ls_copies copies, const char *advice, const char *fmt, ...)
{
    va_list args;

    if (copies > v->copies) {
        v->copies = copies;
        v->advice = advice;
        va_start(args, fmt);
        vsnprintf(v->cause, sizeof(v->cause), fmt, args);
        va_end(args);
    }
}

struct ls_copies_verdict ls_copies_judge(const struct ls_survey_reading *own,
                                         const struct ls_answers *all,
                                         const struct ls_config *config, bool is_replicated)
{
    const enum ls_copies silence = is_replicated ? LS_COPIES_EQUAL : LS_COPIES_UNKNOWN;
    struct ls_copies_verdict v = {.copies = LS_COPIES_EQUAL};
    const unsigned long long rows = strtoull(own->value, NULL, 10);
    unsigned weight = 0, unchecked = 0;

    if (own->error == LS_ER_NOT_SUPPORTED_YET) {
        find(&v, LS_COPIES_UNKNOWN, NEW_TABLE, "this node's server" NO_SERVICE);
        return v;
    }
    if (own->error != 0) {
        find(&v, LS_COPIES_UNKNOWN, CHECK_IT, "this node cannot read it (error %u)", own->error);
        return v;
    }
    for (uint32_t i = 0; i < config->missing_count; i++) {
        if (!config->missing[i].no_data) {
            find(&v, silence, START_NODE, "%.32s, which may have other rows, is down",
                 config->missing[i].name);
        }
    }
    for (const struct ls_member *m = config->members; m < config->members + config->count; m++) {
        const struct ls_survey_reading *r = ls_answers_find(all, &m->id);
        const unsigned votes = m->role == LS_MEMBER_VOTER ? m->weight : 0;

        weight += votes;
        if (r != NULL && r->error == LS_ER_NOT_SUPPORTED_YET) {
            find(&v, LS_COPIES_UNKNOWN, NEW_TABLE, "the server of %.32s" NO_SERVICE, m->name);
        } else if (r != NULL && r->error != 0) {
            find(&v, LS_COPIES_UNKNOWN, r->error == LS_ER_NO_SUCH_TABLE ? CREATE_IT : CHECK_IT,
                 "%.32s cannot read it (error %u)", m->name, r->error);
        } else if (r != NULL) {
            find(&v, ls_existing_rows_compare(own->value, r->value), COPY_ROWS,
                 "%.32s has other rows (%llu) than this node (%llu)", m->name,
                 strtoull(r->value, NULL, 10), rows);
        } else if (!m->no_data) {
            unchecked += ls_node_is_full(m->state) ? votes : 0;
            v.awaits_answer = v.awaits_answer || !is_replicated || m->state == LS_NODE_SYNCED;
            find(&v, silence, AWAIT_NODE, "%.32s, which may have other rows, does not answer",
                 m->name);
        }
    }
    v.needs_answers = v.copies == LS_COPIES_EQUAL && unchecked > 0 && 2 * unchecked >= weight;
    /* Two nodes rarely leave the log's order in the same way, so a restore should get theirs. */
    v.needs_backup = is_replicated ? rows > 1 && all->count < 2 : rows > 0;
    return v;
}
