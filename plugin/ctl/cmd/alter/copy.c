/* Copies the rows that the triggers have not, watches over and compares the copy; see copy.h.
 *
 * A chunk is one statement that holds shared locks on its rows, so no write on this node comes
 * between its reading and its commit. A write on another node conflicts with it in the shadow table
 * (triggers.c). A chunk never waits for a lock while it holds others: it fails and shrinks.
 * Repeating a chunk does no harm, so no position is stored: a later run skips what is there. */
#include "plugin/ctl/cmd/alter/copy.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/cmd/alter/checks.h"
#include "plugin/ctl/cmd/alter/nodes.h"
#include "plugin/ctl/cmd/alter/settings.h"
#include "plugin/ctl/cmd/alter/triggers.h"
#include "wsrep/os/clock.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define FIRST_ROWS 64
#define CHUNK_BYTES (INT64_C(512) << 10)
#define WATCH_EVERY_US 1000000
#define LAG_POLL_US 5000
#define LAG_POLL_MOST_US 100000
#define RETRY_PAUSE_US 20000
#define REPORT_AFTER_US 3000000
#define NO_QUORUM_MOST_US 30000000

/* ---- the pace ---- */

/* Holds the copy back until the other nodes have applied it. Commits on a node wait for everything
 * that is ordered before them, so its lag in chunks is what its writers feel.
 *
 * A node that takes our connection is asked after every chunk. Of any other, the first node knows
 * what it reports once a second. That is too late to prevent a backlog, so each backlog also
 * lengthens the pause between chunks, and the pause shrinks again while there is none. A donor or a
 * joiner is not waited for: it is out of flow control for as long as its work takes. Nor is a
 * replica. */

#define ASKED_LAG_CHUNKS 1
#define REPORTED_LAG_CHUNKS 2
#define REPORTS_EVERY_US 250000
#define REST_LEAST 0.25
#define REST_MOST 8.0
#define REST_DECAY 0.98

/* After a chunk that took so long. */
static bool pace_note(struct ls_alter_run *r, struct ls_alter_pace *p, int64_t took_us)
{
    return ls_alter_number(r, &p->seqnos[p->count++ % LS_ALTER_PACE_CHUNKS], "read the position",
                           "SELECT VARIABLE_VALUE AS n FROM information_schema.GLOBAL_STATUS WHERE "
                           "VARIABLE_NAME = 'WSREP_LAST_COMMITTED'") &&
           ls_alter_sleep(r, (int64_t)(p->rest * (double)took_us));
}

static int chunks_between(const struct ls_alter_pace *p, int64_t applied, int64_t ordered)
{
    int count = 0;

    for (size_t i = 0; i < LS_ALTER_PACE_CHUNKS; i++) {
        count += p->seqnos[i] > applied && p->seqnos[i] <= ordered;
    }
    return count;
}

static bool is_waited_for(const char *state)
{
    return strcmp(state, "Synced") == 0 || strcmp(state, "Joined") == 0;
}

static bool is_behind(const struct ls_alter_pace *p, struct ls_ctl_node *n)
{
    json_auto_t *rows =
        ls_ctl_rows(n, "SELECT VARIABLE_VALUE AS v FROM information_schema.GLOBAL_STATUS "
                       "WHERE VARIABLE_NAME IN ('WSREP_LAST_COMMITTED', "
                       "'WSREP_LOCAL_STATE_COMMENT') ORDER BY VARIABLE_NAME");

    return is_waited_for(ls_ctl_json_get(json_array_get(rows, 1), "v")) &&
           chunks_between(p, ls_ctl_json_number(json_array_get(rows, 0), "v", INT64_MAX),
                          INT64_MAX) > ASKED_LAG_CHUNKS;
}

