/* Opens a change, runs the workers, and ends it with the definition that most nodes have; see
 * on_each_node.h. The end names only nodes whose definition was read under the worker's lock. */
#include "plugin/ctl/cmd/alter/on_each_node.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cmd/alter/nodes.h"
#include "plugin/ctl/cmd/alter/settings.h"
#include "plugin/ctl/cmd/alter/settle.h"
#include "plugin/records/change_rule.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/hash.h"
#include "wsrep/os/clock.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define POLL_US 10000
#define REPEAT_US 1000000 /* a record that has failed certification leaves no trace */
#define PATIENCE_US 30000000
#define NAMES_MOST 16384   /* bytes that a record takes */
#define SHORT_REQUEST 3940 /* of 4096; the option's name, the verb and the note take the rest */

/* A wait that ends after PATIENCE_US. A turn counts for REPEAT_US at most, so a command that was
 * suspended asks the nodes again before it gives up. All zero: it has not begun. */
struct patience {
    int64_t last_us, spent_us;
};

static bool lasts(struct patience *p)
{
    int64_t now_us = ls_clock_us(), turn_us = p->last_us != 0 ? now_us - p->last_us : 0;

    p->last_us = now_us;
    p->spent_us += turn_us < REPEAT_US ? turn_us : REPEAT_US;
    return p->spent_us < PATIENCE_US;
}

static bool is_alive(const struct ls_alter_worker *w)
{
    return w->node->mysql != NULL;
}

static bool takes_part(const struct ls_alter_local *l, const struct ls_alter_worker *w)
{
    return is_alive(w) && w->open.member && w->open.seqno == l->seqno;
}

/* A plain rebuild keeps the definition, so only this run's answer shows it. It counts all the same:
 * the rebuilt table may accept rows and DDL that the old one refuses. */
static bool is_done(const struct ls_alter_local *l, const struct ls_alter_worker *w)
{
    return w->open.started && (w->succeeded || w->definition != l->before);
}

static bool is_alike(const struct ls_alter_local *l, const struct ls_alter_worker *a,
                     const struct ls_alter_worker *b)
{
    return a->definition == b->definition && is_done(l, a) == is_done(l, b);
}

static int64_t position_of(const struct ls_alter_worker *w)
{
    return ls_ctl_status_number(w->node, "wsrep_last_committed", -1);
}

static uint64_t hash_of(const char *text)
{
    return ls_hash64(text, strlen(text));
}

static uint64_t hash_settings(const struct ls_alter_run *r)
{
    LS_AUTO_BUF struct ls_ctl_buf settings = {};

    ls_alter_settings_add_all(r, &settings);
    return hash_of(settings.text);
}

static int by_uuid(const void *a, const void *b)
{
    return strcmp(((const struct ls_alter_worker *)a)->uuid,
                  ((const struct ls_alter_worker *)b)->uuid);
}

static void add_workers(struct ls_alter_local *l)
{
    const struct ls_ctl_cluster *c = &l->run->cluster;

    l->workers = ls_alloc(c->count * sizeof(*l->workers));
    for (size_t i = 0; i < c->count; i++) {
        if (ls_alter_nodes_is_member(c, i)) {
            struct ls_alter_worker *w = &l->workers[l->count++];
            w->run = l->run;
            w->node = ls_ctl_node_new(c->nodes[i]->address);
            snprintf(w->uuid, sizeof(w->uuid), "%s",
                     ls_ctl_status(c->nodes[i], "wsrep_gcomm_uuid"));
            (void)ls_alter_worker_connect(w);
        }
    }
    qsort(l->workers, l->count, sizeof(*l->workers), by_uuid);
}

/* ---- the beginning ---- */

static bool lost(struct ls_alter_local *l, const struct ls_alter_worker *w, enum ls_alter_end end)
{
    return ls_alter_stop(l->run, end, "cannot work on %s: %s", w->node->name, w->node->error);
}

static bool prepare_workers(struct ls_alter_local *l)
{
    add_workers(l);
    LS_ALTER_EACH_WORKER(l, w)
    {
        bool got = false;
        if (!is_alive(w) || !ls_alter_worker_lock(w, false, &got) ||
            (got && !ls_alter_worker_inspect(w))) {
            return lost(l, w, LS_ALTER_REFUSED);
        }
        if (!got) {
            return REFUSE(l->run,
                          "another lockstepctl alter is working on %s. Wait for it, or stop it",
                          w->node->name);
        }
        if (w->definition != l->before) {
            return REFUSE(l->run,
                          "the table has another definition on %s than the plan was made "
                          "for. Compare the nodes with lockstepctl verify",
                          w->node->name);
        }
    }
    return true;
}

