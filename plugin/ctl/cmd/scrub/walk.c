/* Guides a comparison through one walk, and records its progress and its findings as it goes. */
#include "plugin/ctl/cmd/scrub/walk.h"

#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/moment.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/jobs.h"
#include "plugin/ctl/compare/definitions.h"
#include "plugin/ctl/compare/known_differences.h"
#include "plugin/ctl/compare/rows.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

constexpr int64_t CHECKPOINT_US = 5'000'000;
constexpr int FIRST_RECENT_S = 3600;
constexpr int CLOCKS_APART_S = 5;
#define SMALL_ROWS 10000
constexpr size_t GAP_SIZE = 100;
constexpr int64_t LAST_POST_US = 2'000'000;
constexpr int64_t LOOK_US = 1'000'000; /* between two looks for DDL */
constexpr int64_t REST_OWED_MAX_US = 120'000'000;

struct walk {
    struct ls_scrub *s;
    const char *name;
    bool is_pass, is_small;
    json_t *now;   /* its part of the state */
    json_t *began; /* a copy from when this process took it up */
    json_t *known; /* the differences at that time */
    json_t *tables;
    bool finished, failed;
    size_t noted; /* of the findings */
    bool is_triggered;
    int64_t began_us, checked_us, looked_us, rested_us;
    int64_t approach_us; /* the work before the first rows */
};

static void set_number(json_t *o, const char *key, int64_t number)
{
    json_object_set_new(o, key, json_integer(number));
}

static int64_t number_of(const json_t *o, const char *key)
{
    return ls_ctl_json_number(o, key, 0);
}

/* The order of the tables. A walk that has not reached them is before all. */
static int order(const json_t *a, const json_t *b)
{
    int by_db = strcmp(ls_ctl_json_get(a, "db"), ls_ctl_json_get(b, "db"));

    return by_db != 0 ? by_db : strcmp(ls_ctl_json_get(a, "name"), ls_ctl_json_get(b, "name"));
}

/* ---- the scope ---- */

static bool is_known(const struct walk *w, const json_t *table)
{
    const json_t *objects = json_object_get(w->known, "objects");

    LS_EACH_JSON (object, objects) {
        if (order(object, table) == 0) {
            return true;
        }
    }
    return false;
}

/* All but tables comes before the first rows. Only tables have a time of their last change. */
static bool wants(void *ctx, const json_t *object)
{
    const struct walk *w = ctx;
    const char *db = ls_ctl_json_get(object, "db");

    if (ls_verify_targets_have(&w->s->excluded, object)) {
        return false;
    }
    if (ls_ctl_json_is(object, "kind", "database")) {
        return strcmp(db, ls_ctl_json_get(w->began, "db")) >= 0;
    }
    if (w->is_small) {
        return ls_ctl_json_is(object, "kind", "table") && number_of(object, "rows") < SMALL_ROWS &&
               number_of(object, "created") >= number_of(w->now, "since");
    }
    if (!ls_ctl_json_is(object, "kind", "table")) {
        return json_object_get(w->began, "db") == NULL;
    }
    /* The time zones are too large to be read after each DDL statement. */
    const char *name = ls_ctl_json_get(object, "name");
    return order(object, w->began) >= 0 &&
           (w->is_pass || number_of(object, "created") >= number_of(w->now, "since") ||
            is_known(w, object) ||
            (ls_verify_is_system_table(db, name) && !ls_verify_has_configuration(db, name)));
}

/* Also what is excluded or was dropped, and so differs no more. */
static bool covers(void *ctx, const json_t *object)
{
    const struct walk *w = ctx;

    if (w->is_small) {
        return false;
    }
    if (!ls_ctl_json_is(object, "kind", "table")) {
        return json_object_get(w->began, "db") == NULL;
    }
    return order(object, w->began) >= 0 && (w->finished || order(object, w->now) < 0);
}

/* ---- progress ---- */