static bool reports_backlog(const struct ls_alter_run *r, const struct ls_alter_pace *p,
                            const struct ls_ctl_member *m)
{
    int64_t applied = ls_ctl_json_number(m->row, "applied", -1);

    return applied >= 0 && !m->stale && !m->self && !m->replica &&
           is_waited_for(ls_ctl_json_get(m->row, "state")) &&
           !ls_alter_nodes_is_connected(&r->cluster, m->uuid) &&
           chunks_between(p, applied, applied + ls_ctl_json_number(m->row, "lag", 0)) >
               REPORTED_LAG_CHUNKS;
}

static bool read_reports(struct ls_alter_run *r, struct ls_alter_pace *p)
{
    json_auto_t *rows =
        ls_ctl_rows(r->node, "SHOW GLOBAL STATUS LIKE 'lockstep\\_member\\_row\\_%%'");
    json_t *reports = json_array();

    LS_EACH_JSON (row, rows) {
        json_array_append_new(reports, json_loads(ls_ctl_json_get(row, "Value"), 0, NULL));
    }
    LS_AUTO_MEMBERS members = ls_ctl_members_take(reports, NULL);
    LS_EACH_MEMBER (m, &members) {
        if (reports_backlog(r, p, m)) {
            snprintf(p->slow, sizeof(p->slow), "%s", m->name);
            return true;
        }
    }
    return false;
}

/* True if the next chunk must wait; p->slow then names the node. */
static bool pace_is_ahead(struct ls_alter_run *r, struct ls_alter_pace *p)
{
    bool waited = p->slow[0] != '\0';

    for (size_t i = 1; i < r->cluster.count; i++) {
        struct ls_ctl_node *n = r->cluster.nodes[i];
        if (n->mysql != NULL && is_behind(p, n)) {
            snprintf(p->slow, sizeof(p->slow), "%s", n->name);
            return true;
        }
    }
    if (ls_clock_us() >= p->reports_us + REPORTS_EVERY_US) {
        if (read_reports(r, p)) {
            p->rest = waited ? p->rest : p->rest * 2 + REST_LEAST;
            p->rest = p->rest < REST_MOST ? p->rest : REST_MOST;
            return true;
        }
        p->reports_us = ls_clock_us();
        p->rest *= REST_DECAY;
    }
    p->slow[0] = '\0';
    return false;
}

/* ---- the rows ---- */

static bool is_defined_as(struct ls_alter_run *r, const char *name, const char *wanted,
                          const char *role)
{
    LS_AUTO char *definition = ls_alter_definition(r, name);

    return definition != NULL &&
           (strcmp(definition, wanted) == 0 ||
            ls_alter_stop(r, LS_ALTER_IMPOSSIBLE, "another statement has %s the %s meanwhile",
                          definition[0] == '\0' ? "dropped or renamed" : "altered", role));
}

bool ls_alter_is_unchanged(struct ls_alter_copy *c, const char *name)
{
    struct ls_alter_run *r = c->run;
    LS_AUTO char *other = NULL;
    int ours = 0;
    bool ok = is_defined_as(r, name, c->plan->original.definition, "table") &&
              ls_alter_triggers(r, name, &ours, &other);

    if (ok && (other != NULL || ours != LS_ALTER_TRIGGERS)) {
        ok = ls_alter_stop(r, LS_ALTER_IMPOSSIBLE,
                           "another statement has %s a trigger of the table meanwhile",
                           other != NULL ? "created" : "dropped");
    }
    return ok;
}

/* DDL comes before the job's fault, which it may have caused. */
bool ls_alter_check_copy(struct ls_alter_copy *c)
{
    struct ls_alter_run *r = c->run;

    return ls_alter_job_is_ours(c->job) && ls_alter_is_unchanged(c, r->table) &&
           is_defined_as(r, r->names.shadow, c->plan->changed.definition, "shadow table") &&
           ls_alter_job_check(c->job);
}

static bool watch(struct ls_alter_copy *c)
{
    if (!ls_alter_sleep(c->run, 0)) {
        return false;
    }
    if (ls_clock_us() < c->watched_us + WATCH_EVERY_US) {
        return true;
    }
    bool ok = ls_alter_check_copy(c) && ls_alter_check_disks(c->run);
    c->watched_us = ls_clock_us();
    return ok;
}