/* MariaDB 11 limits the size of wsrep_provider_options, but not of the variable that the plugin
 * wsrep-provider has for each option. */
static bool takes_long_requests(const struct ls_alter_run *r)
{
    LS_EACH_NODE (n, &r->cluster) {
        if (n->mysql != NULL && strtol(ls_ctl_variable(n, "version"), NULL, 10) >= 11 &&
            json_object_get(n->variables, "wsrep_provider_ddl_change") == NULL) {
            return false;
        }
    }
    return true;
}

static bool check_request(struct ls_alter_run *r, size_t size)
{
    return size <= SHORT_REQUEST || takes_long_requests(r) ||
           REFUSE(r,
                  "with plugin-wsrep-provider=OFF, the statement and the names of its tables can "
                  "have only about 1600 bytes. Make the change in several steps, or turn that "
                  "plugin on");
}

/* Writes as many of the first tables as fit `most` bytes, and returns their number. */
static size_t write_names(const json_t *tables, size_t count, size_t most, struct ls_ctl_buf *out)
{
    size_t size = 0;

    for (size_t i = 0; i < count; i++) {
        const json_t *pair = json_array_get(tables, i);
        size += json_string_length(json_array_get(pair, 0)) +
                json_string_length(json_array_get(pair, 1)) + 2;
        if (size > most) {
            return i;
        }
        for (size_t part = 0; part < 2; part++) {
            const char *name = json_string_value(json_array_get(pair, part));
            for (size_t k = 0; k <= strlen(name); k++) {
                ls_ctl_buf_add(out, "%02x", (unsigned char)name[k]);
            }
        }
    }
    return count;
}

static bool write_fence(struct ls_alter_local *l, struct ls_ctl_buf *request)
{
    return write_names(l->related.tables, l->related.fenced, NAMES_MOST, request) ==
               l->related.fenced ||
           REFUSE(l->run, "foreign keys tie it to %zu tables, whose names exceed %d bytes. %s",
                  l->related.fenced - 1, NAMES_MOST, LS_ALTER_ALTERNATIVE);
}

/* For free(). */
static char *statement_of(const struct ls_alter_run *r, bool fenced)
{
    struct ls_ctl_buf sql = {};

    ls_ctl_buf_add(&sql, "ALTER TABLE %s %s", r->quoted.text,
                   fenced ? "" : "ALGORITHM=INPLACE, LOCK=NONE, ");
    ls_alter_settings_add_clauses(r, &sql);
    return sql.text;
}

/* The query event lacks most of the workers' settings, so they become a part of its text. */
static bool write_statement(struct ls_alter_run *r, bool fenced, int64_t timestamp,
                            struct ls_ctl_buf *request)
{
    LS_AUTO char *statement = statement_of(r, fenced);
    LS_AUTO_BUF struct ls_ctl_buf text = {};

    ls_ctl_buf_add(&text, "SET STATEMENT timestamp=%" PRId64 ", ", timestamp);
    ls_alter_settings_add_for_log(r, &text);
    ls_ctl_buf_add(&text, " FOR %s", statement);
    ls_ctl_buf_add(request, ",");
    return ls_alter_worker_describe(r, text.text, timestamp, request);
}

bool ls_alter_local_check_statement(struct ls_alter_run *r, bool fenced)
{
    LS_AUTO_BUF struct ls_ctl_buf event = {};

    return write_statement(r, fenced, INT32_MAX, &event) &&
           check_request(r, event.size + 2 * r->quoted.size);
}

bool ls_alter_local_check_fence(struct ls_alter_local *l, const struct ls_alter_plan *p)
{
    LS_AUTO_BUF struct ls_ctl_buf request = {};

    return write_fence(l, &request) &&
           write_statement(l->run, p->method == LS_ALTER_BY_FENCE, INT32_MAX, &request) &&
           check_request(l->run, request.size);
}