static void note_gap(struct walk *w, char *what)
{
    char gap[GAP_SIZE];

    ls_text_copy(gap, sizeof(gap), what);
    if (json_object_get(w->now, "gap") == NULL) {
        json_object_set_new(w->now, "gap", ls_ctl_json_text(gap));
    }
    free(what);
}

/* Without the reason, which may have key values. */
static char *object_text(const json_t *finding)
{
    const char *db = ls_ctl_json_get(finding, "database"), *name = ls_ctl_json_get(finding, "name");

    return db[0] == '\0' ? ls_ctl_format("all databases")
                         : ls_ctl_format("%s %s%s%s", ls_ctl_json_get(finding, "kind"), db,
                                         name[0] != '\0' ? "." : "", name);
}

static void note_findings(struct walk *w)
{
    const struct ls_verify *v = &w->s->v;

    for (; w->noted < json_array_size(v->differences); w->noted++) {
        if (ls_verify_is_proof(v, json_array_get(v->differences, w->noted))) {
            json_object_set_new(w->now, "differs", json_true());
        } else {
            note_gap(w, ls_ctl_format("definitions and accounts, as the MariaDB series differ"));
        }
    }
    if (json_array_size(v->not_compared) > 0) {
        note_gap(w, object_text(json_array_get(v->not_compared, 0)));
    }
    set_number(w->now, "tables", number_of(w->began, "tables") + v->tables);
    set_number(w->now, "rows", number_of(w->began, "rows") + v->rows);
}

static bool found_nothing(const struct walk *w)
{
    return json_object_get(w->now, "differs") == NULL && json_object_get(w->now, "gap") == NULL;
}

static void record_findings(struct walk *w)
{
    note_findings(w);
    ls_verify_known_update(
        &w->s->v, &(struct ls_verify_scope){number_of(w->now, "serial"), covers, w,
                                            w->is_pass && w->finished && found_nothing(w)});
}

/* The lock may have lapsed while the findings were recorded, and another scrub may have gone on. */
static void post(struct walk *w)
{
    struct ls_scrub *s = w->s;
    json_auto_t *state = json_deep_copy(s->state);

    if (!ls_ctl_lock_is_held(s->v.lock)) {
        return;
    }
    json_object_del(state, "small");
    if (!ls_ctl_job_fits(state)) { /* names that long cost only the resumption */
        json_object_del(json_object_get(state, "recent"), "db");
        json_object_del(json_object_get(state, "recent"), "name");
    }
    if (!ls_verify_job_post(&s->v, LS_SCRUB_JOB, state)) {
        ls_ctl_warn("Cannot post the state of the scrub: %s", s->v.error);
        w->failed = s->v.stopped = true;
    }
    ls_scrub_positions_save(&s->positions);
}

/* ---- pace ---- */

static bool is_triggered(struct walk *w)
{
    if (!w->is_triggered && ls_clock_us() - w->looked_us >= LOOK_US) {
        w->is_triggered = w->s->is_triggered(w->s);
        w->looked_us = ls_clock_us();
    }
    return w->is_triggered;
}

static int64_t worked_us(const struct walk *w)
{
    return ls_clock_us() - w->began_us - w->rested_us;
}

/* What is owed has a limit, so that constant DDL cannot raise the duty. */
static void rest(void *ctx, int64_t due_us)
{
    struct walk *w = ctx;
    struct ls_scrub *s = w->s;

    s->rest_owed_us += due_us;
    while (s->rest_owed_us > (w->is_small || is_triggered(w) ? REST_OWED_MAX_US : 0)) {
        int64_t step_us = MIN(s->rest_owed_us, LOOK_US);

        if (!ls_ctl_sleep(step_us)) {
            return;
        }
        s->rest_owed_us -= step_us;
        w->rested_us += step_us;
    }
}

/* Only after as much work on rows as it took to get there, so that constant DDL cannot starve it.
 */
