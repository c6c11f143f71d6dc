/* The threads' side of outcomes: the table under the provider's lock, and what the log shows. */
#include "plugin/provider/ddl/report.h"

#include "gcomm/core/expected.h"
#include "plugin/binlog/events.h"
#include "plugin/provider/apply/context.h"
#include "plugin/provider/apply/progress.h"
#include "plugin/provider/ddl/compare.h"
#include "plugin/provider/ddl/dropped_tables.h"
#include "plugin/provider/ddl/mark.h"
#include "plugin/provider/ddl/rules/mismatches.h"
#include "plugin/provider/node/fatal.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/replica.h"
#include "plugin/server/constants.h"
#include "plugin/sql/statement.h"
#include "sst/state/recovery_marks.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"

#include <jansson.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define DISMISS_US 5000000

/* ---- the files ---- */

/* Keeps the mismatches across a restart: the list in lockstep-mismatches.dat, as JSON, and this
 * node's doubt in a mark of its own, which counts even if it cannot be read. The list is {"uuid",
 * "dismissed", "mismatches": [{"seqno", "error", "node"}]}. */

#define MAX_FILE_BYTES 65536

static const char *path_of(const char *dir, char path[PATH_MAX])
{
    snprintf(path, PATH_MAX, "%s/lockstep-mismatches.dat", dir);
    return path;
}

static bool parse(const char *text, struct ls_uuid *group, struct ls_mismatches *out)
{
    json_t *root = json_loads(text, 0, NULL), *list = NULL;
    json_int_t dismissed = 0, seqno = 0, error = 0;
    const char *uuid = "", *node = "";
    bool ok = json_unpack(root, "{s:s, s:I, s:o}", "uuid", &uuid, "dismissed", &dismissed,
                          "mismatches", &list) == 0 &&
              dismissed >= 0 && ls_uuid_parse(uuid, group);

    out->dismissed_upto = dismissed;
    for (size_t i = 0; ok && i < json_array_size(list); i++) {
        ok = json_unpack(json_array_get(list, i), "{s:I, s:I, s:s}", "seqno", &seqno, "error",
                         &error, "node", &node) == 0;
        struct ls_mismatch m = {.seqno = seqno, .error = (uint32_t)error};
        ls_text_copy(m.node, sizeof(m.node), node);
        ls_mismatches_add(out, &m);
    }
    json_decref(root);
    return ok;
}

static void read_list(const char *dir, struct ls_uuid *group, struct ls_mismatches *out)
{
    char path[PATH_MAX], *text = NULL;
    struct ls_error err = {};
    size_t size;
    enum ls_rc rc = ls_file_read_small(path_of(dir, path), MAX_FILE_BYTES, &text, &size, &err);

    if (rc == LS_OK && !parse(ls_text_trim(text), group, out)) {
        rc = ls_error_set(&err, LS_E_CORRUPT, "%s is corrupt", path);
        memset(out, 0, sizeof(*out));
    }
    if (rc != LS_OK && rc != LS_E_NOTFOUND) {
        ls_warn("Cannot read the DDL mismatches: %s. This node learns them from the other members",
                err.text);
    }
    free(text);
}

/* Returns the cluster state UUID that they belong to. position: the database's. A list that cannot
 * be read is logged and left empty, because the other members repeat theirs. */
static struct ls_uuid mismatch_files_read(const char *dir, const struct ls_gtid *position,
                                          struct ls_mismatches *out)
{
    struct ls_uuid group = position->uuid;
    struct ls_error err = {};
    struct ls_gtid doubt;

    memset(out, 0, sizeof(*out));
    read_list(dir, &group, out);
    enum ls_rc rc = ls_recovery_mark_read(dir, LS_MARK_DIFFERS, &doubt, &err);
    if (rc == LS_E_NOTFOUND) {
        return group;
    }
    if (rc != LS_OK) {
        doubt = (struct ls_gtid){group, position->seqno};
        ls_warn(
            "Cannot read why this node may differ: %s. Compare the nodes, and set ddl.dismiss=%lld",
            err.text, (long long)doubt.seqno);
    }
    out->doubt_upto = doubt.seqno > out->dismissed_upto ? doubt.seqno : 0;
    return doubt.uuid;
}