static bool open_change(struct ls_alter_local *l, const char *note, const char *request)
{
    struct ls_alter_worker *w = &l->workers[0];
    int64_t sent_us = 0;

    for (struct patience patience = {}; lasts(&patience);) {
        if (ls_clock_us() > sent_us + REPEAT_US) {
            sent_us = ls_clock_us();
            for (size_t i = 1; l->open && i < l->count; i++) { /* or their sessions time out */
                (void)ls_alter_worker_refresh(&l->workers[i]);
            }
            if (ls_ctl_set_provider_option(w->node, "ddl.change", request)) {
                l->began = l->open = true;
            } else if (!l->open && is_alive(w)) {
                return REFUSE(l->run,
                              "%s does not begin the change, as when a node is not Synced. "
                              "Its error log has the reason",
                              w->node->name);
            }
        }
        ls_thread_sleep(POLL_US);
        if (!ls_alter_worker_refresh(w)) {
            return lost(l, w, LS_ALTER_CUT_OFF);
        }
        if (w->open.ours && strcmp(w->open.note, note) == 0) {
            l->seqno = w->open.seqno;
            l->settles = w->open.settles;
            return true;
        }
    }
    return ls_alter_stop(l->run, LS_ALTER_CUT_OFF, "%s has not applied the change's beginning",
                         w->node->name);
}

/* ---- the statements ---- */

/* A node that lags comes to the change later, and one without quorum perhaps never. */
static bool awaits_begin(const struct ls_alter_local *l, struct ls_alter_worker *w)
{
    return ls_alter_worker_refresh(w) && w->open.seqno != l->seqno && ls_ctl_has_quorum(w->node) &&
           position_of(w) < l->seqno;
}

static void stay(struct ls_alter_local *l)
{
    LS_ALTER_EACH_WORKER(l, w)
    {
        if (!l->settles && is_alive(w)) {
            ls_alter_worker_stay(w);
        }
    }
}

static bool await_nodes(struct ls_alter_local *l)
{
    stay(l);
    LS_ALTER_EACH_WORKER(l, w)
    {
        for (int64_t report_us = ls_clock_us() + 3 * REPEAT_US; awaits_begin(l, w);) {
            if (ls_clock_us() > report_us) {
                report_us = INT64_MAX;
                ls_ctl_warn("waiting for %s, which lags behind", w->node->name);
            }
            if (!ls_alter_sleep(l->run, POLL_US)) {
                return false;
            }
            ls_alter_settle_tend(l);
        }
        if (ls_alter_worker_inspect(w) && !w->open.started && w->definition != l->before) {
            return ls_alter_stop(l->run, LS_ALTER_IMPOSSIBLE,
                                 "another statement has altered the table meanwhile");
        }
    }
    return true;
}

/* A member that has lost its worker would make the change at its end, and hold commits up. */
static bool check_workers(struct ls_alter_local *l)
{
    const struct ls_alter_worker *gone = NULL;
    int64_t members = 0, alive = 0;

    LS_ALTER_EACH_WORKER(l, w)
    {
        if (takes_part(l, w) && ls_ctl_has_quorum(w->node)) {
            members = w->open.members;
            alive++;
        }
        gone = is_alive(w) ? gone : w;
    }
    return !l->settles || gone == NULL || alive >= members || lost(l, gone, LS_ALTER_CUT_OFF);
}

static void watch_workers(struct ls_alter_local *l)
{
    LS_AUTO int *reported = ls_alloc((l->count + 1) * sizeof(*reported));
    size_t running;

    do {
        ls_thread_sleep(POLL_US);
        ls_alter_settle_tend(l);
        running = 0;
        for (size_t i = 0; i < l->count; i++) {
            int waits = atomic_load(&l->workers[i].lock_waits);
            running += atomic_load(&l->workers[i].running);
            if (waits > reported[i]) {
                reported[i] = waits;
                ls_ctl_warn("a transaction or query on %s keeps the table open; trying again there",
                            l->workers[i].node->name);
            }
        }
        ls_ctl_progress((int64_t)(l->count - running), (int64_t)l->count, "nodes", "Altering");
    } while (running > 0);
    ls_ctl_progress_end();
}

