/* See excerpts.h. The variables are read on a thread of their own, so that the replication engine's
 * loop never waits for them. */
#include "plugin/provider/stats/excerpts.h"

#include "plugin/problems/node.h"
#include "plugin/problems/peers.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/durability/recover.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/thread.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr int64_t SAMPLE_US = 500'000;
constexpr int64_t CURRENT_US = 3'000'000; /* an older excerpt is neither sent nor shown */
constexpr size_t ROWS_BYTES = 16'384; /* of all rows: a quarter of the health endpoint's sample */

struct excerpt {
    struct ls_uuid id;
    int64_t taken_us;
    char text[LS_REPORT_EXCERPT_SIZE];
};

/* The server loads one provider at a time. */
static ls_mutex lock = LS_MUTEX_STATIC; /* nothing is locked under it */
static struct {
    ls_excerpts_source *read_wsrep, *read_own;
    ls_thread thread;
    bool started, stopping;
    ls_cond wake;
    uint64_t kinds, sent_kinds;
    struct excerpt own, others[LS_MAX_MEMBERS];
} known;

static void put(json_t *variables, const char *prefix, const char *name, const char *value)
{
    char full[100];

    snprintf(full, sizeof(full), "%s%s", prefix, name);
    json_object_set_new(variables, full, ls_rows_string(value));
}

static void put_wsrep(void *variables, const char *name, const char *value)
{
    put(variables, "wsrep_", name, value);
}

static void put_own(void *variables, const char *name, const char *value)
{
    put(variables, "lockstep_", name, value);
}

/* Adds what the server, not the provider, shows. */
static void put_server(json_t *v)
{
    const bool is_primary = strcmp(ls_problems_field(v, "lockstep_primary"), "ON") == 0;

    if (ls_rotation_member_value("wsrep_local_state",
                                 ls_problems_field(v, "wsrep_local_state_comment")) != NULL) {
        put_wsrep(v, "local_state", "4");
        put_wsrep(v, "local_state_comment", "Synced");
    }
    put_wsrep(v, "cluster_status", is_primary ? "Primary" : "non-Primary");
    put_wsrep(v, "ready", ls_server_is_unready() ? "OFF" : "ON");
    put_wsrep(v, "reject_queries", ls_server_rejects_queries() ? "ALL" : "NONE");
    put_wsrep(v, "sst_donor_rejects_queries", ls_server_donor_rejects_queries() ? "ON" : "OFF");
    put(v, "", "read_only", ls_server_is_read_only() ? "ON" : "OFF");
}

/* A node that joins or leaves sends none: its member's row says that better. */
static json_t *make_excerpt(uint64_t *kinds)
{
    json_auto_t *v = json_object();

    *kinds = 0;
    if (ls_recover_server_is_starting() || known.read_wsrep(put_wsrep, v) != 0 ||
        known.read_own(put_own, v) != 0) {
        return NULL;
    }
    put_server(v);
    const long state = strtol(ls_problems_field(v, "wsrep_local_state"), NULL, 10);
    return state >= LS_STATE_DONOR && state <= LS_STATE_SYNCED
               ? ls_peers_excerpt(v, ls_problems_field(v, "lockstep_node_name"), kinds)
               : NULL;
}

static void *run(void *unused)
{
    ls_mutex_lock(&lock);
    while (!known.stopping) {
        if (ls_cond_wait_until(&known.wake, &lock, ls_clock_us() + SAMPLE_US)) {
            continue;
        }
        ls_mutex_unlock(&lock);
        struct excerpt own = {.taken_us = ls_clock_us()};
        uint64_t kinds;
        json_auto_t *excerpt = make_excerpt(&kinds);

        if (json_object_size(excerpt) > 0) {
            ls_rows_dump(excerpt, own.text, sizeof(own.text));
        }
        ls_mutex_lock(&lock);
        known.own = own;
        known.kinds = kinds;
    }
    ls_mutex_unlock(&lock);
    return NULL;
}

void ls_excerpts_start(ls_excerpts_source *wsrep, ls_excerpts_source *own)
{
    memset(&known, 0, sizeof(known));
    known.read_wsrep = wsrep;
    known.read_own = own;
    ls_cond_init(&known.wake);
    known.started = ls_thread_start(&known.thread, "ls-excerpt", run, NULL);
    if (!known.started) {
        ls_warn("Cannot start a thread: the live pages and the metrics of other nodes will not "
                "show this node's problems. Raise the limit on threads, and restart the server");
        ls_cond_destroy(&known.wake);
    }
}

void ls_excerpts_stop(void)
{
    if (!known.started) {
        return;
    }
    ls_mutex_lock(&lock);
    known.stopping = true;
    ls_cond_signal(&known.wake);
    ls_mutex_unlock(&lock);
    ls_thread_join(known.thread);
    ls_cond_destroy(&known.wake);
    known.started = false;
}

static bool is_current(const struct excerpt *e)
{
    return e->text[0] != '\0' && ls_clock_us() - e->taken_us < CURRENT_US;
}

bool ls_excerpts_own(void *ctx, char out[LS_REPORT_EXCERPT_SIZE])
{
    ls_mutex_lock(&lock);
    const bool has_changed = known.kinds != known.sent_kinds;
    known.sent_kinds = known.kinds;
    snprintf(out, LS_REPORT_EXCERPT_SIZE, "%s", is_current(&known.own) ? known.own.text : "");
    ls_mutex_unlock(&lock);
    return has_changed;
}

/* The place of this node, or else the one that was written longest ago. `lock` is held. */
static struct excerpt *place_for(const struct ls_uuid *id)
{
    struct excerpt *oldest = known.others;

    for (struct excerpt *e = known.others; e < known.others + LS_MAX_MEMBERS; e++) {
        if (ls_uuid_equal(&e->id, id)) {
            return e;
        }
        oldest = e->taken_us < oldest->taken_us ? e : oldest;
    }
    return oldest;
}

void ls_excerpts_received(void *ctx, const struct ls_uuid *from, const char *text, size_t size)
{
    ls_mutex_lock(&lock);
    struct excerpt *e = place_for(from);
    e->id = *from;
    e->taken_us = ls_clock_us();
    snprintf(e->text, sizeof(e->text), "%.*s", (int)size, size > 0 ? text : "");
    ls_mutex_unlock(&lock);
}

void ls_excerpts_add_rows(const struct ls_members *all, struct ls_status_rows *rows)
{
    size_t used = 0;

    rows->prefix = "peer_row";
    rows->count = 0;
    for (uint32_t i = 0; i < all->config.count && used < ROWS_BYTES; i++) {
        const struct ls_member *m = &all->config.members[i];

        ls_mutex_lock(&lock);
        const struct excerpt e = *place_for(&m->id);
        ls_mutex_unlock(&lock);
        if (ls_uuid_equal(&e.id, &m->id) && is_current(&e) && ls_members_reaches(all, m)) {
            json_auto_t *row = json_loads(e.text, 0, NULL);

            if (json_is_object(row)) {
                ls_rows_set_text(row, "uuid", LS_UUID_STR(&m->id));
                ls_rows_add(rows, json_incref(row));
                used += strlen(e.text);
            }
        }
    }
}
