/* Collects the evidence on a replacement, and acts on ls_ddl_after_replace(). */
#include "plugin/provider/ddl/origin/replace.h"

#include "plugin/provider/ddl/dropped_tables.h"
#include "plugin/provider/ddl/mark.h"
#include "plugin/provider/ddl/origin/request.h"
#include "plugin/provider/ddl/origin/statement.h"
#include "plugin/provider/ddl/rules/replacement.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/checks/replace_table.h"
#include "plugin/provider/mariadb/server/schema/definitions.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/sql/query_event.h"
#include "plugin/provider/node/fatal.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/order/trx.h"
#include "plugin/records/facts.h"
#include "plugin/records/step.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/thread.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Limits waits that only spare the client a surprise. An applier may need the client's locks. */
constexpr int64_t COURTESY_US = 1'500'000;
constexpr int64_t POLL_US = 2'000;

static void (*release_forgotten)(struct ls_provider *p);

static struct ls_ddl_replacing *own(void)
{
    return &ls_ddl_request()->outer.replacing;
}

/* The table as the server names it in a TOI statement. */
struct subject {
    wsrep_buf_t parts[2];
    wsrep_key_t key;
    void *note;
    size_t note_size;
};

static void describe(const struct ls_table_name *t, struct subject *out)
{
    out->parts[0] = (wsrep_buf_t){t->db, strlen(t->db)};
    out->parts[1] = (wsrep_buf_t){t->table, strlen(t->table)};
    out->key = (wsrep_key_t){out->parts, 2};
    out->note = ls_note_make(&out->key, 1, LS_REPEAT_ALWAYS, &out->note_size);
}

static struct ls_definitions read_table(const struct ls_provider *p, const struct ls_table_name *t)
{
    struct ls_definitions d = {.known = false};
    struct subject s = {};

    if (t != NULL && t->table[0] != '\0') {
        describe(t, &s);
        ls_definitions_read(p->server.data_dir, s.note, s.note_size, &d);
        free(s.note);
    }
    return d;
}

static void notice(void *ctx, const struct ls_table_name *table, bool ordered)
{
    struct ls_provider *p = ctx;

    if (ordered || !own()->noticed) {
        ls_ddl_mark_sync_earlier(p);
    }
    if (ordered && table != NULL) {
        ls_replacements_supersede(p, table);
    } else if (!ordered && !own()->noticed) {
        struct ls_definitions d = read_table(p, table);
        own()->noticed = true;
        own()->open = ls_replacements_open(p, table, !d.known || d.first_exists,
                                           ls_definitions_fingerprint(&d));
    }
}

void ls_client_replace_expect(struct ls_provider *p, bool is_expected)
{
    if (is_expected && !own()->is_expected && !own()->noticed) {
        ls_ddl_mark_sync_earlier(p);
        ls_ddl_mark_doubt(p);
        own()->is_expected = true;
    } else if (!is_expected && own()->is_expected) {
        (void)ls_saved_state_mark_safe(p->data.saved, NULL);
        own()->is_expected = false;
    }
}

/* The old table's definition is gone, so it is taken to differ from whatever comes. */
void ls_client_replace_follow(struct ls_provider *p, const struct ls_table_name *table,
                              bool ordered, bool has_dropped)
{
    if (ordered) {
        ls_replacements_supersede(p, table);
    } else if (!own()->noticed) {
        own()->noticed = own()->follows_events = true;
        own()->open = ls_replacements_open(p, table, has_dropped, LS_FINGERPRINT_NONE);
    }
    ls_client_replace_expect(p, false);
}

static void await_applied(struct ls_provider *p, int64_t seqno)
{
    ls_server_wait_begin();
    (void)ls_monitor_wait(&p->apply_order, seqno, ls_clock_us() + COURTESY_US, NULL, NULL);
    ls_server_wait_end();
}

/* The file is read first: a statement supersedes a replacement before it creates the table. */
static enum ls_replace_action decide(struct ls_provider *p, const struct ls_replacement *r,
                                     struct ls_replace_ending e)
{
    const struct ls_definitions d = read_table(p, &r->name);

    e.before = r->fingerprint;
    e.now = ls_definitions_fingerprint(&d);
    e.absent = d.known && !d.first_exists;
    ls_mutex_lock(&p->lock);
    e.superseded = r->superseded;
    e.linked = r->linked != 0;
    ls_mutex_unlock(&p->lock);
    return ls_ddl_after_replace(&e);
}

