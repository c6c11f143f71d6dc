/* A statement that is skipped has taken a GTID on its origin, and takes one here by being applied
 * as one that does nothing. */
#include "plugin/provider/ddl/applier.h"

#include "plugin/provider/ddl/compare.h"
#include "plugin/provider/ddl/driver.h"
#include "plugin/provider/ddl/dropped_tables.h"
#include "plugin/provider/ddl/mark.h"
#include "plugin/provider/ddl/report.h"
#include "plugin/provider/mariadb/carried.h"
#include "plugin/provider/mariadb/definitions.h"
#include "plugin/provider/mariadb/refusals.h"
#include "plugin/provider/mariadb/rewrite.h"
#include "plugin/provider/mariadb/session.h"
#include "plugin/provider/mariadb/summary.h"
#include "plugin/provider/mariadb/table_cache.h"
#include "plugin/provider/node/fatal.h"
#include "plugin/provider/node/node.h"

#include "wsrep/base/logger.h"

#include <stdlib.h>

static enum ls_ddl_repeat repeat_of(const struct ls_ws_view *view)
{
    return (enum ls_ddl_repeat)ls_note_repeat(view->unordered, view->unordered_size);
}

static uint64_t fingerprint(const struct ls_provider *p, const struct ls_ws_view *view)
{
    struct ls_definitions d;

    if (repeat_of(view) != LS_REPEAT_IF_UNCHANGED) {
        return LS_FINGERPRINT_NONE;
    }
    ls_definitions_read(p->server.data_dir, view->unordered, view->unordered_size, &d);
    return ls_definitions_fingerprint(&d);
}

static bool repeats(struct ls_provider *p, const struct ls_ws_view *view, int64_t seqno)
{
    const struct ls_ddl_files saved = ls_saved_state_ddl_files(p->data.saved);
    uint64_t before = saved.seqno == seqno ? saved.hash : LS_FINGERPRINT_NONE,
             now = fingerprint(p, view);

    if (ls_ddl_repeats(repeat_of(view), before, now)) {
        ls_info("Executing the interrupted DDL statement with seqno %lld again", (long long)seqno);
        return true;
    }
    if (before != LS_FINGERPRINT_NONE && now != LS_FINGERPRINT_NONE) {
        ls_info("The interrupted DDL statement with seqno %lld had taken effect, and is not "
                "executed again",
                (long long)seqno);
    } else {
        ls_warn("The interrupted statement with seqno %lld is not executed again, because it could "
                "take effect twice. It may be incomplete on all nodes: check the tables that it "
                "changes",
                (long long)seqno);
    }
    return false;
}

bool ls_remote_toi_decide(struct ls_provider *p, void *recv_ctx, const struct ls_ws_view *view,
                          struct ls_remote_toi *t, wsrep_buf_t *data)
{
    enum ls_clearance_state state = (view->header.flags & LS_WS_HELD) != 0
                                        ? ls_clearance_await_final(p, recv_ctx, t->seqno)
                                        : LS_CLEARANCE_EXECUTE;
    char drop[LS_DROP_TEXT_SIZE];
    const char *text = NULL;
    size_t size = 0;

    if (!ls_clearance_is_final(state)) {
        return false;
    }
    t->again = t->seqno <= ls_ddl_mark_interrupted(p);
    t->marked = state != LS_CLEARANCE_SKIP;
    if (state == LS_CLEARANCE_SKIP) {
        ls_info("Skipping the DDL statement with seqno %lld: its origin has refused it, or has not "
                "answered in time",
                (long long)t->seqno);
        text = LS_STATEMENT_NOTHING;
    } else if (state == LS_CLEARANCE_DROP) {
        if (!ls_note_drop_text(view->unordered, view->unordered_size, drop)) {
            ls_fatal_diverge(p, "a DDL statement does not name the table that it has dropped");
            return false;
        }
        text = drop;
    } else if (t->again && !repeats(p, view, t->seqno)) {
        text = LS_STATEMENT_NOTHING;
    }
    const char *zone = ls_session_time_zone(true);
    t->replaced = text != NULL;
    if (t->replaced || zone != NULL) {
        t->rewritten = t->replaced ? ls_rewrite_statement(data->ptr, data->len, text, &size)
                                   : ls_rewrite_no_time_zone(data->ptr, data->len, zone, &size);
        *data = (wsrep_buf_t){t->rewritten, size};
    }
    void *spelt = ls_carried_spell_out(data->ptr, data->len, &size);
    if (spelt != NULL) {
        free(t->rewritten);
        t->rewritten = spelt;
        *data = (wsrep_buf_t){spelt, size};
    }
    return true;
}

void ls_remote_toi_begin(struct ls_provider *p, const struct ls_ws_view *view,
                         struct ls_remote_toi *t)
{
    if (t->marked) {
        ls_ddl_mark_begin(p, t->seqno, fingerprint(p, view));
    }
    if (t->marked && !ls_summary_drops_tables(view->data, view->data_size)) {
        ls_replacements_meet(p, t->seqno, view->unordered, view->unordered_size, false);
    }
    ls_table_cache_begin_statement(view->data, view->data_size, view->unordered,
                                   view->unordered_size);
    ls_hidden_error_begin(&t->watch);
}

void ls_remote_toi_end(struct ls_provider *p, const struct ls_ws_view *view,
                       struct ls_remote_toi *t, bool voted)
{
    unsigned error = ls_hidden_error_end(&t->watch);

    ls_table_cache_end_statement();
    ls_compare_statement(p, t->seqno, view->data, view->data_size, view->unordered,
                         view->unordered_size);
    if (t->marked && !ls_summary_drops_tables(view->data, view->data_size)) {
        ls_replacements_meet(p, t->seqno, view->unordered, view->unordered_size,
                             error != 0 ? ls_refusal_misses_table(error) : voted);
    }
    if (error != 0 && !t->again) {
        ls_outcome_failed(p, t->seqno, error, !voted);
        if (!voted) {
            ls_outcome_failed_late(p, t->seqno, view->data, view->data_size);
        }
    } else if (voted || t->again || t->replaced) {
        ls_outcome_unknown(p, t->seqno);
    } else {
        ls_streams_statement_succeeded(&p->streams, t->seqno);
    }
    free(t->rewritten);
    t->rewritten = NULL;
}