static enum ls_rc write_list(const char *path, const struct ls_uuid *group,
                             const struct ls_mismatches *all, struct ls_error *err)
{
    if (all->count == 0 && all->dismissed_upto == 0) {
        return ls_file_exists(path) ? ls_file_unlink(path, err) : LS_OK;
    }
    json_t *list = json_array();
    bool whole = true;
    for (size_t i = 0; i < all->count; i++) {
        const struct ls_mismatch *m = &all->at[i];
        whole &= json_array_append_new(list, json_pack("{s:I, s:I, s:s}", "seqno",
                                                       (json_int_t)m->seqno, "error",
                                                       (json_int_t)m->error, "node", m->node)) == 0;
    }
    json_t *root = json_pack("{s:s, s:I, s:o}", "uuid", LS_UUID_STR(group), "dismissed",
                             (json_int_t)all->dismissed_upto, "mismatches", list);
    char *text = json_dumps(root, JSON_COMPACT);
    enum ls_rc rc = text != NULL ? ls_file_replace(path, text, strlen(text), err)
                                 : ls_error_set(err, LS_E_NOMEM, "no memory");

    free(text);
    json_decref(root);
    return rc == LS_OK && !whole ? ls_error_set(err, LS_E_INVAL, "a wsrep_node_name is not UTF-8")
                                 : rc;
}

/* Fails only if a doubt cannot be recorded. Other failures are logged. */
static enum ls_rc mismatch_files_write(const char *dir, const struct ls_uuid *group,
                                       const struct ls_mismatches *all, struct ls_error *err)
{
    const struct ls_gtid doubt = {*group, all->doubt_upto};
    enum ls_rc rc =
        doubt.seqno > 0 ? ls_recovery_mark_set(dir, LS_MARK_DIFFERS, &doubt, err) : LS_OK;
    char path[PATH_MAX];

    if (rc == LS_OK &&
        (write_list(path_of(dir, path), group, all, err) != LS_OK ||
         (doubt.seqno == 0 && ls_recovery_mark_clear(dir, LS_MARK_DIFFERS, err) != LS_OK))) {
        ls_warn("Cannot save the DDL mismatches: %s. After a restart this node learns them from "
                "the other members",
                err->text);
    }
    return rc;
}

/* ---- the outcomes ---- */

void ls_outcome_load(struct ls_provider *p)
{
    const struct ls_gtid position = {p->data.history, ls_monitor_position(&p->apply_order)};
    struct ls_mismatches saved;
    struct ls_uuid group =
        mismatch_files_read(ls_saved_state_dir(p->data.saved), &position, &saved);

    ls_mutex_lock(&p->lock);
    ls_outcomes_clear(&p->apply->outcomes);
    p->apply->outcomes.mismatches = saved;
    p->apply->mismatch_group = group;
    ls_mutex_unlock(&p->lock);
}

const struct ls_mismatches *ls_outcome_mismatches(const struct ls_provider *p)
{
    return &p->apply->outcomes.mismatches;
}

static enum ls_rc write_mismatches(struct ls_provider *p, struct ls_error *err)
{
    ls_mutex_lock(&p->apply->mismatch_files);
    ls_mutex_lock(&p->lock);
    const struct ls_mismatches all = p->apply->outcomes.mismatches;
    const struct ls_uuid group = p->apply->mismatch_group;
    ls_mutex_unlock(&p->lock);
    enum ls_rc rc = mismatch_files_write(ls_saved_state_dir(p->data.saved), &group, &all, err);
    ls_mutex_unlock(&p->apply->mismatch_files);
    return rc;
}

/* A full disk fails both the statement and the mark, but grastate.dat can be written in place. An
 * SST's script may delete the files meanwhile; they are written again at its end. */
static void save_mismatches(struct ls_provider *p)
{
    struct ls_error err = {};

    if (write_mismatches(p, &err) != LS_OK && atomic_load(&p->state.phase) != LS_PHASE_JOINER) {
        (void)ls_error_wrap(&err, err.code,
                            "this node may differ after DDL, and cannot record that");
        ls_fatal_diverge(p, err.text);
    }
}