struct walk {
    struct ls_ctl_bound after, end;
    int64_t rows, most; /* in a chunk */
    int64_t done;
};

static void walk_begin(const struct ls_alter_copy *c, struct walk *w)
{
    const struct ls_alter_table *t = &c->plan->original;
    int64_t row_bytes = t->rows > 0 ? t->bytes / t->rows : 0;

    *w = (struct walk){.most = c->chunk_rows, .rows = c->chunk_rows};
    if (c->chunk_rows == 0) {
        w->most = CHUNK_BYTES / (row_bytes > 32 ? row_bytes : 32) + 1;
        w->rows = w->most < FIRST_ROWS ? w->most : FIRST_ROWS;
    }
}

/* Finds the end of the next chunk, and checks the copy about once a second. */
static bool walk_bound(struct ls_alter_copy *c, struct walk *w)
{
    struct ls_alter_run *r = c->run;

    ls_ctl_bound_free(&w->end);
    while (watch(c)) {
        if (ls_ctl_chunk_end(r->node, &c->plan->layout, &w->after, NULL, w->rows, &w->end)) {
            return true;
        }
        if (!ls_alter_conflicted(r->node) && !ls_alter_undecided(r->node)) {
            return ls_alter_failed(r, "read the table");
        }
        if (!ls_alter_catch_up(r) || !ls_alter_sleep(r, RETRY_PAUSE_US)) {
            break;
        }
    }
    return false;
}

/* Moves behind the chunk, and sizes the next by the time of this one. False at the table's end. */
static bool walk_next(const struct ls_alter_copy *c, struct walk *w, int64_t took_us,
                      const char *label)
{
    int64_t total = c->plan->original.rows;

    if (w->end.count == 0) {
        return false;
    }
    w->done += w->rows;
    ls_ctl_progress(w->done, total > w->done ? total : w->done, "rows", "%s", label);
    ls_ctl_bound_move(&w->after, &w->end);

    /* Half of the way, because a chunk's time also has the commit's latency, and the odd stall. */
    int64_t fitting = c->chunk_rows > 0 ? w->most : w->rows * c->chunk_us / (took_us + 1);
    fitting = fitting < 3 * w->rows ? fitting : 3 * w->rows;
    int64_t least = w->rows < FIRST_ROWS ? w->rows + 1 : FIRST_ROWS;
    w->rows = (w->rows + fitting + 1) / 2;
    w->rows = w->rows > least ? w->rows : least;
    w->rows = w->rows < w->most ? w->rows : w->most;
    return true;
}

static void walk_end(struct walk *w)
{
    ls_ctl_progress_end();
    ls_ctl_bound_free(&w->after);
    ls_ctl_bound_free(&w->end);
}

/* Adds "FROM original WHERE in the chunk AND NOT EXISTS (its copy", which the caller closes. */
static void add_uncopied(struct ls_ctl_buf *sql, const struct ls_alter_copy *c,
                         const struct walk *w)
{
    const struct ls_alter_run *r = c->run;

    ls_ctl_chunk_rows(sql, &c->plan->layout, &w->after, &w->end);
    ls_ctl_buf_sql(sql, " AND NOT EXISTS (SELECT 1 FROM `%s`.`%s` FORCE INDEX (`%s`) WHERE ", r->db,
                   r->names.shadow, c->plan->identity->name);
    ls_alter_add_match(sql, c->plan, r->names.shadow, r->quoted.text);
}

/* Takes no locks. A row that has a copy keeps one, and a row that is inserted later gets one. */
static bool lacks_rows(struct ls_alter_copy *c, const struct walk *w, int64_t *lacks)
{
    LS_AUTO_BUF struct ls_ctl_buf sql = {};

    add_uncopied(&sql, c, w);
    return ls_alter_number(c->run, lacks, "read the table", "SELECT 1 AS n%s) LIMIT 1", sql.text);
}