static void make_way_if_due(struct walk *w)
{
    struct ls_scrub *s = w->s;

    if (!w->is_small && worked_us(w) > 2 * w->approach_us &&
        (is_triggered(w) || (s->deadline_us != 0 && ls_clock_us() > s->deadline_us))) {
        s->v.stopped = true;
    }
}

/* ---- the steps ---- */

/* A finding is recorded at once. */
static void checkpoint(struct walk *w)
{
    struct ls_scrub *s = w->s;
    int64_t now_us = ls_clock_us();

    if (now_us - w->checked_us < CHECKPOINT_US && w->noted == json_array_size(s->v.differences)) {
        return;
    }
    w->checked_us = now_us;
    if (ls_verify_goes_on(&s->v)) {
        record_findings(w);
        post(w);
    }
}

static void resume(void *ctx, const struct ls_ctl_layout *t, struct ls_ctl_bound *after)
{
    const struct walk *w = ctx;

    *after = ls_scrub_position_get(&w->s->positions, w->name, number_of(w->now, "id"), t);
}

static void chunk_done(void *ctx, const struct ls_ctl_layout *t, const struct ls_ctl_bound *key)
{
    struct walk *w = ctx;

    if (key != NULL) {
        ls_scrub_position_set(&w->s->positions, w->name, number_of(w->now, "id"), t, key);
    }
    checkpoint(w);
    if (key != NULL) {
        make_way_if_due(w);
    }
}

static void move_to(struct walk *w, size_t place)
{
    const json_t *table = json_array_get(w->tables, place);

    if (table != NULL) {
        json_object_set(w->now, "db", json_object_get(table, "db"));
        json_object_set(w->now, "name", json_object_get(table, "name"));
        checkpoint(w);
    }
    w->finished = table == NULL;
}

static void table_done(void *ctx, size_t place)
{
    struct walk *w = ctx;

    move_to(w, place + 1);
    if (!w->finished) {
        make_way_if_due(w);
    }
}

/* ---- a walk ---- */

static int by_name(const void *a, const void *b)
{
    return order(*(json_t *const *)a, *(json_t *const *)b);
}

static json_t *sorted(json_t *tables)
{
    size_t count = json_array_size(tables);
    LS_AUTO json_t **items = ls_alloc((count + 1) * sizeof(*items));
    json_t *result = json_array();

    for (size_t i = 0; i < count; i++) {
        items[i] = json_array_get(tables, i);
    }
    qsort(items, count, sizeof(*items), by_name);
    for (size_t i = 0; i < count; i++) {
        json_array_append(result, items[i]);
    }
    json_decref(tables);
    return result;
}

static void begin(struct walk *w)
{
    json_t *state = w->s->state;
    int64_t now_s = ls_moment_now();

    w->now = json_object();
    set_number(w->now, "id", ls_clock_wall_ms());
    set_number(w->now, "started", now_s);
    set_number(w->now, "serial", number_of(w->known, "serial"));
    if (w->is_pass) {
        ls_ctl_say(LS_CTL_PLAIN, "Scrubbing %zu nodes.", w->s->v.count);
    } else if (w->is_small) {
        int64_t since =
            ls_ctl_json_number(json_object_get(state, "recent"), "since",
                               ls_ctl_json_number(state, "altered", now_s - FIRST_RECENT_S));

        set_number(w->now, "since", since > w->s->small_since ? since : w->s->small_since);
        w->s->small_since = now_s - CLOCKS_APART_S;
    } else {
        set_number(w->now, "since", ls_ctl_json_number(state, "altered", now_s - FIRST_RECENT_S));
        set_number(state, "altered", now_s - CLOCKS_APART_S);
    }
    json_object_set_new(state, w->name, w->now);
}

static void note_nodes(struct walk *w)
{
    const struct ls_verify *v = &w->s->v;
    const char *absent = ls_ctl_json_get(json_array_get(v->left_out, 0), "node");

    if ((int64_t)v->count < ls_ctl_json_number(w->now, "nodes", INT64_MAX)) {
        set_number(w->now, "nodes", (int64_t)v->count);
    }
    if (v->count < ls_verify_cluster_size(v)) {
        note_gap(w,
                 absent[0] != '\0' ? ls_ctl_format("node %s", absent) : ls_ctl_format("all nodes"));
    }
}