void ls_outcome_connected(struct ls_provider *p)
{
    struct ls_outcomes *all = &p->apply->outcomes;
    struct ls_mismatches *m = &all->mismatches;

    ls_mutex_lock(&p->lock);
    const struct ls_member *me = ls_config_find(&p->cluster.config, &p->cluster.self);
    const struct ls_mismatches was = *m;
    ls_text_copy(all->self, sizeof(all->self), me != NULL ? me->name : p->server.node_name);
    ls_mismatches_truncate(m, ls_uuid_equal(&p->apply->mismatch_group, &p->cluster.group)
                                  ? p->cluster.joined_seqno
                                  : 0);
    p->apply->mismatch_group = p->cluster.group;
    bool changed = m->count != was.count || m->dismissed_upto != was.dismissed_upto ||
                   m->doubt_upto != was.doubt_upto;
    ls_outcomes_repeat(all);
    ls_mutex_unlock(&p->lock);
    if (changed) {
        save_mismatches(p);
    }
}

void ls_outcome_view(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    bool any = p->apply->outcomes.mismatches.count > 0;
    ls_outcomes_repeat(&p->apply->outcomes);
    ls_mutex_unlock(&p->lock);
    if (any) {
        ls_outcome_send_due(p); /* a joiner is about to choose its donor */
    }
}

void ls_outcome_copied(struct ls_provider *p, const struct ls_uuid *donor)
{
    struct ls_error err = {};

    ls_mutex_lock(&p->lock);
    const struct ls_member *member = ls_config_find(&p->cluster.config, donor);
    const struct ls_missing *missing = ls_expected_find(&p->cluster.config, donor);
    if (member != NULL || missing != NULL) {
        ls_outcomes_copied(&p->apply->outcomes, member != NULL ? member->name : missing->name,
                           atomic_load(&p->delivered_seqno), &p->cluster.config);
    }
    ls_mutex_unlock(&p->lock);
    while (ls_unrecorded_waits(write_mismatches(p, &err), "that this node may differ after DDL",
                               &err)) {
    }
}

void ls_outcome_acknowledged(struct ls_provider *p, int64_t seqno)
{
    ls_mutex_lock(&p->lock);
    ls_outcomes_acknowledge(&p->apply->outcomes, seqno);
    ls_mutex_unlock(&p->lock);
}

void ls_outcome_start(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    ls_outcomes_inherit(&p->apply->outcomes, ls_monitor_position(&p->apply_order));
    ls_mutex_unlock(&p->lock);
}

/* `lock` is held. */
static struct ls_outcome own_outcome(const struct ls_provider *p, enum ls_outcome_kind kind,
                                     int64_t seqno, unsigned error)
{
    const struct ls_member *me = ls_config_find(&p->cluster.config, &p->cluster.self);
    struct ls_outcome o = {.kind = kind, .seqno = seqno, .error = error};

    ls_text_copy(o.node, sizeof(o.node), me != NULL ? me->name : p->server.node_name);
    return o;
}

void ls_outcome_failed(struct ls_provider *p, int64_t seqno, const struct ls_uuid *origin,
                       unsigned error, enum ls_ddl_report report)
{
    ls_mutex_lock(&p->lock);
    struct ls_outcome o = own_outcome(
        p, report == LS_DDL_REPORT_ABSENT ? LS_OUTCOME_ABSENT : LS_OUTCOME_FAILED, seqno, error);
    /* DROP TABLE misses a table that a local replacement has dropped first (rule 42). It drops the
     * rest all the same, so no node has any of them. */
    const bool hidden = report != LS_DDL_REPORT_NONE &&
                        (error != LS_ER_BAD_TABLE_ERROR || p->data.replacements == NULL);
    ls_outcomes_note(&p->apply->outcomes, (struct ls_own_failure){seqno, error, *origin});
    if (hidden && !ls_node_is_old_format(p, seqno)) {
        ls_outcomes_queue(&p->apply->outcomes, &o);
        atomic_store(&p->apply->unlogged_error, ls_outcomes_first_unlogged(&p->apply->outcomes));
    }
    ls_mutex_unlock(&p->lock);
    if (hidden) {
        ls_outcome_send_due(p); /* a restore needs it, and an outage would lose it */
    }
}

/* `lock` is held. */
static bool is_only_database(const struct ls_provider *p)
{
    for (uint32_t i = 0; i < p->cluster.config.count; i++) {
        const struct ls_member *m = &p->cluster.config.members[i];
        if (!m->no_data && !m->replica && !ls_uuid_equal(&m->id, &p->cluster.self)) {
            return false;
        }
    }
    return true;
}

