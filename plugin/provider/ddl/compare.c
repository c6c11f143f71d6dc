/* Twice a second while there is anything to compare: reads, sends, judges and saves. */
#include "plugin/provider/ddl/compare.h"

#include "plugin/provider/apply/context.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/durability/recover.h"
#include "plugin/provider/mariadb/server/schema/digest.h"
#include "plugin/provider/node/node.h"
#include "plugin/records/note.h"
#include "sst/state/recovery_marks.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"

#include <jansson.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

#define ROUND_US 500000 /* a report costs each node a sync of its log */
#define LOGGED_MAX 10   /* verdicts of one round */

struct ls_compare {
    ls_mutex lock; /* guards all but the last two */
    ls_cond changed;
    struct ls_comparisons all;
    struct ls_uuid group; /* the cluster state UUID that they belong to */
    bool running, halted;
    bool in_server;
    bool outnumbered; /* lockstep-outnumbered.dat is set */
    uint64_t saved;   /* all.changes, as of the file */
    ls_thread thread;
    struct ls_config config; /* the thread's copy */
};

/* ---- the file lockstep-differences.dat ---- */

/* Keeps the differences in definitions across a restart of all nodes, in lockstep-differences.dat.
 * It only says what to show and to read again, so no decision about data rests on it. The file is
 * {"uuid", "differences": [{"seqno", "id", "node", "kind", "scope", "name", "digest"}]}. */

#define MAX_FILE_BYTES ((size_t)256 << 20)
#define ROW "{s:I, s:s, s:s, s:i, s:s, s:s, s:I}"

static const char *path_of(const char *dir, char path[PATH_MAX])
{
    snprintf(path, PATH_MAX, "%s/lockstep-differences.dat", dir);
    return path;
}

static bool parse_row(json_t *row, struct ls_comparisons *all)
{
    const char *id = "", *node = "", *scope = "", *name = "";
    struct ls_node_reading n = {};
    json_int_t seqno = 0, digest = 0;
    struct ls_object o;
    int kind = 0;

    if (json_unpack(row, ROW, "seqno", &seqno, "id", &id, "node", &node, "kind", &kind, "scope",
                    &scope, "name", &name, "digest", &digest) != 0 ||
        seqno <= 0 || kind < 0 || kind >= LS_OBJECT_KINDS || !ls_uuid_parse(id, &n.id) ||
        !ls_object_init(&o, (enum ls_object_kind)kind, scope, name)) {
        return false;
    }
    ls_text_copy(n.node, sizeof(n.node), node);
    n.reading = (struct ls_reading){.seqno = seqno, .digest = (uint64_t)digest};
    ls_comparisons_restore(all, &o, &n);
    return true;
}

static bool parse(const char *text, struct ls_uuid *group, struct ls_comparisons *all)
{
    json_t *root = json_loads(text, 0, NULL), *list = NULL;
    const char *uuid = "";
    bool ok = json_unpack(root, "{s:s, s:o}", "uuid", &uuid, "differences", &list) == 0 &&
              ls_uuid_parse(uuid, group);

    for (size_t i = 0; ok && i < json_array_size(list); i++) {
        ok = parse_row(json_array_get(list, i), all);
    }
    json_decref(root);
    return ok;
}

/* Adds them to `all`, and returns the cluster state UUID that they belong to. A file that cannot be
 * read is logged, because the other members repeat theirs. */
static struct ls_uuid difference_file_read(const char *dir, struct ls_comparisons *all)
{
    char path[PATH_MAX], *text = NULL;
    struct ls_uuid group = ls_uuid_zero;
    struct ls_error err = {};
    size_t size;
    enum ls_rc rc = ls_file_read_small(path_of(dir, path), MAX_FILE_BYTES, &text, &size, &err);

    if (rc == LS_OK && !parse(ls_text_trim(text), &group, all)) {
        rc = ls_error_set(&err, LS_E_CORRUPT, "%s is corrupt", path);
    }
    if (rc != LS_OK && rc != LS_E_NOTFOUND) {
        ls_warn("Cannot read which definitions differ: %s. This node learns them from the other "
                "members. If all nodes have restarted, run lockstepctl verify",
                err.text);
    }
    free(text);
    return group;
}

