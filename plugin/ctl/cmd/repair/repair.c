/* lockstepctl repair: compares, shows the plan, asks, repairs, and compares again. */
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/moment.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/privileges.h"
#include "plugin/ctl/cmd/repair/batch.h"
#include "plugin/ctl/cmd/repair/show_plan.h"
#include "plugin/ctl/compare/definitions.h"
#include "plugin/ctl/compare/known_differences.h"
#include "plugin/ctl/compare/rows.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/clock.h"

#include <inttypes.h>
#include <mysqld_error.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define CHUNK_ROWS 10000

static const char *from, *save_path;
static int64_t max_pause_us = 1000000;
static int64_t timeout_us = 60000000;

static const struct ls_ctl_option options[] = {
    {"from", "NODE", "The name or address of the node that is right. Default: the majority.",
     .text = &from},
    {"save", "FILE",
     "A new file for the old rows. Default: `lockstep-repair-TIME.sql` in the current directory.",
     .text = &save_path},
    {"max-pause", "TIME", "The longest pause for one batch. Default: 1s.",
     .duration_us = &max_pause_us},
    {"timeout", "TIME", "Limit for each query, 0 for none. Default: 60s.",
     .duration_us = &timeout_us},
    {0}};

struct command {
    struct ls_repair r;
    struct ls_verify_scope scope;
    json_t *result;
};

/* ---- carrying out the plan ---- */

/* Carries out the plan in batches (batch.h), between which applications read and write.
 *
 * A family of tables is one batch, so a node has all of its repair or none. Only a table whose rows
 * do not depend on each other is split if it is large, and never within a key. */

#define FIRST_BATCH 32 /* of a table that is split */
constexpr int64_t BATCH_BYTES = 1 << 20;
constexpr int64_t WORK_US = 20'000; /* that a batch should add to a pause */
#define RESTS 4  /* on a busy cluster, commits run this many times as long as they were paused */
#define TRIES 12 /* in a row that may fail */
#define LATE_TRIES 3 /* of those: pauses that ran out of time */
#define LOCKED_TRIES                                                                               \
    3 /* that meet a lock, of which the last is followed by one that locks first                   \
       */
constexpr int64_t RETRY_US = 100'000;

struct work {
    struct ls_repair *r;
    struct ls_repair_progress *progress;
    struct ls_repair_share *shares; /* of the family */
    size_t count;
    int tries, late, locked; /* failures since the last batch that succeeded */
    bool locks_first;        /* the next try */
    char lock_error[sizeof(((struct ls_verify *)NULL)->error)]; /* "" unless a lock is the cause */
};

static bool is_transient(const struct ls_verify *v)
{
    return v->error_number == ER_LOCK_WAIT_TIMEOUT || ls_verify_may_retry(v);
}

enum outcome { DONE, AGAIN, GIVEN_UP };

/* A try that locks first and then fails has held up the writes of another node. */
static enum outcome after_failure(struct work *w, enum ls_verify_alignment result)
{
    struct ls_verify *v = &w->r->v;
    bool locked = v->error_number == ER_LOCK_WAIT_TIMEOUT;

    if (locked || !w->locks_first) {
        snprintf(w->lock_error, sizeof(w->lock_error), "%s", locked ? v->error : "");
    }
    w->late += result == LS_VERIFY_BUSY && !w->locks_first;
    w->locks_first = locked && !w->locks_first && ++w->locked % LOCKED_TRIES == 0;
    if (!ls_verify_recover(v) || !is_transient(v) || ++w->tries == TRIES || w->late == LATE_TRIES) {
        return GIVEN_UP;
    }
    ls_ctl_sleep(w->tries * (int64_t)RETRY_US);
    return AGAIN;
}

static enum outcome try_batch(struct work *w, const struct ls_repair_share *shares, size_t count)
{
    struct ls_verify *v = &w->r->v;
    int64_t seqno = v->seqno, start_us = ls_clock_us();
    enum ls_verify_alignment result = ls_repair_batch_run(
        w->r, &(struct ls_repair_batch){shares, count, w->locks_first}, w->progress);

