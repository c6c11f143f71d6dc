/* See driver.h. */
#include "plugin/provider/ddl/driver.h"

#include "plugin/binlog/events.h"
#include "plugin/provider/apply/context.h"
#include "plugin/provider/apply/open_creations.h"
#include "plugin/provider/ddl/compare.h"
#include "plugin/provider/ddl/dropped_tables.h"
#include "plugin/provider/ddl/failure.h"
#include "plugin/provider/ddl/mark.h"
#include "plugin/provider/ddl/report.h"
#include "plugin/provider/ddl/sorted.h"
#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/formats/summary.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/applier/apply_failure.h"
#include "plugin/provider/mariadb/server/durability/data_files.h"
#include "plugin/provider/mariadb/server/schema/changed_tables.h"
#include "plugin/provider/mariadb/server/schema/table_cache.h"
#include "plugin/provider/node/fatal.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/replica.h"
#include "plugin/provider/transparent/event_statements.h"
#include "plugin/records/barrier.h"
#include "plugin/records/error_classes.h"
#include "plugin/records/note.h"
#include "plugin/server/constants.h"
#include "plugin/sql/command.h"
#include "plugin/sql/search.h"
#include "plugin/sql/statement.h"
#include "wsrep/api/wsrep_api.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define LOOK_US 20000

/* Work on partitions or a tablespace can stop halfway, and a sequence keeps what was drawn. */
static bool is_rolled_back_whole(const char *text, size_t len)
{
    const struct ls_statement st = ls_statement_of(text, len);
    const struct ls_logged_sql sql = {text, len, ""};

    if (st.or_replace || st.temporary || ls_statement_names_sequence(text, len)) {
        return false;
    }
    if (st.target == LS_ON_TABLE && st.verb == LS_VERB_ALTER) {
        return !ls_words_has(&sql, "PARTITION") && !ls_words_has(&sql, "TABLESPACE");
    }
    return st.target == LS_ON_INDEX ||
           (st.target == LS_ON_TABLE && st.verb == LS_VERB_CREATE && !ls_words_has(&sql, "SELECT"));
}

/* Whether the statement changes either a definition file or nothing. Only such a one may be
 * executed again after a failure; see rule 26 (votes on errors). */
static bool is_atomic(wsrep_buf_t events)
{
    return ls_summary_is(events.ptr, events.len, is_rolled_back_whole) &&
           !ls_rewrite_has_prelude(events.ptr, events.len);
}

static bool flushes_no_privileges(const char *text, size_t len)
{
    return ls_statement_of(text, len).verb == LS_VERB_FLUSH &&
           !ls_words_has(&(struct ls_logged_sql){text, len, ""}, "PRIVILEGES");
}

struct names {
    size_t logs, others;
};

/* A rotation keeps the log table's name at the start of its copies' names. */
static void count_name(void *ctx, const char *schema, const char *table)
{
    struct names *n = ctx;
    const bool is_log =
        strcmp(schema, "mysql") == 0 && (strncmp(table, "slow_log", strlen("slow_log")) == 0 ||
                                         strncmp(table, "general_log", strlen("general_log")) == 0);

    n->logs += is_log;
    n->others += !is_log;
}

/* Whether it is a FLUSH that loads no privileges, or DDL on the server's log tables alone. These
 * change no replicated data, so their failure needs no vote; see rule 33 (outcomes of DDL). */
static bool is_upkeep(wsrep_buf_t events, wsrep_buf_t note)
{
    struct names n = {};

    return ls_summary_is(events.ptr, events.len, flushes_no_privileges) ||
           (ls_note_each(note.ptr, note.len, count_name, &n) && n.logs > 0 && n.others == 0);
}

void ls_ddl_connect(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    ls_ddls_clear(&p->apply->ddls);
    atomic_store(&p->apply->seen_upto, 0);
    ls_mutex_unlock(&p->lock);
}

void ls_ddl_ordered(struct ls_provider *p, const struct ls_entry *e, const struct ls_ws_header *h,
                    bool own)
{
    int64_t applied = ls_monitor_position(&p->apply_order);

    ls_mutex_lock(&p->lock);
    struct ls_ddl *d =
        ls_ddls_add(&p->apply->ddls, ls_ddl_of(e, h->flags, own, ls_clock_us()), applied);
    if ((h->flags & LS_WS_BUILT) != 0) {
        ls_ddls_pair(&p->apply->ddls, d, (int64_t)h->trx_id);
    }
    ls_mutex_unlock(&p->lock);
}