static void add_row(void *list, const struct ls_comparison *c, const struct ls_node_reading *n)
{
    json_t *name = json_string(n->node); /* a wsrep_node_name may not be UTF-8 */

    json_array_append_new(list,
                          json_pack(ROW, "seqno", (json_int_t)c->seqno, "id", LS_UUID_STR(&n->id),
                                    "node", name != NULL ? n->node : "?", "kind",
                                    (int)c->object.kind, "scope", c->object.scope, "name",
                                    c->object.name, "digest", (json_int_t)n->reading.digest));
    json_decref(name);
}

/* The file's content, for free(). NULL: there are no differences. */
static char *difference_file_text(const struct ls_comparisons *all, const struct ls_uuid *group)
{
    json_t *list = json_array();

    ls_comparisons_each_difference(all, add_row, list);
    bool any = json_array_size(list) > 0;
    json_t *root = json_pack("{s:s, s:o}", "uuid", LS_UUID_STR(group), "differences", list);
    char *text = any ? json_dumps(root, JSON_COMPACT) : NULL;
    json_decref(root);
    return text;
}

/* Removes the file if text is NULL. A failure is logged. */
static void difference_file_write(const char *dir, const char *text)
{
    struct ls_error err = {};
    char path[PATH_MAX];
    enum ls_rc rc = LS_OK;

    if (text != NULL) {
        rc = ls_file_replace(path_of(dir, path), text, strlen(text), &err);
    } else if (ls_file_exists(path_of(dir, path))) {
        rc = ls_file_unlink(path, &err);
    }
    if (rc != LS_OK) {
        ls_warn("Cannot save which definitions differ: %s. After a restart this node learns them "
                "from the other members",
                err.text);
    }
}

static const char *state_dir(const struct ls_provider *p)
{
    return ls_saved_state_dir(p->data.saved);
}

/* ---- reading ---- */

static bool may_read(struct ls_provider *p)
{
    return !p->apply->compare->halted && atomic_load(&p->state.phase) >= LS_PHASE_JOINED &&
           atomic_load(&p->state.storage_up) && !atomic_load(&p->state.inconsistent) &&
           !ls_recover_server_is_starting() && !ls_server_is_shutting_down();
}

struct reader {
    struct ls_own_session session;
    bool opened, usable;
};

static bool read_one(struct ls_provider *p, struct reader *reader, const struct ls_object *o,
                     struct ls_reading *out)
{
    out->to = ls_monitor_position(&p->apply_order);
    if (!reader->opened) {
        reader->opened = true;
        reader->usable = ls_own_session_open(&reader->session);
    }
    bool read = reader->usable && ls_digest_read(&reader->session, o, &out->digest);
    out->from = atomic_load(&p->delivered_seqno);
    return read;
}

static void read_due(struct ls_provider *p, const struct ls_compare_now *now)
{
    struct ls_compare *s = p->apply->compare;
    struct ls_comparison *c = NULL;
    struct reader reader = {};
    struct ls_reading r = {};

    ls_mutex_lock(&s->lock);
    s->in_server = true;
    while (may_read(p) && (c = ls_comparisons_next_to_read(&s->all, c, now)) != NULL) {
        ls_mutex_unlock(&s->lock);
        bool read = read_one(p, &reader, &c->object, &r);
        ls_mutex_lock(&s->lock);
        if (read) {
            ls_comparisons_read(c, r, now->us);
        }
    }
    ls_mutex_unlock(&s->lock);
    if (reader.opened) {
        ls_own_session_close(&reader.session);
    }
    ls_mutex_lock(&s->lock);
    s->in_server = false;
    ls_cond_broadcast(&s->changed);
    ls_mutex_unlock(&s->lock);
}

/* ---- sending and judging ---- */