    if (result != LS_VERIFY_ALIGNED) {
        return after_failure(w, result);
    }
    w->tries = w->late = w->locked = 0;
    w->locks_first = false;
    w->lock_error[0] = '\0';
    if (v->seqno > seqno + 2) { /* more was ordered than the last pause and its record */
        int64_t took_us = ls_clock_us() - start_us;

        ls_ctl_sleep(RESTS * (took_us < v->longest_pause_us ? took_us : v->longest_pause_us));
    }
    return DONE;
}

static bool repair_whole(struct work *w)
{
    enum outcome outcome = AGAIN;

    while (outcome == AGAIN && ls_verify_goes_on(&w->r->v)) {
        outcome = try_batch(w, w->shares, w->count);
    }
    return outcome == DONE;
}

static size_t batch_size(const struct ls_repair_entry *entries, size_t left, size_t limit)
{
    int64_t bytes = entries[0].bytes;
    size_t count = 1;

    while (count < left && count < limit && (bytes += entries[count].bytes) <= BATCH_BYTES) {
        count++;
    }
    return count;
}

/* Each batch's condition selects all that has its keys, wherever the entries are cut. */
static bool repair_in_batches(struct work *w)
{
    const struct ls_repair_table *t = w->shares[0].table;
    size_t done = 0, limit = t->count <= LS_REPAIR_BATCH_ROWS ? t->count : FIRST_BATCH;
    struct ls_verify *v = &w->r->v;
    /* A copy, because a peer that is lost is freed. */
    LS_AUTO char *source = ls_ctl_format("%s", v->peers[t->choice.source].label);
    bool noted = false; /* so that a later vote does not finish it from another node */

    while (done < t->count && ls_verify_goes_on(v)) {
        struct ls_repair_share share = {t, t->entries + done,
                                        batch_size(t->entries + done, t->count - done, limit)};

        if (!noted && share.count < t->count) {
            ls_verify_known_set_source(v, t->db, t->name, source);
            noted = true;
        }
        ls_ctl_progress((int64_t)done, (int64_t)t->count, "rows", "Repairing %s.%s", t->db,
                        t->name);
        enum outcome outcome = try_batch(w, &share, 1);
        if (outcome == GIVEN_UP) {
            break;
        }
        done += outcome == DONE ? share.count : 0;
        if (outcome == AGAIN) {
            limit = (share.count + 1) / 2;
        } else if (w->progress->work_us > WORK_US) { /* a slow link is no faster for fewer rows */
            limit = share.count / 2 > FIRST_BATCH ? share.count / 2 : FIRST_BATCH;
        } else if (w->progress->work_us < WORK_US / 2 && 2 * limit <= LS_REPAIR_BATCH_ROWS) {
            limit *= 2;
        }
    }
    ls_ctl_progress_end();
    if (done > 0 && done < t->count) {
        ls_ctl_warn(
            "Only a part of %s.%s has been copied from %s. To finish that, repeat the same command",
            t->db, t->name, source);
    } else if (noted && ls_verify_goes_on(v)) {
        ls_verify_known_set_source(v, t->db, t->name, done > 0 ? NULL : t->begun_from);
    }
    return done == t->count;
}

