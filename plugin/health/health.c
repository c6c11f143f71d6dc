/* Starts and stops the parts of the health endpoint. */
#include "plugin/health/health.h"

#include "plugin/health/internal.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/disabled.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/listen.h"
#include "wsrep/os/owner.h"

#include <stdlib.h>
#include <string.h>

bool ls_health_is_disabled(const struct ls_health *h)
{
    return h->disabled_file[0] != '\0' && ls_owner_is_trusted(h->disabled_file, h->opt.server_user);
}

/* For free(). An IPv6 address may stand in brackets, as everywhere else. */
static char *host_of(const char *listen)
{
    size_t size = strlen(listen);

    return size > 2 && listen[0] == '[' && listen[size - 1] == ']' ? strndup(listen + 1, size - 2)
                                                                   : strdup(listen);
}

static void take_sample(void *ctx, struct ls_health_sample *out)
{
    struct ls_health *h = ctx;

    if (h->grace.lasts && ls_listen_has_beacon(LS_DISABLED_WAIT_BEACON, h->disabled_file)) {
        ls_health_sample_add(out, LS_HEALTH_DRAIN_WAITS, "ON");
    }
    h->source.ask(h->source.ctx, out);
    ls_health_grace_follow(&h->grace, out, ls_clock_us());
}

enum ls_rc ls_health_start(const struct ls_health_options *options,
                           const struct ls_health_source *source, struct ls_health **out,
                           struct ls_error *err)
{
    struct ls_health *h = calloc(1, sizeof(*h));
    enum ls_rc rc;

    *out = NULL;
    if (h == NULL || (h->listen = host_of(options->listen)) == NULL ||
        (h->disabled_file = strdup(options->disabled_file)) == NULL) {
        if (h != NULL) {
            free(h->listen);
        }
        free(h);
        return ls_error_set(err, LS_E_NOMEM, "out of memory for the health endpoint");
    }
    h->opt = *options;
    h->former_members = ls_strdup(options->former_members != NULL ? options->former_members : "");
    h->token_file = ls_strdup(options->token_file != NULL ? options->token_file : "");
    h->source = *source;
    h->beacon_fd = ls_listen_open_beacon(LS_DISABLED_BEACON, h->disabled_file);
    ls_mutex_init(&h->lock);
    rc = ls_health_sampler_start(&(struct ls_health_source){take_sample, h}, options->timeout_us,
                                 &h->sampler, err);
    if (rc == LS_OK) {
        h->recorder = ls_health_recorder_start(h);
        rc = ls_health_http_start(h, err);
    }
    if (rc == LS_OK) {
        rc = ls_health_keeper_start(h, err);
    }
    if (rc != LS_OK) {
        ls_health_stop(h);
        return rc;
    }
    *out = h;
    return LS_OK;
}

void ls_health_stop(struct ls_health *h)
{
    if (h == NULL) {
        return;
    }
    ls_health_keeper_stop(h);
    ls_health_sampler_end(h->sampler); /* waiting checks are answered before HTTP stops */
    ls_health_http_stop(h);
    ls_health_recorder_stop(h->recorder);
    ls_health_sampler_destroy(h->sampler);
    ls_mutex_destroy(&h->lock);
    ls_listen_close(h->beacon_fd);
    free(h->listen);
    free(h->disabled_file);
    free(h->token_file);
    free(h->former_members);
    free(h);
}