static bool insert_chunk(struct ls_alter_copy *c, const struct walk *w)
{
    struct ls_alter_run *r = c->run;
    LS_AUTO_BUF struct ls_ctl_buf sql = {};

    ls_ctl_buf_sql(&sql, "SET STATEMENT innodb_lock_wait_timeout = 0 FOR INSERT INTO `%s`.`%s` (",
                   r->db, r->names.shadow);
    ls_alter_add_insert(&sql, c->plan, ") SELECT ", r->quoted.text);
    add_uncopied(&sql, c, w);
    bool ok = ls_ctl_exec(r->node, "%s LOCK IN SHARE MODE) LOCK IN SHARE MODE", sql.text);
    c->copied += ok ? (int64_t)mysql_affected_rows(r->node->mysql) : 0;
    return ok;
}

static bool wait_for_cluster(struct ls_alter_copy *c)
{
    int64_t began_us = ls_clock_us();
    bool reported = false;

    while (pace_is_ahead(c->run, &c->pace)) {
        int64_t waited_us = ls_clock_us() - began_us;
        if (waited_us > REPORT_AFTER_US && !reported) {
            reported = true;
            ls_ctl_warn("waiting for %s, which lags behind", c->pace.slow);
        }
        int64_t poll_us = LAG_POLL_US + waited_us / 4;
        if (!ls_alter_sleep(c->run, poll_us < LAG_POLL_MOST_US ? poll_us : LAG_POLL_MOST_US) ||
            !watch(c)) {
            return false;
        }
    }
    return true;
}

/* Failed attempts at one place of the table. */
struct setback {
    int64_t since_us, undecided_us;
    bool reported;
};

static bool explain_failure(struct ls_alter_copy *c, const struct walk *w)
{
    struct ls_alter_run *r = c->run;
    const char *state = r->node->mysql != NULL ? mysql_sqlstate(r->node->mysql) : "";

    if (strncmp(state, "22", 2) != 0 && strncmp(state, "23", 2) != 0 &&
        strcmp(state, "01000") != 0) {
        return ls_alter_failed(r, "copy rows");
    }
    return ls_alter_stop(
        r, LS_ALTER_IMPOSSIBLE,
        "a row does not fit the changed table: %s (counted from %s%s). Correct such "
        "rows first",
        r->node->error, w->after.count > 0 ? "behind the key " : "the first row",
        w->after.count > 0 ? w->after.text : "");
}

static bool back_off(struct ls_alter_copy *c, struct walk *w, struct setback *s)
{
    struct ls_alter_run *r = c->run;
    int64_t now_us = ls_clock_us();

    s->since_us = s->since_us != 0 ? s->since_us : now_us;
    if (ls_alter_conflicted(r->node)) {
        s->undecided_us = 0;
    } else if (s->undecided_us == 0) {
        s->undecided_us = now_us;
    }
    if (s->undecided_us != 0 &&
        (!ls_alter_undecided(r->node) || now_us > s->undecided_us + NO_QUORUM_MOST_US)) {
        return explain_failure(c, w);
    }
    if (now_us > s->since_us + REPORT_AFTER_US && !s->reported && s->undecided_us == 0) {
        s->reported = true;
        ls_ctl_warn("waiting for a transaction that has locked the row %s",
                    w->end.count > 0 ? w->end.text : "at the end of the table");
    }
    bool smallest = w->rows == 1;
    w->rows = (w->rows + 1) / 2;
    return !smallest || ls_alter_sleep(r, RETRY_PAUSE_US);
}

/* Rows that are written all the time could fail every chunk. They have their copies from the
 * triggers, so after a failure the chunk is only looked at first. */