static bool is_primary(const struct ls_provider *p)
{
    return atomic_load(&p->state.phase) >= LS_PHASE_PRIMARY && !atomic_load(&p->state.inconsistent);
}

static void act(struct ls_provider *p, int64_t seqno, bool abandoned,
                const struct ls_ddl_actions *a)
{
    struct ls_engine *e = a->says != LS_WORD_NONE ? ls_node_use_engine(p) : NULL;
    uint8_t bytes[LS_CLEARANCE_SIZE];
    char why[160];

    if (e != NULL) {
        ls_clearance_encode(&(struct ls_clearance){seqno, a->says}, bytes);
        (void)ls_engine_submit_control(e, LS_ENTRY_RECORD, bytes, sizeof(bytes));
        ls_node_drop_engine(p);
    }
    if (a->leaves) {
        snprintf(why, sizeof(why),
                 abandoned ? "the cluster has abandoned the DDL statement with seqno %lld after an "
                             "outage, and this node can continue only after an SST"
                           : "the DDL statement with seqno %lld had a different outcome on this "
                             "node than in the cluster",
                 (long long)seqno);
        ls_fatal_overruled(p, why);
    }
    if (a->releases) {
        ls_ddl_mark_release(p);
    }
    if (a->closes) {
        ls_server_close_connection();
    }
}

/* `lock` is held, and is released while there is something to do; d is not valid afterwards. */
static enum ls_ddl_next step(struct ls_provider *p, struct ls_ddl *d, struct ls_ddl_event *ev)
{
    const int64_t seqno = d->seqno;

    ev->members = is_primary(p) ? &p->cluster.config : NULL;
    ev->turn.seen_upto = atomic_load(&p->apply->seen_upto);
    struct ls_ddl_actions a = ls_ddls_step(&p->apply->ddls, d, ev);
    if (ls_replica_is(p) && !d->own) { /* its slow link must not end a voter's statement */
        a.says = LS_WORD_NONE;
    }
    if (a.says != LS_WORD_NONE || a.leaves || a.releases || a.closes) {
        bool abandoned = d->state == LS_CLEARANCE_ABANDONED;
        ls_mutex_unlock(&p->lock);
        act(p, seqno, abandoned, &a);
        ls_mutex_lock(&p->lock);
    }
    return a.next;
}

/* `lock` is held. */
static int64_t note_time(struct ls_provider *p, bool is_tick)
{
    int64_t now_us = ls_clock_us();

    ls_ddls_note_time(&p->apply->ddls, now_us, is_tick);
    return now_us;
}

void ls_ddl_deliver(struct ls_provider *p, const struct ls_clearance *c)
{
    struct ls_ddl_event ev = {.type = LS_DDL_WORD, .word = c->word};

    ls_mutex_lock(&p->lock);
    struct ls_ddl *d = ls_ddls_find(&p->apply->ddls, c->seqno);
    if (d != NULL) {
        ev.now_us = note_time(p, false);
        step(p, d, &ev);
    }
    ls_cond_broadcast(&p->changed);
    ls_mutex_unlock(&p->lock);
}

/* A record that moves while the lock is released gets the next tick. */
void ls_ddl_tick(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    struct ls_ddl_event ev = {.type = LS_DDL_TICK, .now_us = note_time(p, true)};
    for (size_t i = 0; i < p->apply->ddls.count; i++) {
        step(p, &p->apply->ddls.at[i], &ev);
    }
    ls_mutex_unlock(&p->lock);
}

void ls_ddl_gap(struct ls_provider *p)
{
    int64_t applied = ls_monitor_position(&p->apply_order);
    bool needed = false;

    ls_mutex_lock(&p->lock);
    for (size_t i = 0; i < p->apply->ddls.count; i++) {
        struct ls_ddl *d = &p->apply->ddls.at[i];
        d->build = LS_BUILD_NONE; /* its end may be in the gap */
        needed = needed || d->left_open ||
                 (d->state <= LS_CLEARANCE_CONFIRMED && applied >= 0 && d->seqno > applied);
    }
    ls_mutex_unlock(&p->lock);
    if (needed) {
        ls_fatal_diverge(p, "the cluster's log no longer tells this node whether a DDL statement "
                            "was executed");
    }
}

/* Takes the statement's words from the committed log behind *index. A pause or a dump parks the
 * delivery thread and then waits for the appliers. If delivery continued instead, as it does for a
 * vote, clients that keep sending DDL could put the pause off for ever. */