static void warn_of_stop(const struct work *w)
{
    const struct ls_verify *v = &w->r->v;
    LS_AUTO_BUF struct ls_ctl_buf text = {};

    for (size_t i = 0; i < w->count; i++) {
        ls_ctl_buf_add(&text, "%s%s.%s", i > 0 ? ", " : "", w->shares[i].table->db,
                       w->shares[i].table->name);
    }
    ls_ctl_buf_add(&text, " has stopped: %s. ",
                   w->lock_error[0] != '\0' ? w->lock_error : v->error);
    if (w->lock_error[0] != '\0') {
        ls_ctl_buf_add(&text, "A transaction has locked the rows. Repeat the repair when it has "
                              "ended. If that node's clients keep the rows locked, move the "
                              "clients to another node meanwhile, as with 'lockstepctl drain'");
    } else if (v->error_number == ER_NET_PACKET_TOO_LARGE ||
               v->error_number == ER_WARN_ALLOWED_PACKET_OVERFLOWED) {
        ls_ctl_buf_add(&text, "Raise that node's max_allowed_packet to twice the size of the row, "
                              "and repeat it");
    } else if (is_transient(v)) {
        ls_ctl_buf_add(&text,
                       "Repeat it with a larger --max-pause, such as %" PRId64 "s, for which "
                       "all commits may wait. Or rebuild the wrong node",
                       10 * (v->max_pause_us / 1000000 + 1));
    } else {
        ls_ctl_buf_add(&text, "Repeat it. If that fails too, rebuild the wrong node");
    }
    ls_ctl_warn("The repair of %s", text.text);
}

static void repair_family(struct ls_repair *r, size_t family, struct ls_repair_progress *progress)
{
    struct work w = {r, progress, .shares = ls_alloc(r->count * sizeof(*w.shares))};
    const struct ls_repair_table *first = &r->tables[family];

    for (const struct ls_repair_table *t = first; t < r->tables + r->count; t++) {
        if (t->family == family && t->count > 0) {
            w.shares[w.count++] = (struct ls_repair_share){t, t->entries, t->count};
        }
    }
    if (w.count > 0) {
        const struct ls_repair_table *t = w.shares[0].table;
        bool splits = w.count == 1 && t->form.has_separate_rows && !t->has_own_parents;
        bool ok = splits ? repair_in_batches(&w) : repair_whole(&w);

        if (!ok && ls_verify_goes_on(&r->v)) {
            warn_of_stop(&w);
        }
    }
    free(w.shares);
}

/* Warns of what fails. The peers' sessions are as before afterwards. */
static void repair_apply(struct ls_repair *r, struct ls_repair_progress *progress)
{
    struct ls_verify *v = &r->v;
    bool accounts = false;

    v->session = "SET SESSION wsrep_on = OFF, sql_log_bin = 0, innodb_lock_wait_timeout = 0";
    ls_verify_recover(v);
    for (size_t i = 0; i < r->count && ls_verify_goes_on(v); i++) {
        const struct ls_repair_table *t = &r->tables[i];

        if (t->family == i && t->choice.verdict == LS_REPAIR_GOES_AHEAD) {
            accounts = accounts || ls_verify_has_accounts(t->db, t->name);
            repair_family(r, i, progress);
        }
    }
    /* The server has its accounts in memory too. */
    if (accounts && !ls_verify_each(v, ls_verify_exec, "FLUSH LOCAL PRIVILEGES")) {
        ls_ctl_warn("Run FLUSH LOCAL PRIVILEGES on the repaired nodes: %s", v->error);
        r->stale_accounts = true;
    }
    v->session = NULL;
    for (size_t i = 0; i < v->count; i++) {
        ls_ctl_disconnect(v->peers[i].reader);
    }
    ls_verify_recover(v);
}

/* ---- before the comparison ---- */

static enum ls_ctl_exit find_source(struct ls_repair *r)
{
    size_t matches = 0;

    for (size_t i = 0; from != NULL && i < r->v.count; i++) {
        const struct ls_ctl_node *n = r->v.peers[i].reader;

        if (strcmp(n->name, from) == 0 || strcmp(n->address, from) == 0) {
            r->voters.source = i;
            r->v.peers[i].late = false; /* its rows are needed within the pause */
            matches++;
        }
    }
    return from == NULL || matches == 1
               ? LS_CTL_OK
               : ls_ctl_fail(LS_CTL_USAGE, "--from: %s of the nodes that take part %s '%s'",
                             matches == 0 ? "none" : "several", matches == 0 ? "is" : "are", from);
}

