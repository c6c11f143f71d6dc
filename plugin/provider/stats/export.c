/* Implements the symbols of export.h. */
#include "plugin/provider/stats/export.h"

#include "plugin/provider/node/node.h"
#include "plugin/provider/node/proxy_clients.h"
#include "plugin/provider/stats/commit_steps.h"
#include "plugin/provider/stats/conflicts.h"
#include "plugin/provider/stats/events.h"
#include "plugin/provider/stats/excerpts.h"
#include "plugin/provider/stats/jobs.h"
#include "plugin/provider/stats/members.h"
#include "plugin/provider/stats/metadata_waits.h"
#include "plugin/provider/stats/proxy_checks.h"
#include "plugin/provider/stats/recent_log.h"
#include "plugin/provider/stats/rows.h"
#include "plugin/provider/stats/trust.h"
#include "plugin/provider/stats/variables.h"
#include "plugin/provider/stats/wsrep.h"

#include "wsrep/base/assert.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define SAMPLING_US 500000
#define SAMPLE_US 2000

/* The server loads one provider at a time. */
static ls_mutex gate = LS_MUTEX_STATIC;
static struct ls_provider *in_use;
static _Atomic uint16_t health_port;

void ls_export_open(struct ls_provider *p)
{
    ls_mutex_lock(&gate);
    in_use = p;
    ls_mutex_unlock(&gate);
}

void ls_export_close(struct ls_provider *p)
{
    ls_mutex_lock(&gate);
    if (in_use == p) {
        in_use = NULL;
    }
    ls_mutex_unlock(&gate);
}

void ls_export_post_job(const char *request)
{
    ls_mutex_lock(&gate);
    if (in_use != NULL) {
        (void)ls_jobs_post(in_use, request, NULL);
    }
    ls_mutex_unlock(&gate);
}

uint16_t ls_export_health_port(void)
{
    return atomic_load(&health_port);
}

int lockstep_health_port_v1(unsigned port)
{
    atomic_store(&health_port, (uint16_t)port);
    return 0;
}

int lockstep_proxy_check_v1(void)
{
    ls_proxy_checks_note();
    return 0;
}

int lockstep_proxies_v1(const char *addresses)
{
    ls_proxy_clients_note_proxies(addresses);
    return 0;
}

/* The plugin may be of the previous release, so the table of variables is passed on in its three
 * parts: two that fill a struct lockstep_status each, and the rest among the members' rows, which
 * every release shows whatever their names. */
static const struct ls_variable_range first_part = {0, LOCKSTEP_STATUS_VARS},
                                      second_part = {LOCKSTEP_STATUS_VARS, LOCKSTEP_STATUS_VARS},
                                      last_part = {2 * LOCKSTEP_STATUS_VARS, SIZE_MAX};

struct packing {
    struct lockstep_status *out;
    size_t used; /* of its text; the last byte stays free for a NUL */
};

/* Adds a variable to the struct, and cuts off what does not fit of its value. */
static void pack(void *ctx, const char *name, const char *value)
{
    struct packing *k = ctx;
    char *copy = k->out->text + k->used;

    LS_ASSERT(k->out->count < LOCKSTEP_STATUS_VARS);
    ls_text_copy(copy, sizeof(k->out->text) - k->used, value);
    k->used += strlen(copy);
    k->used += k->used + 1 < sizeof(k->out->text);
    k->out->vars[k->out->count].name = name;
    k->out->vars[k->out->count++].value = copy;
}

static void each_in(struct ls_variable_range part, ls_variable_fn *fn, void *ctx)
{
    ls_mutex_lock(&gate);
    struct ls_members *all = in_use != NULL ? ls_members_read(in_use) : NULL;
    if (all != NULL) {
        ls_variables_each(in_use, all, part, fn, ctx);
    }
    ls_mutex_unlock(&gate);
    free(all);
}

int ls_export_each_variable(void (*fn)(void *ctx, const char *name, const char *value), void *ctx)
{
    each_in((struct ls_variable_range){0, SIZE_MAX}, fn, ctx);
    return 0;
}

static int export_part(struct ls_variable_range part, struct lockstep_status *out)
{
    out->count = 0;
    each_in(part, pack, &(struct packing){.out = out});
    return out->count > 0 ? 0 : -1;
}