static void read_ahead(struct ls_provider *p, int64_t seqno, uint64_t *index)
{
    struct ls_engine *e = ls_node_use_engine(p);
    struct ls_engine_stats stats;
    struct ls_entry entry;
    struct ls_log_pin *pin;
    struct ls_clearance c;

    if (e == NULL) {
        return;
    }
    ls_engine_get_stats(e, &stats);
    while (*index < stats.commit_index && ls_log_get(ls_engine_log(e), *index + 1, &entry, &pin)) {
        bool found = entry.type == LS_ENTRY_RECORD &&
                     ls_clearance_decode(entry.payload, entry.size, &c) && c.seqno == seqno;
        ls_log_unpin(pin);
        ++*index;
        if (found) {
            ls_ddl_deliver(p, &c);
        }
    }
    ls_node_drop_engine(p);
}

/* The server's shutdown waits for its clients' commits before it disconnects. */
static bool is_ending(struct ls_provider *p, int64_t seqno)
{
    return atomic_load(&p->state.phase) == LS_PHASE_CLOSED || atomic_load(&p->state.inconsistent) ||
           (!is_primary(p) && atomic_load(&p->delivered_own) > seqno &&
            ls_server_is_shutting_down());
}

/* `lock` is held. A statement of an earlier connection has no record any more, and no word. */
static struct ls_ddl *record_of(struct ls_provider *p, int64_t seqno)
{
    struct ls_ddl *d = ls_ddls_find(&p->apply->ddls, seqno);

    return d != NULL ? d
                     : ls_ddls_add(&p->apply->ddls,
                                   ls_ddl_of(&(struct ls_entry){.seqno = seqno}, 0, false, 0), 0);
}

enum ls_ddl_next ls_ddl_drive(struct ls_provider *p, int64_t seqno, struct ls_ddl_event ev,
                              void *recv_ctx)
{
    enum ls_ddl_next next;
    bool shows = ev.type == LS_DDL_APPLIER_TURN;

    ls_mutex_lock(&p->lock);
    for (uint64_t index = record_of(p, seqno)->index;;) {
        ev.now_us = note_time(p, false);
        enum ls_clearance_state state = record_of(p, seqno)->state;
        next = step(p, record_of(p, seqno), &ev);
        if (next != LS_NEXT_WAIT || (ev.type == LS_DDL_APPLIER_TURN && is_ending(p, seqno))) {
            break;
        }
        if (state == record_of(p, seqno)->state) { /* else the answer has come already */
            ls_cond_wait_until(&p->changed, &p->lock, ev.now_us + LOOK_US);
        }
        bool parked = p->gate.parked;
        ls_mutex_unlock(&p->lock);
        if (shows && ev.members == NULL) {
            shows = false;
            ls_info("The DDL statement with seqno %lld waits for the cluster's decision, and with "
                    "it all later commits. It goes on when this node has quorum again",
                    (long long)seqno);
            p->apply->show_cut_off(p, recv_ctx);
        } else if (parked) {
            read_ahead(p, seqno, &index);
        }
        ls_mutex_lock(&p->lock);
    }
    ls_mutex_unlock(&p->lock);
    if (next == LS_NEXT_WAIT) {
        ls_fatal_halt(p, seqno);
    }
    return next;
}

/* ---- around the execution ---- */

static struct ls_definitions read_definitions(const struct ls_provider *p,
                                              const struct ls_ddl_run *r)
{
    struct ls_definitions d;

    ls_definitions_read(p->server.data_dir, r->note.ptr, r->note.len, &d);
    return d;
}

/* The text may end with its event's checksum. */
static bool is_barrier(const char *text, size_t len)
{
    return ls_barrier_is(text, len) ||
           (len > LS_EVENT_CHECKSUM_SIZE && ls_barrier_is(text, len - LS_EVENT_CHECKSUM_SIZE));
}

static bool alters(const char *text, size_t len)
{
    const struct ls_statement st = ls_statement_of(text, len);

    return st.verb == LS_VERB_ALTER || st.target == LS_ON_INDEX;
}

static bool is_drop(const char *text, size_t len)
{
    return ls_statement_of(text, len).verb == LS_VERB_DROP;
}

static bool is_drop_of_database(const char *text, size_t len)
{
    const struct ls_statement st = ls_statement_of(text, len);

    return st.verb == LS_VERB_DROP && st.target == LS_ON_DATABASE;
}

/* REPAIR TABLE is missing because it can delete rows. */
static bool keeps_content(const char *text, size_t len)
{
    const enum ls_verb verb = ls_statement_of(text, len).verb;

    return verb == LS_VERB_ANALYZE || verb == LS_VERB_OPTIMIZE;
}

static bool switches_keys(const char *text, size_t len)
{
    const struct ls_statement st = ls_statement_of(text, len);

    return ls_command_only_switches_keys(&st);
}

