/* A record is a report of /health, cut down to what the charts read (web/history.js). */
#include "plugin/health/recorder.h"

#include "plugin/health/internal.h"
#include "wsrep/os/clock.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

constexpr int64_t INTERVAL_US = 3'000'000;
#define RECORDS 301 /* 900 s lie between the first and the last */

struct record {
    int64_t taken_us;
    char *whole, *nameless; /* NULL: there is none */
};

struct ls_health_recorder {
    const struct ls_health *health;
    ls_thread thread;
    ls_mutex lock; /* guards the rest */
    ls_cond stopping;
    bool stop;
    struct record at[RECORDS];
    size_t next; /* also the oldest */
};

static json_t *pick(const json_t *from, const char *const *keys)
{
    json_t *picked = json_object();

    for (; *keys != NULL; keys++) {
        json_object_set(picked, *keys, json_object_get(from, *keys));
    }
    return picked;
}

/* For free(), or NULL. */
static char *cut_down(const json_t *report)
{
    static const char *const keys[] = {"answers",        "node",
                                       "time_ms",        "state",
                                       "cluster_status", "cluster_state_uuid",
                                       "majority_heard", "members_stale",
                                       "last_committed", "ordered_seqno",
                                       "receive_queue",  "local_commits",
                                       "commit_latency", "flow_control_paused_ns",
                                       "conflicts",      NULL};
    static const char *const member_keys[] = {"stale", "lag", NULL};
    const json_t *rows = json_object_get(report, "member_rows");
    json_t *record = pick(report, keys), *members = json_array();

    for (size_t i = 0; i < json_array_size(rows); i++) {
        json_array_append_new(members, pick(json_array_get(rows, i), member_keys));
    }
    json_object_set_new(record, "member_rows", members);
    char *text = json_dumps(record, JSON_COMPACT | JSON_REAL_PRECISION(12));
    json_decref(record);
    return text;
}

static char *text_of(const struct ls_health *h, const struct ls_health_sample *sample,
                     enum ls_token_state token)
{
    struct ls_health_reply reply;

    ls_health_render(h, LS_HEALTH_REPORT, (struct ls_health_query){.token = token}, sample, &reply);
    json_t *report = reply.body != NULL ? json_loadb(reply.body, reply.size, 0, NULL) : NULL;
    char *text = report != NULL ? cut_down(report) : NULL;
    json_decref(report);
    free(reply.body);
    return text;
}

static struct record take_record(const struct ls_health *h)
{
    struct ls_health_sample *sample = ls_health_sampler_wait(h->sampler);
    const struct record record = {ls_clock_us(), text_of(h, sample, LS_TOKEN_RIGHT),
                                  text_of(h, sample, LS_TOKEN_NONE)};

    ls_health_sample_unref(sample);
    return record;
}

static void *keep_recording(void *arg)
{
    struct ls_health_recorder *r = arg;
    int64_t due_us = ls_clock_us() + INTERVAL_US;

    ls_mutex_lock(&r->lock);
    while (!r->stop) {
        if (ls_cond_wait_until(&r->stopping, &r->lock, due_us)) {
            continue;
        }
        ls_mutex_unlock(&r->lock);
        struct record record = take_record(r->health);
        due_us = ls_clock_us() + INTERVAL_US;
        ls_mutex_lock(&r->lock);
        free(r->at[r->next].whole);
        free(r->at[r->next].nameless);
        r->at[r->next] = record;
        r->next = (r->next + 1) % RECORDS;
    }
    ls_mutex_unlock(&r->lock);
    return NULL;
}

static void destroy(struct ls_health_recorder *r)
{
    for (size_t i = 0; i < RECORDS; i++) {
        free(r->at[i].whole);
        free(r->at[i].nameless);
    }
    ls_cond_destroy(&r->stopping);
    ls_mutex_destroy(&r->lock);
    free(r);
}

struct ls_health_recorder *ls_health_recorder_start(const struct ls_health *h)
{
    struct ls_health_recorder *r = calloc(1, sizeof(*r));

    if (r == NULL) {
        return NULL;
    }
    r->health = h;
    ls_mutex_init(&r->lock);
    ls_cond_init(&r->stopping);
    if (!ls_thread_start(&r->thread, "ls-health-rec", keep_recording, r)) {
        destroy(r);
        return NULL;
    }
    return r;
}

void ls_health_recorder_stop(struct ls_health_recorder *r)
{
    if (r == NULL) {
        return;
    }
    ls_mutex_lock(&r->lock);
    r->stop = true;
    ls_cond_signal(&r->stopping);
    ls_mutex_unlock(&r->lock);
    ls_thread_join(r->thread);
    destroy(r);
}

/* Ages, because the browser's clock may differ from this machine's. */
static void put_records(FILE *f, struct ls_health_recorder *r, bool with_names)
{
    const char *comma = "";

    ls_mutex_lock(&r->lock);
    int64_t now_us = ls_clock_us();
    for (size_t i = 0; i < RECORDS; i++) {
        const struct record *record = &r->at[(r->next + i) % RECORDS];
        const char *text = with_names ? record->whole : record->nameless;

        if (text != NULL) {
            fprintf(f, "%s\n{\"age_ms\":%" PRId64 ",\"report\":%s}", comma,
                    (now_us - record->taken_us) / 1000, text);
            comma = ",";
        }
    }
    ls_mutex_unlock(&r->lock);
}

char *ls_health_recorder_render(struct ls_health_recorder *r, bool with_names, size_t *size)
{
    char *body = NULL;
    FILE *f = open_memstream(&body, size);

    if (f == NULL) {
        return NULL;
    }
    fputc('[', f);
    if (r != NULL) {
        put_records(f, r, with_names);
    }
    fputs("]\n", f);
    if (fclose(f) != 0) {
        free(body);
        return NULL;
    }
    return body;
}
