/* Copies the rows that the triggers have not, and watches over the copy; see copy.h.
 *
 * A chunk is one statement that holds shared locks on its rows, so no write on this node comes
 * between its reading and its commit. A write on another node conflicts with it in the shadow table
 * (triggers.c). A chunk never waits for a lock while it holds others: it fails and shrinks.
 * Repeating a chunk does no harm, so no position is stored: a later run skips what is there. */
#include "plugin/ctl/cmd/alter/copy.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cmd/alter/checks.h"
#include "plugin/ctl/cmd/alter/triggers.h"
#include "wsrep/os/clock.h"

#include <string.h>

#define FIRST_ROWS 64
#define CHUNK_BYTES (INT64_C(512) << 10)
#define WATCH_EVERY_US 1000000
#define LAG_POLL_US 5000
#define LAG_POLL_MOST_US 100000
#define RETRY_PAUSE_US 20000
#define REPORT_AFTER_US 3000000
#define NO_QUORUM_MOST_US 30000000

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

void ls_alter_walk_begin(const struct ls_alter_copy *c, struct ls_alter_walk *w)
{
    const struct ls_alter_table *t = &c->plan->original;
    int64_t row_bytes = t->rows > 0 ? t->bytes / t->rows : 0;

    *w = (struct ls_alter_walk){.most = c->chunk_rows, .rows = c->chunk_rows};
    if (c->chunk_rows == 0) {
        w->most = CHUNK_BYTES / (row_bytes > 32 ? row_bytes : 32) + 1;
        w->rows = w->most < FIRST_ROWS ? w->most : FIRST_ROWS;
    }
}

bool ls_alter_walk_bound(struct ls_alter_copy *c, struct ls_alter_walk *w)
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

bool ls_alter_walk_next(const struct ls_alter_copy *c, struct ls_alter_walk *w, int64_t took_us,
                        const char *label)
{
    int64_t total = c->plan->original.rows;

    if (w->end.count == 0) {
        return false;
    }
    w->done += w->rows;
    ls_ctl_progress(w->done, total > w->done ? total : w->done, "rows", "%s", label);
    ls_ctl_bound_free(&w->after);
    w->after = w->end;
    w->end = (struct ls_ctl_bound){0};

    /* Half of the way, because a chunk's time also has the commit's latency, and the odd stall. */
    int64_t fitting = c->chunk_rows > 0 ? w->most : w->rows * c->chunk_us / (took_us + 1);
    fitting = fitting < 3 * w->rows ? fitting : 3 * w->rows;
    int64_t least = w->rows < FIRST_ROWS ? w->rows + 1 : FIRST_ROWS;
    w->rows = (w->rows + fitting + 1) / 2;
    w->rows = w->rows > least ? w->rows : least;
    w->rows = w->rows < w->most ? w->rows : w->most;
    return true;
}

void ls_alter_walk_end(struct ls_alter_walk *w)
{
    ls_ctl_progress_end();
    ls_ctl_bound_free(&w->after);
    ls_ctl_bound_free(&w->end);
}

void ls_alter_add_uncopied(struct ls_ctl_buf *sql, const struct ls_alter_copy *c,
                           const struct ls_alter_walk *w)
{
    const struct ls_alter_run *r = c->run;

    ls_ctl_buf_add(sql, " FROM ");
    ls_ctl_chunk_from(sql, &c->plan->layout);
    ls_ctl_buf_add(sql, " WHERE ");
    ls_ctl_chunk_where(sql, &c->plan->layout, &w->after, &w->end);
    ls_ctl_buf_sql(sql, " AND NOT EXISTS (SELECT 1 FROM `%s`.`%s` FORCE INDEX (`%s`) WHERE ", r->db,
                   r->names.shadow, c->plan->identity->name);
    ls_alter_add_match(sql, c->plan, r->names.shadow, r->quoted.text);
}

/* Takes no locks. A row that has a copy keeps one, and a row that is inserted later gets one. */
static bool lacks_rows(struct ls_alter_copy *c, const struct ls_alter_walk *w, bool *lacks)
{
    LS_AUTO_BUF struct ls_ctl_buf sql = {0};
    int64_t found;

    ls_alter_add_uncopied(&sql, c, w);
    bool ok =
        ls_alter_number(c->run, &found, "read the table", "SELECT 1 AS n%s) LIMIT 1", sql.text);
    *lacks = found != 0;
    return ok;
}

static bool insert_chunk(struct ls_alter_copy *c, const struct ls_alter_walk *w)
{
    struct ls_alter_run *r = c->run;
    LS_AUTO_BUF struct ls_ctl_buf sql = {0};

    ls_ctl_buf_sql(&sql, "SET STATEMENT innodb_lock_wait_timeout = 0 FOR INSERT INTO `%s`.`%s` (",
                   r->db, r->names.shadow);
    ls_alter_add_targets(&sql, c->plan);
    ls_ctl_buf_add(&sql, ") SELECT ");
    ls_alter_add_values(&sql, c->plan, r->quoted.text);
    ls_alter_add_uncopied(&sql, c, w);
    bool ok = ls_ctl_exec(r->node, "%s LOCK IN SHARE MODE) LOCK IN SHARE MODE", sql.text);
    c->copied += ok ? (int64_t)mysql_affected_rows(r->node->mysql) : 0;
    return ok;
}

static bool wait_for_cluster(struct ls_alter_copy *c)
{
    int64_t began_us = ls_clock_us();
    bool reported = false;

    while (ls_alter_pace_is_ahead(c->run, &c->pace)) {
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

static bool explain_failure(struct ls_alter_copy *c, const struct ls_alter_walk *w)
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

static bool back_off(struct ls_alter_copy *c, struct ls_alter_walk *w, struct setback *s)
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
static bool copy_chunk(struct ls_alter_copy *c, struct ls_alter_walk *w, bool *looks,
                       int64_t *took_us)
{
    struct setback s = {0};

    while (ls_alter_walk_bound(c, w)) {
        int64_t began_us = ls_clock_us();
        bool lacks = true;
        if ((*looks || s.since_us != 0) && !lacks_rows(c, w, &lacks)) {
            return false;
        }
        if (!lacks) {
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
            return ls_alter_pace_note(c->run, &c->pace, *took_us) &&
                   ls_alter_sleep(c->run, c->pause_us) && wait_for_cluster(c);
        }
        if (!back_off(c, w, &s)) {
            return false;
        }
    }
    return false;
}

bool ls_alter_copy_rows(struct ls_alter_copy *c, bool resumed)
{
    struct ls_alter_walk w;
    int64_t took_us = 0;
    bool looks = resumed, ok;

    ls_alter_walk_begin(c, &w);
    do {
        bool skipped = looks;
        ok = copy_chunk(c, &w, &looks, &took_us);
        if (skipped && !looks) {
            ls_ctl_progress_end(); /* skipping is no measure of the time left */
        }
    } while (ok && ls_alter_walk_next(c, &w, took_us, looks ? "Skipping copied rows" : "Copying"));
    ls_alter_walk_end(&w);
    return ok;
}