static bool copy_chunk(struct ls_alter_copy *c, struct walk *w, bool *looks, int64_t *took_us)
{
    struct setback s = {};

    while (walk_bound(c, w)) {
        int64_t began_us = ls_clock_us();
        int64_t lacks = 1;
        if ((*looks || s.since_us != 0) && !lacks_rows(c, w, &lacks)) {
            return false;
        }
        if (lacks == 0) {
            *took_us = ls_clock_us() - began_us;
            return true;
        }
        if (*looks && c->chunk_rows == 0 && w->rows > FIRST_ROWS) {
            *looks = false;
            w->rows = FIRST_ROWS; /* the size was fit for looking */
            continue;
        }
        *looks = false;
        began_us = ls_clock_us();
        if (insert_chunk(c, w)) {
            *took_us = ls_clock_us() - began_us;
            return pace_note(c->run, &c->pace, *took_us) && ls_alter_sleep(c->run, c->pause_us) &&
                   wait_for_cluster(c);
        }
        if (!back_off(c, w, &s)) {
            return false;
        }
    }
    return false;
}

bool ls_alter_copy_rows(struct ls_alter_copy *c, bool resumed)
{
    struct walk w;
    int64_t took_us = 0;
    bool looks = resumed, ok;

    walk_begin(c, &w);
    do {
        bool skipped = looks;
        ok = copy_chunk(c, &w, &looks, &took_us);
        if (skipped && !looks) {
            ls_ctl_progress_end(); /* skipping is no measure of the time left */
        }
    } while (ok && walk_next(c, &w, took_us, looks ? "Skipping copied rows" : "Copying"));
    walk_end(&w);
    return ok;
}

/* ---- the comparison ---- */

/* Each statement reads both tables in one snapshot and without locks. Every transaction changes
 * both or neither, so they are equal in any snapshot, and a difference is never a matter of timing.
 * It means that a write has passed the triggers by. */

#define WHAT "compare the copy"
#define CAUSES "TRUNCATE, DROP PARTITION and the row events of a replica fire no triggers"
#define ROWS_PER_COPIED_ROW 8 /* a comparison writes nothing, so its chunks may be larger */

/* Between text types the server adds and removes trailing blanks. */
static void add_equality(struct ls_ctl_buf *sql, const struct ls_alter_run *r,
                         const struct ls_table_column *c)
{
    const char *cast = c->charset[0] != '\0' ? "BINARY " : "";

    if (ls_alter_conversion(c) == LS_ALTER_STRING && c->charset[0] != '\0') {
        ls_ctl_buf_sql(sql,
                       " AND BINARY RTRIM(`%s`.`%s`) <=> BINARY RTRIM(CONVERT(%s.`%s` USING `%s`))",
                       r->names.shadow, c->name, r->quoted.text, c->source->name, c->charset);
    } else {
        ls_ctl_buf_sql(sql, " AND %s`%s`.`%s` <=> %s%s.`%s`", cast, r->names.shadow, c->name, cast,
                       r->quoted.text, c->source->name);
    }
}

static bool compare_chunk(struct ls_alter_copy *c, const struct walk *w)
{
    const struct ls_alter_table *t = &c->plan->changed;
    LS_AUTO_BUF struct ls_ctl_buf sql = {};
    int64_t count;

    add_uncopied(&sql, c, w);
    LS_EACH_COLUMN(column, &t->columns)
    {
        if (column->source != NULL) {
            add_equality(&sql, c->run, column);
        }
    }
    if (!ls_alter_number(c->run, &count, WHAT, "SELECT COUNT(*) AS n%s)", sql.text)) {
        return false;
    }
    return count == 0 || ls_alter_stop(c->run, LS_ALTER_IMPOSSIBLE,
                                       "%" PRId64 " rows between the key %s and %s differ from "
                                       "their copies. A write was missed: " CAUSES,
                                       count, w->after.count > 0 ? w->after.text : "at the start",
                                       w->end.count > 0 ? w->end.text : "the end");
}