/* With these settings, row events change more than their rows. */
static enum ls_ctl_exit check_nodes(const struct ls_verify *v)
{
    static const char *const settings[][2] = {{"slave_exec_mode", "IDEMPOTENT"},
                                              {"slave_run_triggers_for_rbr", "ENFORCE"}};

    for (const struct ls_verify_peer *p = v->peers; p < v->peers + v->count; p++) {
        for (size_t i = 0; i < sizeof(settings) / sizeof(settings[0]); i++) {
            if (strcmp(ls_ctl_variable(p->reader, settings[i][0]), settings[i][1]) == 0) {
                return ls_ctl_fail(LS_CTL_REFUSED,
                                   "%s has %s=%s, with which a repair could change other rows. Set "
                                   "it to its default meanwhile",
                                   p->label, settings[i][0], settings[i][1]);
            }
        }
        if (!ls_ctl_has_privilege(p->reader, "SUPER", NULL)) {
            return ls_ctl_fail(LS_CTL_FAILED,
                               "This account lacks SUPER on %s. Use the admin login, or an account "
                               "with all privileges",
                               p->label);
        }
    }
    return LS_CTL_OK;
}

/* ---- the result ---- */

static bool is_planned(void *ctx, const json_t *object)
{
    const struct ls_repair *r = ctx;

    return ls_repair_plan_find(r, ls_ctl_json_get(object, "db"), ls_ctl_json_get(object, "name")) <
           r->count;
}

/* Compares the tables of the plan again. */
static void verify_again(struct ls_repair *r)
{
    json_auto_t *tables = json_array();

    for (size_t i = 0; i < r->count; i++) {
        json_array_append(tables, r->tables[i].object);
    }
    for (size_t i = json_array_size(r->v.differences); i-- > 0;) {
        if (ls_ctl_json_is(json_array_get(r->v.differences, i), "differs", "rows")) {
            json_array_remove(r->v.differences, i);
        }
    }
    r->v.recorded = 0;
    r->v.tables = r->v.rows = r->v.rows_expected = 0;
    ls_verify_rows(&r->v, tables);
}

static enum ls_ctl_exit conclude(struct command *c)
{
    struct ls_verify *v = &c->r.v;
    bool differs = json_array_size(v->differences) > 0;
    bool complete = ls_verify_goes_on(v) && json_array_size(v->not_compared) == 0 &&
                    json_array_size(v->left_out) == 0 && !c->r.stale_accounts;
    bool named = c->r.targets.count > 0;
    const char *verified = json_array_size(c->r.left_out) > 0
                               ? "Verified: the nodes are equal, apart from what was left out."
                           : named ? "Verified: the nodes are equal in the objects that you named."
                                   : "Verified: the nodes are equal.";

    c->scope.everything = !named && complete && !differs;
    if (!ls_ctl_common.dry_run) {
        ls_verify_known_update(v, &c->scope);
    }
    ls_ctl_say(differs    ? LS_CTL_BAD
               : complete ? LS_CTL_GOOD
                          : LS_CTL_WARN,
               "%s",
               differs ? "The nodes still differ."
               : complete
                   ? verified
                   : "No difference is left in what was compared, but that was not everything.");
    json_object_update_new(c->result, json_pack("{s:s, s:O, s:O, s:O}", "result",
                                                differs    ? "different"
                                                : complete ? "equal"
                                                           : "incomplete",
                                                "differences", v->differences, "not_compared",
                                                v->not_compared, "nodes_left_out", v->left_out));
    return differs ? LS_CTL_PROBLEM : complete ? LS_CTL_OK : LS_CTL_FAILED;
}

/* ---- the repair ---- */

static enum ls_ctl_exit apply(struct command *c)
{
    struct ls_verify *v = &c->r.v;
    LS_AUTO char *path = save_path != NULL
                             ? ls_ctl_format("%s", save_path)
                             : ls_ctl_format("lockstep-repair-%" PRId64 ".sql", ls_moment_now());
    struct ls_repair_saved saved = {.path = path};
    struct ls_error err = {};