static void send_due(struct ls_provider *p)
{
    struct ls_compare *s = p->apply->compare;
    struct ls_engine *e = ls_node_use_engine(p);
    uint8_t bytes[LS_DIGEST_REPORT_SIZE_MAX];
    int64_t now_us = ls_clock_us();
    char node[LS_NAME_SIZE];
    bool more = true;

    if (e == NULL) {
        return;
    }
    ls_mutex_lock(&p->lock);
    memcpy(node, p->apply->outcomes.self, sizeof(node));
    ls_mutex_unlock(&p->lock);
    while (more && atomic_load(&p->state.phase) >= LS_PHASE_JOINED &&
           !atomic_load(&p->state.inconsistent)) {
        struct ls_writer w = ls_writer_init(bytes, sizeof(bytes));
        ls_mutex_lock(&s->lock);
        ls_digest_report_begin(&w, s->all.dismissed_upto, node);
        more = ls_comparisons_write(&s->all, &w, now_us);
        ls_mutex_unlock(&s->lock);
        if (more) { /* one that is lost is repeated */
            (void)ls_engine_submit_control(e, LS_ENTRY_RECORD, bytes, (size_t)(w.pos - bytes));
        }
    }
    ls_node_drop_engine(p);
}

struct verdicts {
    struct ls_provider *p;
    size_t count;
};

static void log_verdict(void *ctx, const struct ls_comparison *c, const struct ls_node_reading *n)
{
    struct verdicts *v = ctx;
    char object[LS_OBJECT_TEXT_SIZE];

    if (v->count++ >= LOGGED_MAX) {
        return;
    }
    ls_object_text(&c->object, object);
    if (n->differs) {
        ls_info("The definition of %s differs on node %s after seqno %lld. See how with "
                "lockstepctl verify, and repair or rebuild the node that is wrong",
                object, n->node, (long long)c->seqno);
        ls_timeline_add(&v->p->timeline, "ddl", LS_TIMELINE_WARNING,
                        "The definition of %s differs on %s", object, n->node);
    } else {
        ls_info("The definition of %s no longer differs on node %s", object, n->node);
        ls_timeline_add(&v->p->timeline, "ddl", LS_TIMELINE_INFO,
                        "The definition of %s no longer differs on %s", object, n->node);
    }
}

static void judge(struct ls_provider *p, const struct ls_compare_now *now)
{
    struct ls_compare *s = p->apply->compare;
    struct verdicts v = {p, 0};

    ls_mutex_lock(&s->lock);
    ls_comparisons_judge(&s->all, now, log_verdict, &v);
    bool changed = s->saved != s->all.changes;
    char *text = changed ? difference_file_text(&s->all, &s->group) : NULL;
    s->saved = s->all.changes;
    ls_mutex_unlock(&s->lock);
    if (v.count > LOGGED_MAX) {
        ls_info("%zu more definitions have begun or ceased to differ", v.count - LOGGED_MAX);
    }
    if (changed) {
        difference_file_write(state_dir(p), text);
    }
    free(text);
}

/* The doubt lasts as long as the difference, because a restart forgets who was the majority. A
 * mismatch takes precedence: it knows which node has acknowledged the statement. */
static void keep_doubt(struct ls_provider *p, const struct ls_compare_now *now)
{
    struct ls_compare *s = p->apply->compare;
    struct ls_error err = {};

    ls_mutex_lock(&p->lock);
    ls_mutex_lock(&s->lock);
    const struct ls_gtid at = {s->group, now->applied};
    const bool was = s->outnumbered;
    const bool is = p->apply->outcomes.mismatches.count == 0 &&
                    (was ? ls_comparisons_suspects(&s->all, &now->self)
                         : ls_comparisons_outnumber(&s->all, &now->self));
    s->outnumbered = is;
    ls_mutex_unlock(&s->lock);
    ls_mutex_unlock(&p->lock);
    if (is != was &&
        (is ? ls_recovery_mark_set(state_dir(p), LS_MARK_OUTNUMBERED, &at, &err)
            : ls_recovery_mark_clear(state_dir(p), LS_MARK_OUTNUMBERED, &err)) != LS_OK) {
        ls_warn("Cannot record whether this node's definitions differ: %s. After a crash of all "
                "nodes during DDL, the wrong one could become the recovery source. Check the disk",
                err.text);
    }
}