bool ls_alter_compare_rows(struct ls_alter_copy *c)
{
    struct walk w;
    int64_t began_us;
    bool ok;

    walk_begin(c, &w);
    w.most *= ROWS_PER_COPIED_ROW;
    do {
        ok = walk_bound(c, &w);
        began_us = ls_clock_us();
        ok = ok && compare_chunk(c, &w);
    } while (ok && walk_next(c, &w, ls_clock_us() - began_us, "Comparing"));
    walk_end(&w);
    return ok;
}

bool ls_alter_compare_counts(struct ls_alter_copy *c)
{
    struct ls_alter_run *r = c->run;
    json_auto_t *rows = ls_alter_rows(r, WHAT,
                                      "SELECT (SELECT COUNT(*) FROM `%s`.`%s`) AS original, "
                                      "(SELECT COUNT(*) FROM `%s`.`%s`) AS shadow",
                                      r->db, r->table, r->db, r->names.shadow);
    const json_t *row = json_array_get(rows, 0);
    int64_t copies = ls_ctl_json_number(row, "shadow", -1);

    c->compared = ls_ctl_json_number(row, "original", 0);
    return rows != NULL &&
           (copies == c->compared ||
            ls_alter_stop(r, LS_ALTER_IMPOSSIBLE,
                          "the table has %" PRId64 " rows, and its copy %" PRId64 ". " CAUSES,
                          c->compared, copies));
}

/* ---- the shadow table ---- */

#define RENAME_ATTEMPTS 5

static bool create_alike(struct ls_alter_copy *c, const char *what)
{
    struct ls_alter_run *r = c->run;

    if (c->plan->from_text) {
        return ls_alter_exec(r, what, "CREATE TABLE IF NOT EXISTS `%s`.`%s`%s", r->db,
                             r->names.shadow, c->plan->original.definition);
    }
    return ls_alter_exec(r, what, "CREATE TABLE IF NOT EXISTS `%s`.`%s` LIKE `%s`.`%s`", r->db,
                         r->names.shadow, r->db, r->table);
}

static bool apply_change(struct ls_alter_run *r, const char *what)
{
    LS_AUTO_BUF struct ls_ctl_buf sql = {};

    ls_ctl_buf_add(&sql, "SET STATEMENT ");
    ls_alter_settings_add_for_appliers(r, &sql);
    ls_ctl_buf_sql(&sql, " FOR ALTER TABLE `%s`.`%s` ", r->db, r->names.shadow);
    ls_ctl_buf_add(&sql, "%s", ls_alter_change_lock(&r->change));
    ls_alter_settings_add_clauses(r, &sql);
    return ls_ctl_exec(r->node, "%s", sql.text) || ls_alter_failed(r, what);
}

struct definitions {
    const struct ls_ctl_node *node;
    char *original, *shadow;
};

/* Two versions of the server may print one table differently. */
static bool compare_node(struct ls_alter_run *r, void *ctx)
{
    const struct definitions *own = ctx;

    if (r->node == own->node ||
        strcmp(ls_ctl_variable(r->node, "version"), ls_ctl_variable(own->node, "version")) != 0) {
        return true;
    }
    LS_AUTO char *original = ls_alter_comparable_definition(r, r->table);
    LS_AUTO char *shadow =
        original != NULL ? ls_alter_comparable_definition(r, r->names.shadow) : NULL;
    if (shadow != NULL && strcmp(original, own->original) == 0 &&
        strcmp(shadow, own->shadow) != 0) {
        return ls_alter_stop(r, LS_ALTER_IMPOSSIBLE,
                             "the change gives another definition on %s than on %s. Compare their "
                             "settings, and see their error logs",
                             r->node->name, own->node->name);
    }
    return shadow != NULL;
}

/* Each node has made its own shadow table, and some settings are beyond SET STATEMENT. Equal tables
 * must have given equal ones before a row is written: a node that cannot apply it would leave. */