    if (ls_repair_saved_create(&saved, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED,
                           "Cannot save the old rows, so nothing was changed: %s. Name another "
                           "file with --save",
                           err.text);
    }
    struct ls_repair_progress progress = {.saved = &saved};
    repair_apply(&c->r, &progress);
    v->has_repaired = true;
    int64_t changed = progress.changed;
    ls_ctl_say(LS_CTL_PLAIN,
               "Repaired %" PRId64 " row%s. Commits were paused %" PRId64
               " time%s, for at most %s.",
               changed, changed == 1 ? "" : "s", v->pauses, v->pauses == 1 ? "" : "s",
               ls_ctl_duration(v->longest_pause_us).text);
    json_object_set_new(c->result, "repaired", json_integer(changed));
    if (ls_repair_saved_close(&saved)) {
        ls_ctl_say(LS_CTL_PLAIN, "The old rows are in %s.", path);
        json_object_set_new(c->result, "saved", ls_ctl_json_text(path));
    }
    if (progress.unrecorded[0] != '\0') {
        ls_ctl_warn("The write-set log lacks the repaired rows (%s), so earlier backups cannot be "
                    "restored to a later point. Run 'lockstepctl backup' now",
                    progress.unrecorded);
        json_object_set_new(c->result, "needs_backup", json_true());
    } else if (changed > 0 && v->count > 0 && v->peers[0].reader->provider == LS_CTL_LOCKSTEP) {
        ls_ctl_say(LS_CTL_PLAIN,
                   "A restore from an earlier backup repeats this repair. Binary logs "
                   "do not have it.");
    }
    if (!ls_verify_goes_on(v)) {
        return ls_ctl_interrupted()
                   ? LS_CTL_STOPPED
                   : ls_ctl_fail(LS_CTL_FAILED,
                                 "A node was lost. Repeat the same command when it is back");
    }
    int64_t serial = ls_verify_known_serial(v);
    verify_again(&c->r);
    if (ls_verify_goes_on(v)) { /* it disproves also what was found up to the repair */
        ls_verify_known_update(v, &(struct ls_verify_scope){serial, is_planned, &c->r, false});
    }
    return ls_ctl_interrupted() ? LS_CTL_STOPPED : conclude(c);
}

static enum ls_ctl_exit plan_and_apply(struct command *c)
{
    struct ls_repair *r = &c->r;
    enum ls_ctl_exit code = LS_CTL_OK;

    r->scrub = ls_verify_job(&r->v, "scrub");
    r->excludes_more = !ls_verify_excluded_get(r->scrub, &r->excluded);
    r->left_out = json_array();
    c->scope = (struct ls_verify_scope){ls_verify_known_serial(&r->v), ls_repair_covers, r, false};
    if (!ls_repair_plan_make(r)) {
        return ls_ctl_interrupted() ? LS_CTL_STOPPED
               : ls_verify_goes_on(&r->v)
                   ? ls_ctl_fail(LS_CTL_FAILED, "Nothing was changed: %s", r->v.error)
                   : ls_ctl_fail(LS_CTL_FAILED, "A node was lost, and nothing was changed");
    }
    size_t rows = ls_repair_plan_rows(r);
    c->result = json_pack("{s:o, s:i, s:O}", "plan", ls_repair_show(r), "repaired", 0, "excluded",
                          r->left_out);
    if (json_array_size(r->v.differences) == 0) {
        ls_ctl_say(LS_CTL_PLAIN, "There is nothing to repair.");
        return conclude(c);
    }
    json_object_update_new(
        c->result, json_pack("{s:s, s:O}", "result", "different", "differences", r->v.differences));
    if (!ls_ctl_common.dry_run) {
        ls_verify_known_update(&r->v, &c->scope);
        c->scope.serial += ls_verify_known_serial(&r->v) == c->scope.serial + 1; /* that was ours */
    }
    if (rows == 0) {
        return ls_ctl_fail(LS_CTL_REFUSED, "The nodes differ, and nothing was changed");
    }
    return ls_ctl_confirm(&code, "Make %zu row%s equal to %s%s?", rows, rows == 1 ? "" : "s",
                          from != NULL ? "those of " : "the majority's", from != NULL ? from : "")
               ? apply(c)
               : code;
}