static bool run_workers(struct ls_alter_local *l)
{
    struct ls_alter_run *r = l->run;
    LS_AUTO char *statement = statement_of(r, l->fenced);
    LS_AUTO_BUF struct ls_ctl_buf near = {};

    (void)write_names(l->related.tables, json_array_size(l->related.tables),
                      takes_long_requests(r) ? NAMES_MOST : SHORT_REQUEST / 2, &near);
    LS_ALTER_EACH_WORKER(l, w)
    {
        if (takes_part(l, w) && ls_ctl_has_quorum(w->node) && !is_done(l, w)) {
            ls_alter_worker_start(w, statement, l->timestamp, near.text);
        }
    }
    watch_workers(l);
    LS_ALTER_EACH_WORKER(l, w)
    {
        ls_alter_worker_join(w);
    }
    return ls_alter_sleep(r, 0);
}

/* ---- the end ---- */

/* Reads every node, and waits until each member is either read or out of the cluster. A change that
 * settles needs no wait, and no reason for a failure. */
static bool survey(struct ls_alter_local *l, bool forced)
{
    for (struct patience patience = {};; ls_thread_sleep(10 * POLL_US)) {
        int64_t members = 0, read = 0, alive = 0;
        LS_ALTER_EACH_WORKER(l, w)
        {
            alive += is_alive(w);
            if (ls_alter_worker_inspect(w) && takes_part(l, w) && ls_ctl_has_quorum(w->node)) {
                members = w->open.members > members ? w->open.members : members;
                read++;
            }
        }
        if (read > 0 && (read >= members || forced)) {
            return true;
        }
        if (l->settles) {
            return false;
        }
        if (alive == 0 || !lasts(&patience)) {
            return ls_alter_stop(l->run, LS_ALTER_CUT_OFF,
                                 "only %" PRId64 " of the nodes that take part can be asked", read);
        }
    }
}

static size_t count_alike(const struct ls_alter_local *l, const struct ls_alter_worker *like)
{
    size_t count = 0;

    LS_ALTER_EACH_WORKER(l, w)
    {
        count += takes_part(l, w) && (like == NULL || is_alike(l, w, like));
    }
    return count;
}

/* A node of the cluster with the most frequent result; the new table wins a tie. */
static struct ls_alter_worker *find_winner(const struct ls_alter_local *l)
{
    struct ls_alter_worker *winner = NULL;
    size_t best = 0;

    LS_ALTER_EACH_WORKER(l, w)
    {
        size_t score = 2 * count_alike(l, w) + is_done(l, w);
        if (takes_part(l, w) && ls_ctl_has_quorum(w->node) && score > best) {
            best = score;
            winner = w;
        }
    }
    return winner;
}

/* Sends the end through any of the winners, until all of them that have quorum have applied it. */
static bool close_change(struct ls_alter_local *l, uint64_t definition, const char *request)
{
    int64_t sent_us = 0;

    for (struct patience patience = {}; lasts(&patience);) {
        size_t behind = 0, asked = 0;
        LS_ALTER_EACH_WORKER(l, w)
        {
            if (w->definition != definition || !ls_alter_worker_refresh(w) ||
                !ls_ctl_has_quorum(w->node)) {
                continue;
            }
            asked++;
            behind += w->open.seqno == l->seqno;
            l->open = l->open && w->open.seqno == l->seqno;
            if (l->open && ls_clock_us() > sent_us + REPEAT_US &&
                ls_ctl_set_provider_option(w->node, "ddl.change", request)) {
                sent_us = ls_clock_us();
            }
        }
        if ((!l->open && behind == 0) || (l->settles && asked == 0)) {
            break;
        }
        ls_thread_sleep(POLL_US);
    }
    return !l->open || l->settles ||
           ls_alter_stop(l->run, LS_ALTER_CUT_OFF, "no node has applied the change's end");
}

static void warn_of_leaving(const struct ls_alter_worker *w)
{
    ls_ctl_warn("%s is not known to have the table that the other nodes have (%s). It leaves the "
                "cluster: restart it, and it receives an SST",
                w->node->name,
                w->error != NULL ? w->error
                : is_alive(w)    ? "its result differs"
                                 : w->node->error);
}

/* A node that an end leaves out checks its own table, and makes the change if it has to. */
static void add_loser(const struct ls_alter_local *l, struct ls_alter_worker *w,
                      struct ls_ctl_buf *request)
{
    if (takes_part(l, w) && (is_done(l, w) || w->error != NULL)) {
        ls_ctl_buf_add(request, ",-%s", w->uuid);
        warn_of_leaving(w);
    } else if (takes_part(l, w)) {
        ls_ctl_warn("%s makes the change now. Its commits wait meanwhile", w->node->name);
    }
    ls_alter_worker_release(w);
}

