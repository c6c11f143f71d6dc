/* See obstacles.h. */
#include "plugin/ctl/archive/health/obstacles.h"

#include "plugin/ctl/archive/history/repair_record.h"
#include "plugin/ctl/archive/log/changes.h"
#include "wsrep/os/clock.h"

#include <string.h>

#define TURN_US 500000 /* the archiver waits meanwhile */
#define STEP_SEQNOS 64
#define REPAIR_SILENT_US 15000000

void ls_obstacles_clear(struct ls_obstacles *l)
{
    ls_history_close(&l->history);
    ls_ddl_outcomes_free(&l->endings);
    *l = (struct ls_obstacles){};
}

static void note(struct ls_obstacles *l, int64_t seqno, const char *cause)
{
    if (seqno > l->after && seqno > l->found.seqno) {
        l->found = (struct ls_ctl_obstacle){seqno, cause};
    }
}

static void note_open_repair(struct ls_obstacles *l)
{
    note(l, l->repair_seqno, "the log lacks the rows of an interrupted repair");
}

/* One repair runs at a time, and records each pause before the next. */
static enum ls_rc follow_repair(void *ctx, const struct ls_change *c, struct ls_error *err)
{
    struct ls_obstacles *l = ctx;
    struct ls_barrier b;

    if (c->event.type != LS_EVENT_QUERY || !ls_barrier_read(c->text, c->text_size, &b)) {
        return LS_OK;
    }
    if (b.kind == LS_BARRIER_REPAIR) {
        note_open_repair(l);
        l->repair_seqno = l->history.transaction.seqno;
        l->repair_heard_us = ls_clock_us();
        memcpy(l->repair_id, b.id, sizeof(b.id));
    } else if (b.kind == LS_BARRIER_ROWS && strcmp(b.id, l->repair_id) == 0) {
        l->repair_seqno = ls_repair_record_ends(&b) ? 0 : l->repair_seqno;
        l->repair_heard_us = ls_clock_us();
    }
    return LS_OK;
}

static enum ls_rc take_statement(struct ls_obstacles *l, struct ls_error *err)
{
    const struct ls_transaction *t = &l->history.transaction;
    static const struct ls_rulings none;
    struct ls_error why;

    if (ls_changes_check_replayable(t, &why) != LS_OK ||
        ls_ddl_outcomes_take(&l->endings, &none, t, &why) != LS_OK) {
        note(l, t->seqno, "the log does not say what an online or fenced ALTER has done");
        return LS_OK;
    }
    if (t->premise_is_unsure && t->fate != LS_FATE_FAILED) {
        note(l, t->seqno,
             "the result of that ALTER TABLE depends on rows, or an order of rows, that the log "
             "lacks");
    }
    return ls_changes_each(&l->history, follow_repair, l, err);
}

/* What precedes this node's log is left to the archivers that have archived it. */
static enum ls_rc begin(struct ls_obstacles *l, const struct ls_source *log, int64_t after,
                        struct ls_error *err)
{
    struct ls_history *h = &l->history;

    ls_obstacles_clear(l);
    l->after = after;
    enum ls_rc rc = ls_history_open(h, log->dir, log->key_file, err);
    h->waits = h->skips_rows = true;
    return rc != LS_OK ? rc : ls_history_seek(h, after > h->seqno ? after : h->seqno, err);
}

/* LS_E_NOTFOUND: it has reached the end. */
static enum ls_rc read_on(struct ls_obstacles *l, struct ls_error *err)
{
    struct ls_history *h = &l->history;
    int64_t end_us = ls_clock_us() + TURN_US;
    enum ls_rc rc = LS_OK;

    while (rc == LS_OK && ls_clock_us() < end_us) {
        h->upto = h->seqno + STEP_SEQNOS;
        rc = ls_history_next(h, err);
        if (rc == LS_OK) {
            rc = take_statement(l, err);
        } else if (rc == LS_E_NOTFOUND && h->seqno >= h->upto) {
            rc = LS_OK;
        }
    }
    return rc;
}

enum ls_rc ls_obstacles_advance(struct ls_obstacles *l, const struct ls_source *log, int64_t after,
                                struct ls_error *err)
{
    struct ls_history *h = &l->history;
    enum ls_rc rc = h->reader != NULL && l->after == after ? LS_OK : begin(l, log, after, err);

    rc = rc != LS_OK ? rc : read_on(l, err);
    if (rc == LS_E_NOTFOUND) {
        /* Not earlier: a view that is read too soon seems to have hit the DDL before it. */
        rc = ls_history_look_ahead(h, err);
        if (h->open != 0 && h->seqno <= l->repair_seqno) { /* the rows may be waiting there */
            l->repair_heard_us = ls_clock_us();
        } else if (ls_clock_us() - l->repair_heard_us > REPAIR_SILENT_US) {
            note_open_repair(l);
        }
    }
    note(l, ls_ddl_outcomes_last_doubt(&l->endings, &h->fates),
         "the log does not say which result of that DDL the cluster has kept");
    note(l, h->fates.disputed,
         "a node could not apply those rows, and the backup may have the same wrong data as that "
         "node");
    return rc == LS_E_BUSY ? LS_OK : rc;
}