void ls_outcome_failed_late(struct ls_provider *p, int64_t seqno, const void *events, size_t size)
{
    struct ls_query_session session;
    struct ls_query q;

    if (!ls_summary_statement(events, size, &q, &session)) {
        return;
    }
    bool counts = !ls_statement_tolerates_errors(q.text, q.len);
    free(q.inflated);
    ls_mutex_lock(&p->lock);
    if (counts && !is_only_database(p) && seqno < p->cluster.joined_seqno &&
        !ls_node_is_old_format(p, seqno)) {
        ls_outcomes_note_late(&p->apply->outcomes, seqno);
    }
    ls_mutex_unlock(&p->lock);
}

void ls_outcome_unknown(struct ls_provider *p, int64_t seqno)
{
    ls_outcome_failed(p, seqno, &ls_uuid_zero, LS_ER_UNKNOWN_ERROR, LS_DDL_REPORT_NONE);
}

static void log_mismatch(struct ls_provider *p, const struct ls_outcome *o)
{
    ls_info(
        "DDL at seqno %lld failed on node %s with error %u, but not on every node, so the nodes "
        "may differ. Compare them with lockstepctl verify",
        (long long)o->seqno, o->node, o->error);
    ls_timeline_add(&p->timeline, "ddl", LS_TIMELINE_WARNING,
                    "DDL with seqno %lld failed on %s only (error %u)", (long long)o->seqno,
                    o->node, o->error);
}

/* An applier checks the database when it has come this far. Until then a crash must not make the
 * entry look checked. */
static void queue_recovery(struct ls_provider *p, const struct ls_entry *e)
{
    ls_mutex_lock(&p->lock);
    bool known = e->index <= p->apply->votes.known_upto;
    if (!known && !ls_uuid_equal(&p->apply->votes.by, &e->sub.origin)) {
        p->apply->votes.recovery_index = e->index;
    }
    ls_mutex_unlock(&p->lock);
    if (!known) {
        ls_ddl_mark_doubt(p);
    }
    ls_queue_put(&p->queue, &(struct ls_item){.type = LS_ITEM_RECOVERED,
                                              .marked = !known,
                                              .seqno = e->seqno,
                                              .index = e->index,
                                              .origin = e->sub.origin});
}

void ls_outcome_deliver(struct ls_provider *p, const struct ls_entry *e, const struct ls_outcome *o)
{
    ls_mutex_lock(&p->lock);
    bool news = ls_outcomes_take(&p->apply->outcomes, o, e->seqno, &p->cluster.config);
    ls_compare_dismiss(p, p->apply->outcomes.mismatches.dismissed_upto);
    ls_cond_broadcast(&p->changed);
    ls_mutex_unlock(&p->lock);
    if (o->kind == LS_OUTCOME_DISMISSED || (news && o->kind == LS_OUTCOME_MISMATCH)) {
        save_mismatches(p);
    }
    if (news && o->kind == LS_OUTCOME_MISMATCH) {
        log_mismatch(p, o);
    } else if (news) {
        queue_recovery(p, e);
    }
}

void ls_outcome_send_due(struct ls_provider *p)
{
    struct ls_engine *e = ls_node_use_engine(p);
    int64_t applied = ls_monitor_position(&p->apply_order), now_us = ls_clock_us();
    uint8_t bytes[LS_OUTCOME_SIZE_MAX];
    struct ls_outcome o;

    if (e == NULL) {
        return;
    }
    ls_mutex_lock(&p->lock);
    p->apply->outcomes.is_replica = ls_replica_is(p);
    ls_outcomes_check_late(&p->apply->outcomes, applied, atomic_load(&p->counters.cert_cut));
    while (atomic_load(&p->state.phase) >= LS_PHASE_PRIMARY &&
           !atomic_load(&p->state.inconsistent) &&
           ls_outcomes_next_due(&p->apply->outcomes, applied, now_us, &o)) {
        ls_mutex_unlock(&p->lock);
        (void)ls_engine_submit_control(e, LS_ENTRY_RECORD, bytes, ls_outcome_encode(&o, bytes));
        ls_mutex_lock(&p->lock);
    }
    int64_t unlogged = ls_outcomes_first_unlogged(&p->apply->outcomes);
    bool logged = atomic_exchange(&p->apply->unlogged_error, unlogged) != unlogged;
    ls_mutex_unlock(&p->lock);
    if (logged) {
        ls_progress_report(p, e);
    }
    ls_node_drop_engine(p);
}