/* After survey(). */
static bool conclude(struct ls_alter_local *l)
{
    const struct ls_alter_worker *winner = find_winner(l);
    LS_AUTO_BUF struct ls_ctl_buf request = {};
    bool made = is_done(l, winner), failed = true;

    ls_ctl_buf_add(&request, "%s,%" PRId64, made ? "made" : "not_made", l->seqno);
    LS_ALTER_EACH_WORKER(l, w)
    {
        if (takes_part(l, w) && is_alike(l, w, winner)) {
            ls_ctl_buf_add(&request, ",%s", w->uuid);
            failed = failed && w->error != NULL;
        } else if (l->settles) {
            add_loser(l, w, &request);
        } else if (made || w->open.started || w->statement != NULL) {
            warn_of_leaving(w);
        }
    }
    bool ok = close_change(l, winner->definition, request.text);
    if (ok && l->open) {
        return ls_alter_settle_await(l);
    }
    /* If the statement has failed, a new definition is another statement's. */
    l->changed = ok && made && !failed;
    return ok;
}

/* Ends the statements that run, also those that a broken connection has left behind. */
static void take_locks(struct ls_alter_local *l, bool only_own)
{
    LS_ALTER_EACH_WORKER(l, w)
    {
        bool got = is_alive(w) && w->locked;
        if (!got && (w->locked || !only_own) && (is_alive(w) || ls_alter_worker_connect(w))) {
            while (ls_alter_worker_lock(w, true, &got) && !got) {
            }
        }
        if (!got) {
            ls_ctl_disconnect(w->node);
        }
    }
}

static bool is_half_made(const struct ls_alter_local *l)
{
    size_t count = 0;

    LS_ALTER_EACH_WORKER(l, w)
    {
        count += w->succeeded;
    }
    return count > 0 && count < l->count;
}

/* The run has failed or was interrupted. It ends the change unless that would cost an SST. If the
 * change settles and a node has made it, the other statements are left to run to their end. */
static bool give_up(struct ls_alter_local *l)
{
    if (l->settles && is_half_made(l)) {
        return false;
    }
    take_locks(l, true);
    if (survey(l, false) && count_alike(l, find_winner(l)) == count_alike(l, NULL)) {
        (void)conclude(l);
    }
    return false;
}

static bool finish(struct ls_alter_local *l)
{
    if (!await_nodes(l) || !check_workers(l) || !run_workers(l)) {
        return give_up(l);
    }
    if (!(!l->released && survey(l, false) ? conclude(l)
                                           : l->settles && ls_alter_settle_await(l))) {
        return false;
    }
    LS_ALTER_EACH_WORKER(l, w)
    {
        if (!l->changed && w->error != NULL) {
            return ls_alter_stop(l->run, LS_ALTER_IMPOSSIBLE, "ALTER TABLE has failed on %s: %s",
                                 w->node->name, w->error);
        }
        if (l->released && w->error != NULL) {
            ls_ctl_warn(
                "ALTER TABLE has failed on %s: %s. That node tries it once more, and leaves "
                "the cluster if it fails again; see lockstepctl status",
                w->node->name, w->error);
        }
    }
    return l->changed ||
           ls_alter_stop(l->run, LS_ALTER_CUT_OFF, "too few nodes could make the change");
}

bool ls_alter_local_make(struct ls_alter_local *l, const struct ls_alter_plan *p)
{
    LS_AUTO_BUF struct ls_ctl_buf request = {};

    l->fenced = p->method == LS_ALTER_BY_FENCE;
    l->change = hash_of(l->run->change.text.text);
    l->asked = l->run->change.step_of != NULL ? hash_of(l->run->change.step_of) : l->change;
    l->before = ls_alter_hash_definition(p->original.definition);
    l->timestamp = ls_clock_wall_ms() / 1000;
    l->settings = hash_settings(l->run);
    LS_AUTO char *note = ls_ctl_format(
        "%" PRIx64 ":%" PRIx64 ":%" PRIx64 ":%" PRIx64 ":%" PRIx64 LS_CHANGE_NOTE_SETTLES,
        l->change, l->before, (uint64_t)l->timestamp, l->settings, l->asked);
    ls_ctl_buf_add(&request, "%s,%s,", l->fenced ? "fenced" : "online", note);
    return write_fence(l, &request) && write_statement(l->run, l->fenced, l->timestamp, &request) &&
           prepare_workers(l) && ls_alter_sleep(l->run, 0) && open_change(l, note, request.text) &&
           finish(l);
}