/* CREATE TABLE IF NOT EXISTS leaves nothing half done if the table exists, so it needs no mark, and
 * neither does a statement that InnoDB ignores. But a binary log must not get them twice. Nor does
 * the barrier of lockstepctl need one: the SST after a crash would replace the rows that a repair
 * is copying from this node. */
void ls_ddl_run_prepare(struct ls_provider *p, struct ls_ddl_run *r, bool compares)
{
    bool creates = ls_summary_is(r->events.ptr, r->events.len, ls_statement_creates_if_absent);
    bool switches = ls_summary_is(r->events.ptr, r->events.len, switches_keys);
    bool may_be_idle = !ls_server_has_binlog();
    bool barrier = ls_summary_is(r->events.ptr, r->events.len, is_barrier);

    r->is_atomic = is_atomic(r->events);
    r->gtids = ls_gtid_counter_read();
    if (compares || (creates && may_be_idle) || switches || barrier || r->is_atomic ||
        ls_note_repeat(r->note.ptr, r->note.len) == LS_REPEAT_IF_UNCHANGED) {
        r->before = read_definitions(p, r);
    }
    r->drops = ls_summary_is(r->events.ptr, r->events.len, is_drop);
    r->drops_database = ls_summary_is(r->events.ptr, r->events.len, is_drop_of_database);
    r->is_upkeep = is_upkeep(r->events, r->note);
    r->keeps_content = ls_summary_is(r->events.ptr, r->events.len, keeps_content);
    r->alters = ls_summary_is(r->events.ptr, r->events.len, alters);
    r->uses_table = !ls_summary_is(r->events.ptr, r->events.len, ls_statement_drops_tables);
    r->is_ignored =
        switches && r->before.known && r->before.first_exists && !r->before.has_own_rows;
    bool idle = may_be_idle && (creates || r->is_ignored);
    bool changes_nothing =
        r->before.first_exists ? idle : barrier && r->before.known && r->before.others == 0;
    r->marked = compares || !changes_nothing;
    if (r->marked) {
        ls_ddl_mark_begin(p, r->seqno, ls_definitions_fingerprint(&r->before));
    }
}

static void expect_files(void *ctx, const char *schema, const char *table)
{
    ls_data_files_expect(schema);
}

static void note_table(void *ctx, const char *schema, const char *table)
{
    ls_changed_tables_note_named(schema, table);
}

void ls_ddl_run_begin(struct ls_provider *p, const struct ls_ddl_run *r)
{
    (void)ls_note_each(r->note.ptr, r->note.len, expect_files, NULL);
    ls_apply_failure_reset();
    ls_open_creations_watch();
    ls_event_mutex_begin_statement(r->seqno, r->events.ptr, r->events.len);
    ls_sorted_begin_statement(&r->events, &r->note);
    if (r->uses_table) {
        ls_replacements_meet(p, r->seqno, r->note.ptr, r->note.len, false);
    }
    ls_table_cache_begin_statement(r->events.ptr, r->events.len, r->note.ptr, r->note.len);
    ls_compare_statement(p, r->seqno, r->events.ptr, r->events.len, r->note.ptr, r->note.len);
}

/* Whether the comparison of definitions shows all that the statement's failure can mean. It then
 * compares the tables, also for a statement that defines none, such as TRUNCATE. */
static bool leave_to_comparison(struct ls_provider *p, const struct ls_ddl_run *r)
{
    const struct ls_definitions d = read_definitions(p, r);
    const bool names_table = d.first != 0;

    return d.known && !d.any_exists && (names_table || r->drops) &&
           ls_compare_noted(p, r->seqno, r->note.ptr, r->note.len);
}

/* The error is still this node's answer if another node puts it to the vote. The
 * comparison of definitions reports a database whose directory has stayed. */
static enum ls_ddl_next pass_over_failure(struct ls_provider *p, const struct ls_ddl_run *r,
                                          unsigned error)
{
    ls_info("The statement with seqno %lld has failed on this node with error %u. The node stays "
            "in the cluster, because %s",
            (long long)r->seqno, error,
            r->drops_database ? "only files that are not tables remain. Move them out of the "
                                "database's directory, and repeat DROP DATABASE IF EXISTS"
                              : "the statement changes no replicated definition or row");
    if (r->drops_database) {
        ls_streams_statement_succeeded(&p->streams, r->seqno);
    }
    ls_outcome_failed(p, r->seqno, &r->origin, error, LS_DDL_REPORT_NONE);
    return LS_NEXT_UNKNOWN;
}