static void run_round(struct ls_provider *p)
{
    struct ls_compare *s = p->apply->compare;
    struct ls_compare_now now = {
        .us = ls_clock_us(), .applied = ls_monitor_position(&p->apply_order), .config = &s->config};

    if (atomic_load(&p->state.phase) < LS_PHASE_JOINED) {
        return;
    }
    ls_mutex_lock(&p->lock);
    s->config = p->cluster.config;
    now.self = p->cluster.self;
    ls_mutex_unlock(&p->lock);
    judge(p, &now);
    keep_doubt(p, &now);
    if (ls_own_session_known()) {
        read_due(p, &now);
    }
    send_due(p);
}

static void *run(void *arg)
{
    struct ls_provider *p = arg;
    struct ls_compare *s = p->apply->compare;

    ls_mutex_lock(&s->lock);
    while (s->running) {
        for (int64_t next_us = ls_clock_us() + ROUND_US;
             s->running && ls_cond_wait_until(&s->changed, &s->lock, next_us);) {
        }
        if (s->running && (s->all.first != NULL || s->saved != s->all.changes || s->outnumbered)) {
            ls_mutex_unlock(&s->lock);
            run_round(p);
            ls_mutex_lock(&s->lock);
        }
    }
    ls_mutex_unlock(&s->lock);
    return NULL;
}

/* ---- start and end ---- */

void ls_compare_start(struct ls_provider *p)
{
    struct ls_compare *s = p->apply->compare = ls_alloc(sizeof(*s));

    ls_mutex_init(&s->lock);
    ls_cond_init(&s->changed);
    s->group = difference_file_read(state_dir(p), &s->all);
    s->outnumbered = ls_recovery_mark_is_set(state_dir(p), LS_MARK_OUTNUMBERED);
    s->halted = true;
    ls_mutex_lock(&s->lock);
    bool started = s->running = ls_thread_start(&s->thread, "ls-compare", run, p);
    ls_mutex_unlock(&s->lock);
    if (!started) {
        ls_warn("Cannot start a thread, so this node does not compare definitions after DDL. Check "
                "the limits on memory and processes");
    }
}

void ls_compare_stop(struct ls_provider *p)
{
    struct ls_compare *s = p->apply->compare;

    ls_mutex_lock(&s->lock);
    bool started = s->running;
    s->running = false;
    s->halted = true;
    ls_cond_broadcast(&s->changed);
    ls_mutex_unlock(&s->lock);
    if (started) {
        ls_thread_join(s->thread);
    }
    ls_comparisons_clear(&s->all);
    ls_cond_destroy(&s->changed);
    ls_mutex_destroy(&s->lock);
    free(s);
}

void ls_compare_halt(struct ls_provider *p)
{
    struct ls_compare *s = p->apply->compare;

    ls_mutex_lock(&s->lock);
    s->halted = true;
    while (s->in_server) {
        ls_cond_wait(&s->changed, &s->lock);
    }
    ls_mutex_unlock(&s->lock);
}

void ls_compare_connected(struct ls_provider *p)
{
    struct ls_compare *s = p->apply->compare;

    ls_mutex_lock(&p->lock);
    ls_mutex_lock(&s->lock);
    bool same = ls_uuid_equal(&s->group, &p->cluster.group);
    ls_comparisons_restart(&s->all, same ? p->cluster.joined_seqno : 0);
    ls_comparisons_dismiss(&s->all, p->apply->outcomes.mismatches.dismissed_upto);
    s->group = p->cluster.group;
    s->halted = false;
    ls_mutex_unlock(&s->lock);
    ls_mutex_unlock(&p->lock);
}

