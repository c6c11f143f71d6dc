/* Derives the replication engine's options from the user's, and waits for a primary component. */
#include "gcomm/options/engine_options.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/process.h"

#include <string.h>

constexpr int64_t POLL_US = 200'000;
/* Galera bootstraps or joins even with pc.wait_prim_timeout=PT0S: it first announces itself for up
 * to 3 s, and checks the limit only every 0.5 s. */
constexpr int64_t WAIT_PRIM_MIN_US = 3'500'000;
constexpr int64_t SUSPECT_MIN_US =
    300'000; /* three heartbeats of the leader, whose options may differ */
constexpr int64_t READER_IDLE_US = 60'000'000;
#define MAX_PENDING 1024
constexpr uint32_t MAX_PENDING_BYTES = 64 << 20;

static void bound_us(int64_t *value, int64_t limit)
{
    *value = *value < limit ? *value : limit;
}

static int64_t at_least(int64_t value, int64_t limit)
{
    return value > limit ? value : limit;
}

void ls_settings_fill_params(const struct ls_provider_settings *s, struct ls_core_params *params)
{
    ls_core_params_default(params);
    params->inactive_us = at_least(s->inactive_us, SUSPECT_MIN_US);
    params->suspect_us = at_least(s->suspect_us, SUSPECT_MIN_US);
    bound_us(&params->suspect_us, params->inactive_us);
    bound_us(&params->quiet_us, params->suspect_us);
    bound_us(&params->election_max_us, params->suspect_us);
    bound_us(&params->election_min_us, params->suspect_us / 2);
    bound_us(&params->heartbeat_us, params->election_min_us / 4);
    bound_us(&params->heartbeat_us, s->keepalive_us);
    params->sync_majority = s->log_sync_majority;
    params->reader_idle_us = s->read_auto ? READER_IDLE_US : 0;
    params->commit_early = s->commit_early;
    params->early_window = LS_CORE_MAX_EARLY;
    params->writer_stall_us = s->writer_stall_us;
    params->tiebreaker_wait_us = s->tiebreaker_wait_us;
    if (s->wait_prim && (s->wait_prim_timeout_given || ls_process_started_by("pacemaker"))) {
        /* The start must not fail before the tiebreaker counts. */
        bound_us(&params->tiebreaker_wait_us, s->wait_prim_timeout_us / 3);
    }
    params->managed = s->managed;
    params->ack_all = s->ack_all;
    params->ignore_quorum = s->ignore_quorum;
    params->ignore_sb = s->ignore_sb;
}

struct ls_retention ls_settings_retention(const struct ls_provider_settings *s)
{
    return (struct ls_retention){.by_disk = !s->gcache_size_given,
                                 .percent = s->log_disk_share,
                                 .seconds = (uint32_t)(s->log_retention_us / 1000000),
                                 .strict = s->log_retention_given};
}

void ls_settings_fill_engine(const struct ls_provider_settings *s, struct ls_engine_options *o)
{
    memset(o, 0, sizeof(*o));
    o->data_dir = s->gcache_dir[0] != '\0' ? s->gcache_dir : s->base_dir;
    o->listen_addr = s->listen_addr;
    o->listen_default = s->listen_default;
    o->advertise = s->advertise[0] != '\0' ? s->advertise : NULL;
    o->segment = s->segment;
    o->read_lease = s->read_lease;
    o->stateless = s->stateless;
    o->replica = s->replica;
    memcpy(o->site, s->site, sizeof(o->site));
    o->compress = s->compress;
    o->weight = s->weight;
    o->format = s->format;
    ls_settings_fill_params(s, &o->params);
    o->log_bytes = (uint64_t)s->gcache_size;
    o->retention = ls_settings_retention(s);
    o->key_file = s->log_key_file;
    o->decrypt_only = !s->log_encrypt;
    o->max_pending = MAX_PENDING;
    o->max_pending_bytes = MAX_PENDING_BYTES;
    o->fc_factor = s->fc_factor;
    o->time_wait_us = s->peer_timeout_us;
    /* Pacemaker's agent compares all nodes with data first, and its arbitrator starts only after
     * the bootstrap. */
    o->ignore_arbitrator = !s->wait_arbitrator || ls_process_started_by("pacemaker");
    o->idle_port_us = at_least(s->wait_prim_timeout_us, WAIT_PRIM_MIN_US);
    o->allows_batching = s->commit_batching;
    o->want_applied = s->ack_applied;
    o->tls = s->tls;
    o->tls_dynamic = s->tls_dynamic;
    o->tls_transition = s->tls_transition;
    o->tls_files = (struct ls_tls_files){.key = s->tls_key,
                                         .cert = s->tls_cert,
                                         .ca = s->tls_ca,
                                         .cipher = s->tls_cipher,
                                         .password_file = s->tls_password_file};
}

/* Whether the wait has a time limit. Pacemaker decides nothing while an action is in flight, so it
 * starts no other node before this start has ended. Without a limit this node would wait until the
 * action's time-out, which may be configured to block the resource. Galera waits equally long. */
static bool is_limited(const struct ls_provider_settings *s)
{
    if (s->wait_prim_timeout_given) {
        return true;
    }
    if (!ls_process_started_by("pacemaker")) {
        return false;
    }
    ls_info("Started by Pacemaker, which starts no other node until this one is up. Without a "
            "primary component this start fails after %lld s (pc.wait_prim_timeout)",
            (long long)(s->wait_prim_timeout_us / 1000000));
    return true;
}

/* A node that was started first must still be running when the other nodes arrive, even if it has
 * lost its disk: systemd does not restart a server that exited with an error. Only a node that was
 * never a member, and is refused at one of its addresses, has a configuration error. */
static bool should_keep_waiting(struct ls_engine *e)
{
    return ls_log_last(ls_engine_log(e)).index != 0 || !ls_engine_is_refused(e);
}

enum ls_rc ls_settings_wait_primary(const struct ls_provider_settings *s, struct ls_engine *e,
                                    bool (*ended)(void *ctx), void *ctx, struct ls_error *err)
{
    bool limited = !s->wait_prim || is_limited(s);
    int64_t due_us = ls_clock_us() + at_least(s->wait_prim_timeout_us, WAIT_PRIM_MIN_US);
    enum ls_rc rc = s->wait_prim ? LS_E_TIMEOUT : LS_OK;

    while (rc == LS_E_TIMEOUT) {
        int64_t left_us = due_us - ls_clock_us();
        if (left_us <= 0 && (limited || !should_keep_waiting(e))) {
            break;
        }
        rc = ls_engine_wait_primary(e, left_us > 0 && left_us < POLL_US ? left_us : POLL_US, err);
        if (rc == LS_E_TIMEOUT && ended(ctx)) {
            return ls_error_set(err, LS_E_CLOSED,
                                "shutdown was requested while waiting for a primary component");
        }
    }
    if (rc == LS_E_TIMEOUT) {
        char advice[LS_ADVICE_SIZE];

        ls_engine_get_advice(e, advice);
        return ls_error_set(err, rc,
                            "no primary component within %lld s (pc.wait_prim_timeout): %s",
                            (long long)(s->wait_prim_timeout_us / 1000000), advice);
    }
    return rc;
}