/* Whether the definition files prove that the statement has succeeded. */
static bool has_taken_effect(struct ls_provider *p, const struct ls_ddl_run *r)
{
    if (!r->is_atomic || !r->before.known) {
        return false;
    }
    const struct ls_definitions now = read_definitions(p, r);
    return now.known && ls_definitions_fingerprint(&now) != ls_definitions_fingerprint(&r->before);
}

/* Returns the error that the statement has without its table; 0: none, or unknown. */
static unsigned error_without_table(const struct ls_ddl_run *r)
{
    struct ls_query_session session;
    struct ls_query q;
    unsigned error = 0;

    if (!ls_summary_statement(r->events.ptr, r->events.len, &q, &session)) {
        return 0;
    }
    const struct ls_statement st = ls_statement_of(q.text, q.len);
    if (st.verb == LS_VERB_TRUNCATE || st.target == LS_ON_INDEX ||
        (st.target == LS_ON_TABLE && (st.verb == LS_VERB_ALTER || st.verb == LS_VERB_RENAME))) {
        error = LS_ER_NO_SUCH_TABLE;
    } else if (st.verb == LS_VERB_DROP && !st.conditional) {
        error = st.target == LS_ON_TABLE     ? LS_ER_BAD_TABLE_ERROR
                : st.target == LS_ON_TRIGGER ? LS_ER_TRG_DOES_NOT_EXIST
                                             : 0;
    }
    free(q.inflated);
    return error;
}

/* The other tables of an ALTER or RENAME include the new names, which need not exist. */
unsigned ls_ddl_foresee_missing_table(const struct ls_provider *p, const struct ls_ddl_run *r)
{
    const unsigned error = error_without_table(r);

    if (error == 0) {
        return 0;
    }
    const struct ls_definitions d = read_definitions(p, r);
    const bool is_missing =
        error == LS_ER_BAD_TABLE_ERROR ? !d.first_exists || d.lacks_other : !d.any_exists;
    return d.known && d.first != 0 && is_missing ? error : 0;
}

/* A node that cannot see its own error contradicts no other node, and seconds its origin's error;
 * see rule 70 (members whose servers differ). */
enum ls_ddl_next ls_ddl_run_end(struct ls_provider *p, struct ls_ddl_run *r,
                                const struct ls_ddl_ending *e)
{
    const bool may_have_failed = r->is_blind && !has_taken_effect(p, r);
    struct ls_ddl_event end = {.type = LS_DDL_END, .ending = *e};

    end.ending.unsure |= may_have_failed;
    (void)ls_note_each(r->note.ptr, r->note.len, note_table, NULL);
    ls_table_cache_end_statement();
    ls_sorted_end_statement();
    ls_event_mutex_end_statement();
    if (!r->marked && r->before.first_exists && read_definitions(p, r).first != r->before.first) {
        r->marked = true; /* the table was dropped meanwhile, without replication */
        ls_ddl_mark_begin(p, r->seqno, LS_FINGERPRINT_NONE);
    }
    if (r->uses_table) {
        ls_replacements_meet(p, r->seqno, r->note.ptr, r->note.len,
                             e->error != 0 ? ls_refusal_misses_table(e->error) : e->passed);
    }
    enum ls_ddl_next next = ls_ddl_drive(p, r->seqno, end, NULL);
    if ((next == LS_NEXT_VOTE || next == LS_NEXT_REPORT) &&
        ls_ddl_failure_is_harmless(r, e->error)) {
        return pass_over_failure(p, r, e->error);
    }
    if (next == LS_NEXT_SUCCEEDED) {
        ls_streams_statement_succeeded(&p->streams, r->seqno);
    } else if (may_have_failed && r->foreseen_error != 0 && leave_to_comparison(p, r)) {
        ls_outcome_failed(p, r->seqno, &r->origin, r->foreseen_error, LS_DDL_REPORT_ABSENT);
    } else if (may_have_failed) {
        ls_outcome_failed(p, r->seqno, &r->origin, LS_ER_UNKNOWN_ERROR, LS_DDL_REPORT_NONE);
    } else if (next == LS_NEXT_UNKNOWN || e->error == 0) {
        ls_outcome_unknown(p, r->seqno);
    } else {
        r->report = next != LS_NEXT_REPORT      ? LS_DDL_REPORT_NONE
                    : leave_to_comparison(p, r) ? LS_DDL_REPORT_ABSENT
                                                : LS_DDL_REPORT_FAILED;
        ls_outcome_failed(p, r->seqno, &r->origin, e->error, r->report);
    }
    return next;
}