static bool compare_nodes(struct ls_alter_run *r)
{
    LS_AUTO char *original = ls_alter_comparable_definition(r, r->table);
    LS_AUTO char *shadow =
        original != NULL ? ls_alter_comparable_definition(r, r->names.shadow) : NULL;

    return shadow != NULL && ls_alter_nodes_reach(r, LS_ALTER_IMPOSSIBLE) &&
           ls_alter_nodes_each(r, compare_node, &(struct definitions){r->node, original, shadow}) &&
           ls_alter_nodes_agree(r);
}

bool ls_alter_shadow_create(struct ls_alter_copy *c)
{
    struct ls_alter_run *r = c->run;
    const char *what = "create the shadow table";

    return ls_alter_job_sweep(c->job, false) &&
           ls_alter_job_renew(c->job, c->plan->original.definition) && create_alike(c, what) &&
           apply_change(r, what) && compare_nodes(r) && ls_alter_sleep(r, 0) &&
           ls_alter_triggers_create(r, c->plan) && ls_alter_job_enter(c->job, LS_ALTER_COPY);
}

static bool read_counter(struct ls_alter_run *r, const char *name, uint64_t *counter)
{
    json_auto_t *rows =
        ls_alter_rows(r, "read the AUTO_INCREMENT counter",
                      "SELECT AUTO_INCREMENT AS n FROM information_schema.TABLES WHERE "
                      "TABLE_SCHEMA = '%s' AND TABLE_NAME = '%s'",
                      r->db, name);

    *counter = strtoull(ls_ctl_json_get(json_array_get(rows, 0), "n"), NULL, 10);
    return rows != NULL;
}

/* The ids of rows that were deleted before the copy must not be given out again. Later ids reach
 * the shadow table's counter through the triggers. */
static bool carry_counter(struct ls_alter_run *r)
{
    uint64_t original, shadow;

    return r->change.sets_counter ||
           (read_counter(r, r->table, &original) && read_counter(r, r->names.shadow, &shadow) &&
            (shadow == 0 || shadow >= original ||
             ls_alter_exec(r, "set the AUTO_INCREMENT counter",
                           "ALTER TABLE `%s`.`%s` LOCK=SHARED, AUTO_INCREMENT = %" PRIu64, r->db,
                           r->names.shadow, original)));
}

static bool has_no_foreign_key(struct ls_alter_run *r, const char *name)
{
    LS_AUTO char *key = NULL;

    return ls_alter_foreign_key(r, name, &key) &&
           (key == NULL ||
            ls_alter_stop(r, LS_ALTER_IMPOSSIBLE,
                          "another statement has added the foreign key %s meanwhile", key));
}

bool ls_alter_shadow_settle(struct ls_alter_job *j)
{
    struct ls_alter_run *r = j->run;
    bool shadow, old;

    return j->phase != LS_ALTER_SWAP ||
           (ls_alter_catch_up(r) && ls_alter_exists(r, r->names.old, &old) &&
            ls_alter_exists(r, r->names.shadow, &shadow) &&
            (!old || shadow || ls_alter_job_enter(j, LS_ALTER_DONE)));
}

/* InnoDB's ids of a table and its partitions stay when it is renamed, and rise when it is
 * truncated. */
struct ids {
    const struct ls_ctl_node *node; /* each has its own */
    int64_t sum;                    /* 0: unknown, as without the PROCESS privilege */
};

static struct ids read_ids(struct ls_alter_run *r, const char *name)
{
    json_auto_t *rows = ls_ctl_rows(
        r->node,
        "SELECT SUM(TABLE_ID) AS ids FROM information_schema.INNODB_SYS_TABLES"
        " WHERE BINARY SUBSTRING_INDEX(NAME, '#', 1) ="
        " CONCAT(BINARY CONVERT('%s' USING filename), '/', BINARY CONVERT('%s' USING filename))",
        r->db, name);

    return (struct ids){r->node, ls_ctl_json_number(json_array_get(rows, 0), "ids", 0)};
}

