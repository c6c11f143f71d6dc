/* Notes the start and the end of long DDL in the log, the timeline and lockstep_long_ddl. */
#include "plugin/provider/node/long_ddl.h"

#include "plugin/provider/node/node.h"
#include "plugin/provider/node/ordered.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <stdio.h>

#define WHAT_SIZE (4 * LS_SUMMARY_SIZE)

static bool read_statement(struct ls_provider *p, int64_t seqno, struct ls_long_ddl *d)
{
    struct ls_subject subject;
    struct ls_ordered o;

    if (!ls_ordered_open(p, seqno, &o)) {
        return false;
    }
    bool is_ddl = o.is_writeset && (o.view.header.flags & LS_WS_ISOLATION) != 0;
    if (is_ddl) {
        ls_subject_of(o.view.data, o.view.data_size, &subject);
        snprintf(d->statement, sizeof(d->statement), "%s",
                 subject.statement[0] != '\0' ? subject.statement : "a statement");
        snprintf(d->table, sizeof(d->table), "%s%s%s", subject.schema,
                 subject.schema[0] != '\0' ? "." : "", subject.table);
        ls_ordered_origin(p, &o, d->node);
        d->built_ahead = (o.view.header.flags & LS_WS_BUILT) != 0;
        ls_mutex_lock(&p->lock);
        snprintf(d->reason, sizeof(d->reason), "%s",
                 d->built_ahead
                     ? "its last step waits for a lock, or for this node to finish the table"
                 : p->alter.blocker == seqno ? p->alter.reason
                                             : "");
        ls_mutex_unlock(&p->lock);
    }
    ls_ordered_close(p, &o);
    return is_ddl;
}

static const char *describe(const struct ls_long_ddl *d, char out[WHAT_SIZE])
{
    snprintf(out, WHAT_SIZE, "%s%s%s (seqno %lld, from node %s)", d->statement,
             d->table[0] != '\0' ? " on " : "", d->table, (long long)d->seqno, d->node);
    return out;
}

/* Notes, not warnings: MariaDB's suites run long DDL. */
static void report_begin(struct ls_provider *p, const struct ls_long_ddl *d, unsigned long holder)
{
    char what[WHAT_SIZE], advice[sizeof(LS_LONG_DDL_ADVICE) + 96] = LS_LONG_DDL_ADVICE;

    if (holder != 0) {
        snprintf(advice, sizeof(advice),
                 "It waits for a lock of connection %lu on this node. End that lock, or KILL %lu",
                 holder, holder);
    }
    ls_info("Long DDL: %s has been running for %d s. Commits to all tables wait until it "
            "ends%s%s. %s",
            describe(d, what), LS_LONG_DDL_US / 1000000, d->reason[0] != '\0' ? ", because " : "",
            d->reason, advice);
    ls_timeline_add(&p->timeline, "ddl", LS_TIMELINE_WARNING, "%s is holding all commits. %s", what,
                    advice);
}

static void report_end(struct ls_provider *p, const struct ls_long_ddl *d)
{
    double seconds = (double)(ls_clock_us() - d->since_us) / 1e6;
    char what[WHAT_SIZE];

    ls_info("Long DDL: %s held all commits for %.1f s. " LS_LONG_DDL_ADVICE, describe(d, what),
            seconds);
    ls_timeline_add(&p->timeline, "ddl", LS_TIMELINE_INFO, "%s held all commits for %.1f s", what,
                    seconds);
}

void ls_long_ddl_sample(struct ls_provider *p, int64_t seqno, int64_t waited_us,
                        unsigned long holder)
{
    struct ls_long_ddl d = p->long_ddl;

    atomic_store(&p->alter.percent,
                 atomic_load(&p->alter.is_in_place) ? ls_innodb_alter_percent(&p->innodb) : 0);
    if (d.seqno != 0 && (d.seqno != seqno || waited_us == 0)) {
        report_end(p, &d);
        d.seqno = 0;
    } else if (waited_us >= LS_LONG_DDL_US && d.checked != seqno &&
               atomic_load(&p->state.phase) > LS_PHASE_JOINED) { /* not while it catches up */
        d.checked = seqno;
        if (read_statement(p, seqno, &d)) {
            d.seqno = seqno;
            d.since_us = ls_clock_us() - waited_us;
            report_begin(p, &d, holder);
        }
    } else {
        return;
    }
    ls_mutex_lock(&p->lock);
    p->long_ddl = d;
    ls_mutex_unlock(&p->lock);
}