static void say(struct ls_provider *p, enum ls_outcome_kind kind, int64_t seqno)
{
    ls_mutex_lock(&p->lock);
    ls_outcomes_queue(&p->apply->outcomes, &(struct ls_outcome){.kind = kind, .seqno = seqno});
    ls_mutex_unlock(&p->lock);
    ls_outcome_send_due(p);
}

enum ls_rc ls_outcome_dismiss(struct ls_provider *p, const char *value, struct ls_error *err)
{
    int64_t deadline_us = ls_clock_us() + DISMISS_US, seqno = 0;

    (void)ls_option_parse_int(value, &seqno); /* the option's range was checked */
    if (seqno > atomic_load(&p->delivered_seqno)) {
        return ls_error_set(err, LS_E_INVAL, "ddl.dismiss: the cluster has no seqno %lld yet",
                            (long long)seqno);
    }
    say(p, LS_OUTCOME_DISMISSED, seqno);
    ls_mutex_lock(&p->lock);
    while (p->apply->outcomes.mismatches.dismissed_upto < seqno &&
           ls_cond_wait_until(&p->changed, &p->lock, deadline_us)) {
    }
    bool done = p->apply->outcomes.mismatches.dismissed_upto >= seqno;
    ls_mutex_unlock(&p->lock);
    return done ? LS_OK
                : ls_error_set(err, LS_E_TIMEOUT,
                               "ddl.dismiss: the cluster has not confirmed it in time. Check that "
                               "this node is in the primary component");
}

/* A table that only this node has dropped is like interrupted DDL (rule 42). With no other database
 * to copy, this one becomes the recovery source. */
static void settle_replacements(struct ls_provider *p)
{
    if (!ls_replacements_take_abandoned(p)) {
        return;
    }
    ls_mutex_lock(&p->lock);
    bool alone = is_only_database(p);
    p->apply->votes.by = alone ? p->cluster.self : p->apply->votes.by;
    ls_mutex_unlock(&p->lock);
    if (atomic_load(&p->data.ddl_interrupted)) { /* that state has one mark */
        ls_ddl_mark_end(p);
    } else {
        p->data.ddl_seqno = 0;
        atomic_store(&p->data.ddl_interrupted, true);
    }
    if (!alone) {
        ls_fatal_unconfirmed(p, "CREATE OR REPLACE TABLE ... SELECT has failed while this node was "
                                "cut off, and has dropped its table on this node only");
    }
}

void ls_outcome_admitted(struct ls_provider *p, int64_t view_seqno)
{
    settle_replacements(p);
    bool source = atomic_load(&p->data.ddl_interrupted) && !atomic_load(&p->state.inconsistent);

    if (source) {
        say(p, LS_OUTCOME_RECOVERED, view_seqno);
    }
    ls_mutex_lock(&p->lock);
    while ((p->data.unconfirmed > 0 || (source && p->apply->outcomes.recovered_at < view_seqno)) &&
           atomic_load(&p->state.phase) >= LS_PHASE_PRIMARY &&
           !atomic_load(&p->state.inconsistent)) {
        ls_cond_wait(&p->changed, &p->lock);
    }
    ls_mutex_unlock(&p->lock);
}

void ls_outcome_recovered(struct ls_provider *p, const struct ls_item *item, int64_t inherited_upto)
{
    ls_mutex_lock(&p->lock);
    struct ls_recovery_witness w = {
        .is_source = ls_uuid_equal(&p->apply->votes.by, &item->origin),
        .ahead = inherited_upto > item->seqno,
        .checked_before = item->index <= p->apply->votes.known_upto,
    };
    bool announces = w.is_source && item->index > p->cluster.known_upto;
    ls_mutex_unlock(&p->lock);
    if (!ls_outcomes_survives_recovery(&w)) {
        ls_fatal_diverge(p, "the cluster has recovered from interrupted DDL without this node, "
                            "which cannot prove that the statement had the same outcome here");
    } else if (announces) {
        ls_ddl_mark_settle(p);
    }
    ls_mutex_lock(&p->lock);
    if (p->apply->votes.recovery_index <= item->index) {
        p->apply->votes.recovery_index = 0;
    }
    ls_mutex_unlock(&p->lock);
    if (item->marked) {
        ls_ddl_mark_end(p);
    }
}