static bool was_not_truncated(struct ls_alter_run *r, const struct ids *before)
{
    const struct ids now = read_ids(r, r->names.old);

    return now.node != before->node || now.sum == 0 || before->sum == 0 || now.sum == before->sum ||
           ls_alter_stop(r, LS_ALTER_IMPOSSIBLE,
                         "another statement has truncated or rebuilt the table");
}

/* No lock spans the last check and the rename. DDL in between has gone to the old table, which is
 * then kept under a name that no run removes. */
static bool check_old_table(struct ls_alter_copy *c, const struct ids *before)
{
    struct ls_alter_run *r = c->run;

    if (ls_alter_is_unchanged(c, r->names.old) && has_no_foreign_key(r, r->names.old) &&
        was_not_truncated(r, before)) {
        return true;
    }
    if (r->end == LS_ALTER_IMPOSSIBLE &&
        ls_ctl_exec(r->node, "RENAME TABLE `%s`.`%s` TO `%s`.`%s_kept`", r->db, r->names.old, r->db,
                    r->names.stem)) {
        ls_ctl_buf_add(&r->why,
                       ", just before the rename. The new table lacks that: repeat the statement. "
                       "The old table is kept as %s_kept",
                       r->names.stem);
    }
    return false;
}

/* The count comes late, because DDL on the table aborts it and it starts again: so it sees a
 * TRUNCATE that came at any time before its end. */
static bool try_rename(struct ls_alter_copy *c, bool last)
{
    struct ls_alter_run *r = c->run;
    struct ls_ctl_node *n = r->node;

    if (!(has_no_foreign_key(r, r->table) && ls_alter_job_check(c->job) &&
          ls_alter_compare_counts(c) && ls_alter_sleep(r, 0) && ls_alter_job_seal(c->job) &&
          ls_alter_catch_up(r) && ls_alter_check_copy(c))) {
        return false;
    }
    if (ls_ctl_exec(n, "RENAME TABLE `%s`.`%s` TO `%s`.`%s`, `%s`.`%s` TO `%s`.`%s`", r->db,
                    r->table, r->db, r->names.old, r->db, r->names.shadow, r->db, r->table)) {
        return ls_alter_job_enter(c->job, LS_ALTER_DONE);
    }
    if (last || !(ls_alter_conflicted(n) || ls_alter_undecided(n))) {
        return ls_alter_failed(r, "rename the tables");
    }
    return ls_alter_shadow_settle(c->job);
}

bool ls_alter_shadow_swap(struct ls_alter_copy *c)
{
    struct ls_alter_run *r = c->run;
    bool ok = carry_counter(r) && ls_alter_exec(r, "update the index statistics",
                                                "ANALYZE TABLE `%s`.`%s`", r->db, r->names.shadow);

    struct ids before = {};

    for (int i = 1; ok && c->job->phase != LS_ALTER_DONE; i++) {
        before = read_ids(r, r->table);
        ok = try_rename(c, i == RENAME_ATTEMPTS);
    }
    return ok && check_old_table(c, &before);
}

/* A rename that an earlier attempt has sent may still arrive, and must not find the triggers gone.
 * A table under the old table's name makes it fail. */
static bool fence_rename(struct ls_alter_job *j)
{
    struct ls_alter_run *r = j->run;
    bool shadow;

    return ls_alter_exists(r, r->names.shadow, &shadow) &&
           (!shadow || ls_alter_exec(r, "remove the copy",
                                     "CREATE TABLE IF NOT EXISTS `%s`.`%s` (id INT PRIMARY KEY) "
                                     "ENGINE=InnoDB",
                                     r->db, r->names.old)) &&
           ls_alter_shadow_settle(j);
}

bool ls_alter_shadow_remove(struct ls_alter_job *j, bool all)
{
    return ls_alter_job_is_ours(j) && (j->phase != LS_ALTER_SWAP || fence_rename(j)) &&
           (j->phase == LS_ALTER_DONE || ls_alter_job_enter(j, LS_ALTER_UNDO)) &&
           ls_alter_job_sweep(j, all);
}