/* Two repairs from different sources would each copy a part of a large table. */
static enum ls_ctl_exit lock(struct ls_verify *v)
{
    struct ls_error err = {};
    enum ls_rc rc = ls_ctl_common.dry_run ? LS_OK : ls_verify_lock(v, "lockstep-repair", &err);

    if (rc == LS_E_BUSY) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "another repair is running. Repeat this one when that has ended; if its "
                           "machine has failed, wait a minute");
    }
    return rc == LS_OK ? LS_CTL_OK : ls_ctl_fail(LS_CTL_FAILED, "%s", err.text);
}

static enum ls_ctl_exit repair(struct command *c)
{
    struct ls_repair *r = &c->r;

    r->v = (struct ls_verify){.chunk_rows = CHUNK_ROWS,
                              .max_pause_us = max_pause_us,
                              .timeout_us = timeout_us,
                              .accounts = true};
    ls_verify_open(&r->v);
    r->v.needed = r->v.count;
    r->voters = (struct ls_repair_voters){.peers = r->v.count,
                                          .cluster_size = ls_verify_voting_size(&r->v),
                                          .source = LS_REPAIR_NO_PEER,
                                          .replicas = r->v.count - ls_verify_voting_peers(&r->v)};
    enum ls_ctl_exit code =
        r->v.count < 2 ? ls_ctl_fail(LS_CTL_FAILED,
                                     "repair needs two nodes to compare, and has %zu", r->v.count)
                       : find_source(r);
    code = code != LS_CTL_OK ? code : check_nodes(&r->v);
    code = code != LS_CTL_OK ? code : lock(&r->v);
    code = code != LS_CTL_OK ? code : plan_and_apply(c);
    if (c->result != NULL) {
        ls_ctl_print_json(c->result);
    }
    ls_verify_close(&r->v);
    return code;
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    struct command c = {};

    if (max_pause_us == 0) {
        return ls_ctl_fail(LS_CTL_USAGE, "--max-pause must be above 0");
    }
    enum ls_ctl_exit code = ls_verify_targets_parse(arguments, &c.r.targets);
    code = code == LS_CTL_OK ? repair(&c) : code;
    ls_repair_plan_free(&c.r);
    return code;
}

const struct ls_ctl_command ls_ctl_repair_command = {
    .name = "repair",
    .arguments = "[DB[.TABLE]...]",
    .max_arguments = SIZE_MAX,
    .summary = "Make rows that differ equal on all nodes while writes go on",
    .description =
        "The command compares the nodes as `verify` does. Without arguments it compares their "
        "accounts too. It shows which rows it would change on which node, and asks.\n\n"
        "For each table it takes a node that agrees with the majority in every row, and copies "
        "that node's rows to the nodes that differ. It saves the old rows in a file, and compares "
        "the nodes again. It briefly pauses all commits for each batch of rows, so no write is "
        "lost. It fires no trigger and no cascade.\n\n"
        "You must name the right node with `--from` to repair accounts, if no node agrees with the "
        "majority in every row, or if a node would lose much of a table. The command changes a "
        "table that the scrub excludes, or one outside InnoDB, only if you name that table. If it "
        "cannot repair something, it says which node to rebuild. The account needs all "
        "privileges.\n\n"
        "The command exits with 4 if it could repair nothing, and otherwise as a final `verify` "
        "would. The JSON has `result`, `plan`, `repaired`, `saved`, `excluded`, and the remaining "
        "`differences`.",
    .options = options,
    .flags = LS_CTL_CONNECTS | LS_CTL_CHANGES,
    .run = run,
};