/* ---- the change of an earlier run ---- */

static void adopt(struct ls_alter_local *l)
{
    struct ls_alter_open open = ls_alter_open_of(l->run, l->run->node);
    char *at = open.note;

    l->seqno = open.seqno;
    l->fenced = open.fenced;
    l->settles = open.settles;
    l->open = true;
    l->change = strtoull(at, &at, 16);
    l->before = strtoull(at + (*at == ':'), &at, 16);
    l->timestamp = (int64_t)strtoull(at + (*at == ':'), &at, 16);
    l->settings = strtoull(at + (*at == ':'), &at, 16);
    l->asked = strtoull(at + (*at == ':'), NULL, 16);
}

/* An end that the earlier run has sent may still be in flight, and must not come after this run's
 * statements have begun. A newer record makes it fail certification. So this waits until every
 * member has applied one, or that end. */
static bool renew(struct ls_alter_local *l)
{
    char request[32];
    int64_t seen = 0, sent_us = 0;

    snprintf(request, sizeof(request), "renew,%" PRId64, l->seqno);
    LS_ALTER_EACH_WORKER(l, w)
    {
        int64_t at = ls_alter_worker_refresh(w) ? position_of(w) : 0;
        seen = at > seen ? at : seen;
    }
    for (struct patience patience = {}; lasts(&patience);) {
        size_t renewed = 0, behind = 0;
        LS_ALTER_EACH_WORKER(l, w)
        {
            if (!ls_alter_worker_refresh(w) || !takes_part(l, w) || !ls_ctl_has_quorum(w->node)) {
                continue;
            }
            *(w->open.last_record > seen ? &renewed : &behind) += 1;
            if (renewed == 0 && ls_clock_us() > sent_us + REPEAT_US &&
                ls_ctl_set_provider_option(w->node, "ddl.change", request)) {
                sent_us = ls_clock_us();
            }
        }
        if (behind == 0) {
            l->began = l->open = renewed > 0;
            return l->open || l->settles ||
                   REFUSE(l->run, "another lockstepctl alter has just ended. Check the table");
        }
        ls_thread_sleep(POLL_US);
    }
    return ls_alter_stop(l->run, LS_ALTER_CUT_OFF, "a node lags behind; see lockstepctl status");
}

bool ls_alter_local_resume(struct ls_alter_local *l)
{
    adopt(l);
    if ((l->settles ? l->asked : l->change) != hash_of(l->run->change.text.text)) {
        return REFUSE(l->run, "an earlier run has begun another change of it. Finish that with the "
                              "same command, or end it with --cancel");
    }
    if (l->settles) {
        l->began = true;
        add_workers(l);
        return ls_alter_settle_await(l);
    }
    /* Nodes that have run the statement and nodes that still have to would get other values. */
    if (l->settings != hash_settings(l->run)) {
        return REFUSE(l->run,
                      "the change began with another time_zone, div_precision_increment or "
                      "similar setting than %s has. Finish it on a node that has the "
                      "settings of the first one, or end it with --cancel",
                      l->run->node->name);
    }
    add_workers(l);
    stay(l);
    LS_ALTER_EACH_WORKER(l, w)
    {
        bool got = false;
        for (int i = 0; is_alive(w) && ls_alter_worker_lock(w, false, &got) && !got; i++) {
            if (i == 0) {
                ls_ctl_warn(
                    "waiting for the earlier run or its statement on %s. --cancel would end it",
                    w->node->name);
            }
            if (!ls_alter_sleep(l->run, 0)) {
                return false;
            }
        }
    }
    return ls_alter_related_find(l->run, &l->related) && renew(l) && survey(l, false) && finish(l);
}

bool ls_alter_local_cancel(struct ls_alter_local *l)
{
    adopt(l);
    add_workers(l);
    stay(l);
    take_locks(l, false);
    if (!renew(l)) {
        return false;
    }
    l->began = true;
    return l->open && survey(l, true) ? conclude(l) : l->settles && ls_alter_settle_await(l);
}

void ls_alter_local_free(struct ls_alter_local *l)
{
    LS_ALTER_EACH_WORKER(l, w)
    {
        ls_alter_worker_free(w);
    }
    free(l->workers);
    json_decref(l->related.tables);
    json_decref(l->related.affected);
}