int lockstep_status_v1(struct lockstep_status *out)
{
    return export_part(first_part, out);
}

int lockstep_more_status_v1(struct lockstep_status *out)
{
    return export_part(second_part, out);
}

static void add_rows(struct ls_provider *p, enum lockstep_rows which, struct ls_status_rows *rows)
{
    struct ls_members *all;

    switch (which) {
    case LOCKSTEP_ROWS_MEMBERS:
        rows->prefix = "member_row";
        all = ls_members_read(p);
        if (all != NULL) {
            ls_variables_each(p, all, last_part, rows->fn, rows->ctx);
            ls_members_add_rows(all, rows);
            rows->prefix = "missing_row";
            rows->count = 0;
            ls_members_add_missing_rows(all, rows);
            rows->prefix = "outsider_row";
            rows->count = 0;
            ls_members_add_outsider_rows(all, rows);
            ls_trust_add_rows(&all->config.trust, rows);
            ls_excerpts_add_rows(all, rows);
        }
        free(all);
        ls_jobs_add_rows(p, rows);
        break;
    case LOCKSTEP_ROWS_CONFLICTS:
    case LOCKSTEP_ROWS_CONFLICT_KEYS:
        rows->prefix = "conflict_row";
        ls_conflict_rows_add(p, which == LOCKSTEP_ROWS_CONFLICT_KEYS, rows);
        break;
    case LOCKSTEP_ROWS_EVENTS:
        rows->prefix = "event_row";
        ls_event_rows_add(p, rows);
        break;
    case LOCKSTEP_ROWS_LOG:
        rows->prefix = "log_row";
        ls_recent_log_add_rows(rows);
        break;
    case LOCKSTEP_ROWS_ACTIVITY:
        break;
    }
}

/* Other readers of the status, such as the health checks, get the gate between two samples. */
static int export_activity(struct ls_status_rows *rows)
{
    struct ls_commit_steps steps = {};

    for (const int64_t end_us = ls_clock_us() + SAMPLING_US; steps.last_us < end_us;) {
        ls_thread_sleep(SAMPLE_US);
        ls_mutex_lock(&gate);
        const bool open = in_use != NULL;
        if (open) {
            ls_commit_steps_sample(in_use, &steps);
        }
        ls_mutex_unlock(&gate);
        if (!open) {
            return -1;
        }
    }
    rows->prefix = "activity_row";
    ls_commit_steps_add_row(&steps, rows);
    ls_metadata_waits_add_rows(rows);
    return 0;
}

int lockstep_rows_v1(enum lockstep_rows which,
                     void (*fn)(void *ctx, const char *name, const char *value), void *ctx)
{
    struct ls_status_rows rows = {.fn = fn, .ctx = ctx};

    if (which == LOCKSTEP_ROWS_ACTIVITY) {
        return export_activity(&rows);
    }
    ls_mutex_lock(&gate);
    bool open = in_use != NULL;
    if (open) {
        add_rows(in_use, which, &rows);
    }
    ls_mutex_unlock(&gate);
    return open ? 0 : -1;
}

static void show_variable(const struct wsrep_stats_var *v,
                          void (*fn)(void *ctx, const char *name, const char *value), void *ctx)
{
    char text[40];

    switch (v->type) {
    case WSREP_VAR_STRING:
        fn(ctx, v->name, v->value._string);
        break;
    case WSREP_VAR_INT64:
        snprintf(text, sizeof(text), "%" PRId64, v->value._int64);
        fn(ctx, v->name, text);
        break;
    case WSREP_VAR_DOUBLE:
        snprintf(text, sizeof(text), "%f", v->value._double);
        fn(ctx, v->name, text);
        break;
    }
}

int lockstep_variables_v1(void (*fn)(void *ctx, const char *name, const char *value), void *ctx)
{
    wsrep_t self = {};
    int rc = -1;

    ls_mutex_lock(&gate);
    if (in_use != NULL) {
        self.ctx = in_use;
        struct wsrep_stats_var *vars = ls_wsrep_stats_get(&self);
        for (const struct wsrep_stats_var *v = vars; v != NULL && v->name != NULL; v++) {
            show_variable(v, fn, ctx);
        }
        ls_wsrep_stats_free(&self, vars);
        rc = 0;
    }
    ls_mutex_unlock(&gate);
    return rc;
}