void ls_compare_view(struct ls_provider *p)
{
    struct ls_compare *s = p->apply->compare;

    ls_mutex_lock(&s->lock);
    bool any = s->all.shown > 0;
    ls_comparisons_repeat(&s->all);
    ls_mutex_unlock(&s->lock);
    if (any) {
        send_due(p);
    }
}

/* ---- news ---- */

struct touch {
    struct ls_compare *state;
    int64_t seqno;
};

static void touch(void *ctx, const struct ls_object *o)
{
    const struct touch *t = ctx;

    ls_mutex_lock(&t->state->lock);
    ls_comparisons_touch(&t->state->all, o, t->seqno, ls_clock_us());
    ls_mutex_unlock(&t->state->lock);
}

static bool compares(const struct ls_provider *p, int64_t seqno)
{
    return ls_own_session_known() && !ls_node_is_old_format(p, seqno);
}

void ls_compare_statement(struct ls_provider *p, int64_t seqno, const void *events, size_t size,
                          const void *note, size_t note_size)
{
    if (compares(p, seqno)) {
        ls_objects_of_events(events, size, note, note_size, touch,
                             &(struct touch){p->apply->compare, seqno});
    }
}

static void touch_table(void *ctx, const char *schema, const char *table)
{
    struct ls_object o;

    if (schema[0] != '\0' && ls_object_init(&o, LS_OBJECT_TABLE, schema, table)) {
        touch(ctx, &o);
    }
}

bool ls_compare_noted(struct ls_provider *p, int64_t seqno, const void *note, size_t size)
{
    return compares(p, seqno) &&
           ls_note_each(note, size, touch_table, &(struct touch){p->apply->compare, seqno});
}

void ls_compare_deliver(struct ls_provider *p, const struct ls_entry *e,
                        const struct ls_digest_report *report)
{
    struct ls_compare *s = p->apply->compare;

    if (ls_node_is_old_format(p, e->seqno)) {
        return; /* formats 5 and 6 hash DEFAULT NULL, so equal definitions would differ */
    }
    ls_mutex_lock(&s->lock);
    ls_comparisons_take(&s->all, *report, &e->sub.origin, e->seqno, &p->cluster.self,
                        ls_clock_us());
    ls_mutex_unlock(&s->lock);
}

void ls_compare_dismiss(struct ls_provider *p, int64_t upto)
{
    struct ls_compare *s = p->apply->compare;

    ls_mutex_lock(&s->lock);
    ls_comparisons_dismiss(&s->all, upto);
    ls_mutex_unlock(&s->lock);
}

/* ---- results ---- */

void ls_compare_each_difference(const struct ls_provider *p, ls_comparison_fn *fn, void *ctx)
{
    struct ls_compare *s = p->apply->compare;

    ls_mutex_lock(&s->lock);
    ls_comparisons_each_difference(&s->all, fn, ctx);
    ls_mutex_unlock(&s->lock);
}

bool ls_compare_is_in_doubt(const struct ls_provider *p)
{
    struct ls_compare *s = p->apply->compare;

    ls_mutex_lock(&s->lock);
    bool outnumbered = s->outnumbered;
    ls_mutex_unlock(&s->lock);
    return outnumbered || atomic_load(&p->data.scrub_differs) ||
           p->apply->outcomes.mismatches.doubt_upto > 0;
}

bool ls_compare_names(const struct ls_provider *p, const struct ls_member *m)
{
    struct ls_compare *s = p->apply->compare;

    ls_mutex_lock(&s->lock);
    bool named = ls_comparisons_suspects(&s->all, &m->id);
    ls_mutex_unlock(&s->lock);
    return named;
}

int64_t ls_compare_upto(struct ls_provider *p)
{
    struct ls_compare *s = p->apply->compare;
    int64_t applied = ls_monitor_position(&p->apply_order);

    if (applied < 0 || !ls_own_session_known()) {
        return 0;
    }
    ls_mutex_lock(&s->lock);
    int64_t upto = ls_comparisons_upto(&s->all, applied);
    ls_mutex_unlock(&s->lock);
    return upto;
}