/* False: nothing is known to be ordered, and r is still the caller's. */
static bool drop_on_all_nodes(struct ls_provider *p, struct ls_replacement *r, bool locked)
{
    const struct ls_table_name *t = &r->name;
    struct subject s = {};
    size_t size = 0;
    void *event = ls_query_event_drop_table(t, &size);

    describe(t, &s);
    int64_t seqno = ls_toi_order_for_appliers(p, &s.key, &(wsrep_buf_t){event, size},
                                              &(wsrep_buf_t){s.note, s.note_size}, locked);
    free(s.note);
    free(event);
    if (seqno == LS_SEQNO_UNDEFINED) {
        return false;
    }
    ls_info(
        "The server has dropped %s.%s on this node only, as a failed CREATE OR REPLACE TABLE ... "
        "SELECT does. All nodes drop that table, with seqno %lld",
        t->db, t->table, (long long)seqno);
    ls_replacements_close_at(p, r, seqno);
    if (!locked) {
        await_applied(p, seqno);
    }
    return true;
}

static struct ls_replacement *take_local(void)
{
    struct ls_replacement *r = own()->open;

    own()->noticed = own()->missed = false;
    own()->open = NULL;
    return r;
}

static void end_uncommitted(struct ls_provider *p, struct ls_replacement *r,
                            struct ls_replace_ending e)
{
    /* It may have lost a conflict with another node's replacement, whose table is to stay. */
    if (!e.locked && decide(p, r, e) != LS_REPLACE_EQUAL) {
        await_applied(p, atomic_load(&p->delivered_seqno));
    }
    enum ls_replace_action action = decide(p, r, e);
    /* Without patches, a later replacement shows itself only after it has written its file. */
    for (const int64_t due_us = ls_clock_us() + COURTESY_US;
         action == LS_REPLACE_LEAVE && !e.locked && own()->follows_events && ls_clock_us() < due_us;
         action = decide(p, r, e)) {
        ls_thread_sleep(POLL_US);
    }
    if (action == LS_REPLACE_EQUAL) {
        ls_replacements_close(p, r);
    } else if (action != LS_REPLACE_DROP || !drop_on_all_nodes(p, r, e.locked)) {
        ls_replacements_abandon(p, r);
    }
}

static void fails_early(void *ctx)
{
    release_forgotten(ctx);
    struct ls_replacement *r = take_local();

    if (r != NULL) {
        end_uncommitted(ctx, r, (struct ls_replace_ending){.failed = true, .locked = true});
    }
}

void ls_client_replace_fails_early(struct ls_provider *p)
{
    fails_early(p);
}

const char *ls_client_replace_reword(const char *error)
{
    static const char unchanged[] = "Rolled back, and no node has changed.";

    if (own()->open == NULL || strncmp(error, unchanged, strlen(unchanged)) != 0) {
        return error;
    }
    snprintf(own()->error, sizeof(own()->error),
             "Rolled back, but OR REPLACE has dropped the old table.%s", error + strlen(unchanged));
    return own()->error;
}

/* A statement that this node has not begun by now conflicts with the table's key instead. */
bool ls_client_replace_refuses_commit(struct ls_provider *p, struct ls_trx *trx)
{
    if (own()->open == NULL) {
        return false;
    }
    trx->most_seen = ls_monitor_position(&p->apply_order);
    ls_mutex_lock(&p->lock);
    const bool refuses = own()->open->is_referenced;
    ls_mutex_unlock(&p->lock);
    return refuses;
}

void ls_client_replace_replays(struct ls_provider *p)
{
    if (own()->open != NULL) {
        ls_mutex_lock(&p->lock);
        own()->missed = own()->open->linked != 0;
        ls_mutex_unlock(&p->lock);
    }
}

void ls_client_replace_end(struct ls_provider *p, bool committed, bool failed)
{
    const bool missed = own()->missed;
    struct ls_replacement *r = take_local();

    if (r != NULL && committed) {
        if (missed) {
            ls_fatal_diverge(p, "DDL has needed a table that CREATE OR REPLACE TABLE ... SELECT "
                                "had dropped on this node only");
        }
        void *connection = ls_server_leave_connection();
        ls_replacements_close(p, r);
        ls_server_enter_connection(connection);
    } else if (r != NULL) {
        end_uncommitted(p, r,
                        (struct ls_replace_ending){.failed = failed || ls_session_error() != 0});
    }
}

void ls_client_replace_init(struct ls_provider *p, void (*release)(struct ls_provider *p))
{
    static const struct ls_replace_watcher watcher = {notice, fails_early};

    release_forgotten = release;
    ls_replace_watch(&watcher, p);
}

void ls_client_replace_destroy(struct ls_provider *p)
{
    ls_replace_watch(NULL, NULL);
    while (p->data.replacements != NULL) { /* their marks stay in the file */
        struct ls_replacement *r = p->data.replacements;
        p->data.replacements = r->next;
        free(r);
    }
}
