/* See galera_writer.h. A thread of its own asks, so that a dead machine delays no check. */
#include "plugin/health/galera_writer.h"

#include "plugin/health/probe.h"
#include "plugin/problems/list.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/hash.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

#define POLL_US 200000

struct ls_galera_writer {
    struct ls_health_source inner;
    json_t *before;
    ls_thread thread;
    _Atomic uint64_t cluster; /* a hash of its state UUID; 0: the server does not run Galera */
    atomic_bool first, stopping;
};

static uint64_t hash_of(const char *uuid)
{
    return uuid != NULL ? ls_hash64(uuid, strlen(uuid)) : 0;
}

static bool takes_writes(const char *address, uint64_t cluster)
{
    json_auto_t *report = ls_health_probe(address, NULL);

    return json_is_true(json_object_get(report, "up")) &&
           !json_is_true(json_object_get(report, "read_only")) &&
           hash_of(ls_problems_field(report, "cluster_state_uuid")) == cluster;
}

static void *watch(void *arg)
{
    struct ls_galera_writer *w = arg;

    while (!atomic_load(&w->stopping)) {
        uint64_t cluster = atomic_load(&w->cluster);
        bool first = cluster != 0;

        for (size_t i = 0; first && i < json_array_size(w->before); i++) {
            first = !takes_writes(json_string_value(json_array_get(w->before, i)), cluster);
        }
        atomic_store(&w->first, first);
        ls_thread_sleep(POLL_US);
    }
    return NULL;
}

static void ask(void *ctx, struct ls_health_sample *out)
{
    struct ls_galera_writer *w = ctx;

    w->inner.ask(w->inner.ctx, out);
    const char *provider = ls_health_sample_find(out, "wsrep_provider_name");
    bool galera = provider != NULL && strcmp(provider, "Galera") == 0;

    atomic_store(&w->cluster,
                 galera ? hash_of(ls_health_sample_find(out, "wsrep_cluster_state_uuid")) : 0);
    if (galera && (json_array_size(w->before) == 0 || atomic_load(&w->first))) {
        ls_health_sample_add(out, "lockstep_writer", "ON");
    }
}

enum ls_rc ls_galera_writer_start(const char *after, struct ls_health_source *source,
                                  struct ls_galera_writer **out, struct ls_error *err)
{
    json_t *before = ls_health_probe_list(after, err);

    if (before == NULL) {
        return LS_E_INVAL;
    }
    struct ls_galera_writer *w = ls_alloc(sizeof(*w));
    w->inner = *source;
    w->before = before;
    if (!ls_thread_start(&w->thread, "ls-writer", watch, w)) {
        json_decref(before);
        free(w);
        return ls_error_set(err, LS_E_NOMEM,
                            "cannot create a thread: check the limits on processes and memory");
    }
    *source = (struct ls_health_source){.ask = ask, .ctx = w};
    *out = w;
    return LS_OK;
}

void ls_galera_writer_stop(struct ls_galera_writer *w)
{
    if (w != NULL) {
        atomic_store(&w->stopping, true);
        ls_thread_join(w->thread);
        json_decref(w->before);
        free(w);
    }
}