static void end_pass(struct walk *w)
{
    static const char *const kept[] = {"started", "gap", "tables", "rows", "nodes"};
    json_t *state = w->s->state;
    bool differs = json_object_get(w->now, "differs") != NULL;

    for (size_t i = 0; i < sizeof(kept) / sizeof(kept[0]); i++) {
        json_object_del(state, kept[i]);
        json_object_set(state, kept[i], json_object_get(w->now, kept[i]));
    }
    json_object_set_new(state, "result",
                        json_string(differs            ? "different"
                                    : found_nothing(w) ? "equal"
                                                       : "incomplete"));
    set_number(state, "ended", ls_moment_now());
    set_number(state, "view",
               ls_ctl_status_number(w->s->v.peers[0].control, "wsrep_cluster_conf_id", 0));
    if (found_nothing(w)) {
        set_number(state, "equal", number_of(w->now, "started"));
    }
    ls_ctl_say(differs            ? LS_CTL_BAD
               : found_nothing(w) ? LS_CTL_GOOD
                                  : LS_CTL_WARN,
               "Scrubbed %" PRId64 " tables with %" PRId64 " rows on %" PRId64 " nodes: %s%s.",
               number_of(state, "tables"), number_of(state, "rows"), number_of(state, "nodes"),
               differs            ? "they differ. Run 'lockstepctl repair'"
               : found_nothing(w) ? "no differences"
                                  : "no differences, but could not compare ",
               differs ? "" : ls_ctl_json_get(state, "gap"));
}

static void compare(struct walk *w)
{
    struct ls_verify *v = &w->s->v;

    v->guide = (struct ls_verify_guide){.ctx = w,
                                        .wants = wants,
                                        .resume = resume,
                                        .chunk_done = chunk_done,
                                        .rest = rest,
                                        .table_done = table_done};
    w->tables = sorted(ls_verify_schemas(v, NULL, 0));
    w->approach_us = worked_us(w);
    if (ls_verify_goes_on(v)) {
        move_to(w, 0);
        ls_verify_rows(v, w->tables);
    }
    ls_verify_rest(v);
    v->guide = (struct ls_verify_guide){};
}

enum ls_scrub_end ls_scrub_walk(struct ls_scrub *s, const char *name)
{
    struct walk w = {.s = s,
                     .name = name,
                     .is_pass = strcmp(name, "pass") == 0,
                     .is_small = strcmp(name, "small") == 0,
                     .now = json_object_get(s->state, name),
                     .known = ls_verify_job(&s->v, "differences"),
                     .began_us = ls_clock_us(),
                     .checked_us = ls_clock_us()};

    s->rest_owed_us = MAX(0, s->rest_owed_us - (w.began_us - s->walked_us));
    if (!json_is_object(w.now)) {
        begin(&w);
    }
    w.began = json_deep_copy(w.now);
    note_nodes(&w);
    post(&w);
    compare(&w);
    s->walked_us = ls_clock_us();
    for (size_t i = 0; i < s->v.count && ls_ctl_interrupted(); i++) {
        s->v.peers[i].control->timeout_us = LAST_POST_US;
    }
    if (!w.failed && s->v.count > 0 && ls_ctl_lock_is_held(s->v.lock)) {
        record_findings(&w);
        if (w.finished && w.is_pass) {
            end_pass(&w);
        }
        if (w.finished) {
            json_object_del(s->state, name);
        }
        post(&w);
    }
    json_decref(w.tables);
    json_decref(w.known);
    json_decref(w.began);
    return w.failed                                  ? LS_SCRUB_FAILED
           : json_object_get(s->state, name) == NULL ? LS_SCRUB_FINISHED
                                                     : LS_SCRUB_SUSPENDED;
}
