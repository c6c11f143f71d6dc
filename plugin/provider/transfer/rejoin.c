/* Collects the facts for sst/donor/rejoin.h, and keeps the database's files with
 * sst/state/kept.h. */
#include "plugin/provider/transfer/rejoin.h"

#include "plugin/provider/ddl/report.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/durability/recover.h"
#include "plugin/provider/mariadb/server/startup/script_options.h"
#include "plugin/provider/node/fatal.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/transfer/context.h"
#include "plugin/provider/transfer/outside_tables.h"

#include "sst/donor/donor.h"
#include "sst/donor/rejoin.h"
#include "sst/state/kept.h"
#include "sst/state/recovery_marks.h"
#include "sst/transport/data_size.h"
#include "sst/transport/script.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define SAMPLE_US 1000000 /* of the gap's arrival, before the rest is estimated from it */
#define POLL_US 10000
#define SCRIPT_END_US 330000000 /* a script waits five minutes for its donor */

enum ls_rc ls_rejoin_settle(struct ls_provider *p, const char *state_dir, struct ls_error *err)
{
    struct ls_kept_dirs dirs = {.data = p->server.data_dir, .state = state_dir};
    int64_t deadline_us = ls_clock_us() + SCRIPT_END_US;
    bool storage_open = ls_recover_storage_is_open(), logged = false;
    enum ls_kept_action action;
    struct ls_error why = {};
    enum ls_rc rc;

    while ((rc = ls_kept_settle(&dirs, storage_open, &action, &why)) == LS_E_BUSY &&
           ls_clock_us() < deadline_us && !ls_server_is_shutting_down()) { /* a second each */
        if (!logged) {
            logged = true;
            ls_info("The script of the last SST is still running, and could delete files. Waiting "
                    "for wsrep_sst_mariabackup and its children to exit; they can be killed");
        }
        ls_server_extend_start();
    }
    if (rc != LS_OK) {
        return ls_error_set(err, rc,
                            "the data from before the failed SST cannot be put back: %s. Fix that, "
                            "or rename " LS_KEPT_DIR " in the data directory to old.sst to get "
                            "another SST",
                            rc == LS_E_BUSY ? "its script is still running" : why.text);
    }
    p->data.rejoin_failed = action != LS_KEPT_NOTHING;
    if (action == LS_KEPT_PUT_BACK) {
        ls_info("The SST of the last start was not completed. The data from before it are "
                "back in place");
        /* It was recovered from the files that the SST had left. */
        p->server.start_position = (struct ls_gtid){.seqno = LS_SEQNO_UNDEFINED};
    }
    return LS_OK;
}

static bool uses_mariabackup(void)
{
    return ls_script_method_of(ls_server_sst_method()) == LS_SCRIPT_MARIABACKUP;
}

static bool is_subdirectory(const char *dir, const char *of)
{
    return ls_file_is_below(dir, of) && !ls_file_is_same(dir, of);
}

/* What a starting node knows of its ways back. */
struct rejoin {
    struct ls_provider_settings settings;
    struct ls_rejoin_facts facts;
    struct ls_rejoin_gap gap;
    const char *veto;
};

static void collect_own(struct ls_provider *p, const struct ls_join *join, struct rejoin *r)
{
    ls_mutex_lock(&p->lock);
    r->settings = p->settings;
    r->facts = (struct ls_rejoin_facts){.config = &p->cluster.config, .self = p->cluster.self};
    ls_mutex_unlock(&p->lock);
    r->facts.storage_open = ls_recover_storage_is_open();
    r->facts.irreplaceable =
        atomic_load(&p->data.ddl_interrupted) ||
        ls_recovery_mark_is_set(ls_saved_state_dir(p->data.saved), LS_MARK_RESTORED);
    r->facts.failed_before = p->data.rejoin_failed;
    r->gap = (struct ls_rejoin_gap){
        .seqnos = join->joined.seqno - ls_monitor_position(&p->apply_order),
        .apply_rate = (double)r->settings.rejoin_apply_rate,
        .copy_rate = (double)r->settings.rejoin_copy_rate,
    };
}

/* `lock` is held. The counters began at 0: this is the process's first connection. */
static void update(struct ls_provider *p, struct rejoin *r, int64_t begin_us)
{
    struct ls_sst_request request = {.joiner = p->cluster.self};
    struct ls_donor_choice donor;

    snprintf(request.donors, sizeof(request.donors), "%s", p->transfer->donor_list);
    r->gap.received = atomic_load(&p->delivered_seqno) - ls_monitor_position(&p->apply_order);
    r->gap.keys = atomic_load(&p->counters.received_keys);
    r->gap.bytes = atomic_load(&p->counters.received_bytes);
    r->gap.seconds = (double)(ls_clock_us() - begin_us) / 1e6;
    r->facts.has_donor =
        atomic_load(&p->state.phase) >= LS_PHASE_PRIMARY && !ls_link_is_closing(p->link.state) &&
        ls_donor_choose(r->facts.config, NULL, &ls_uuid_zero, &request, &donor) == LS_OK;
    r->facts.mismatch = ls_outcome_mismatches(p)->count > 0;
    r->veto =
        ls_server_is_shutting_down() ? "the server shuts down" : ls_rejoin_find_veto(&r->facts);
}

/* Waits until the whole gap has arrived, or for a sample of it. A veto ends the wait. */
static void receive_gap(struct ls_provider *p, struct rejoin *r, bool whole)
{
    int64_t begin_us = ls_clock_us(), extend_us = begin_us + SAMPLE_US;

    for (;;) {
        ls_mutex_lock(&p->lock);
        update(p, r, begin_us);
        bool done = r->veto != NULL || r->gap.received >= r->gap.seqnos ||
                    (!whole && r->gap.keys > 0 && ls_clock_us() - begin_us >= SAMPLE_US);
        if (!done) {
            ls_cond_wait_until(&p->changed, &p->lock, ls_clock_us() + POLL_US);
        }
        ls_mutex_unlock(&p->lock);
        if (done) {
            return;
        }
        if (ls_clock_us() >= extend_us) {
            extend_us = ls_clock_us() + SAMPLE_US;
            ls_server_extend_start();
        }
    }
}

/* The estimate with the size of the database, which takes time to find. */
static struct ls_rejoin_estimate estimate(const struct ls_provider *p, struct rejoin *r)
{
    r->gap.data_bytes = ls_data_size_to_send(p->server.data_dir, ls_server_sst_method());
    return ls_rejoin_estimate(&r->gap);
}

static void advise(struct ls_provider *p, struct rejoin *r)
{
    if (r->veto != NULL || !ls_rejoin_estimate(&r->gap).sst_faster) {
        return;
    }
    struct ls_rejoin_estimate e = estimate(p, r);
    if (e.sst_faster && ls_outside_tables_check(p, ls_server_sst_method()) == 0) {
        ls_info("Rejoining by IST, although an SST would be much faster. Estimates: %s. For an "
                "SST, restart this server once with rejoin.method=sst in wsrep_provider_options. "
                "Whatever only this node has is then lost%s",
                e.figures, uses_mariabackup() ? "" : ", and the donor takes no writes meanwhile");
        ls_mutex_lock(&p->lock);
        p->state.ist.sst_faster = true;
        ls_mutex_unlock(&p->lock);
    }
}

/* NULL, or why the files are not kept. */
static const char *keep_files(struct ls_provider *p, struct rejoin *r, struct ls_error *err)
{
    struct ls_kept_dirs dirs = {p->server.data_dir, ls_saved_state_dir(p->data.saved)};
    uint64_t free_bytes = 0;

    if (!uses_mariabackup()) {
        return "only mariabackup can keep the present data until the SST has succeeded";
    }
    char *options = ls_script_options_of_server();
    bool fits = options != NULL && ls_kept_fits_options(options);
    free(options);
    if (!fits || is_subdirectory(r->settings.gcache_dir, dirs.data) ||
        is_subdirectory(r->settings.base_dir, dirs.data)) {
        return "the present data cannot be kept during an SST, because the storage engines' files "
               "or the write-set log have a directory or names of their own, or cpat is set";
    }
    if (ls_server_has_binlog()) {
        return "the script deletes the binary log";
    }
    (void)ls_file_free_bytes(dirs.data, &free_bytes, NULL);
    if (free_bytes < estimate(p, r).disk_bytes) {
        return "the disk has no space for both the present data and the donor's copy";
    }
    p->transfer->linked = ls_kept_make(&dirs, &p->transfer->kept_lock_fd, err) == LS_OK;
    return p->transfer->linked ? NULL : err->text;
}

bool ls_rejoin_takes_sst(struct ls_provider *p, const struct ls_join *join)
{
    struct ls_error err = {};
    struct rejoin r = {};

    if (atomic_load(&p->state.storage_up) || join->bootstrap) {
        return false;
    }
    collect_own(p, join, &r);
    if (r.settings.rejoin_by_ist) {
        return false;
    }
    receive_gap(p, &r, r.settings.rejoin_by_sst);
    if (!r.settings.rejoin_by_sst) {
        advise(p, &r);
        return false;
    }
    if (r.veto == NULL) {
        r.veto = ls_outside_tables_refusal(ls_outside_tables_check(p, ls_server_sst_method()));
    }
    if (r.veto != NULL) {
        ls_info("Rejoining by IST: %s", r.veto);
        return false;
    }
    const char *not_kept = keep_files(p, &r, &err);
    ls_info("Rejoining by SST: rejoin.method is sst. %s%s",
            not_kept == NULL ? "The present data are kept until it is complete"
                             : "If it fails, this node needs another one: ",
            not_kept == NULL ? "" : not_kept);
    ls_timeline_add(&p->timeline, "transfer", LS_TIMELINE_INFO,
                    "Rejoining by SST: rejoin.method is sst");
    return true;
}

void ls_rejoin_begin(struct ls_provider *p)
{
    struct ls_kept_dirs dirs = {p->server.data_dir, ls_saved_state_dir(p->data.saved)};
    struct ls_error err = {};
    char why[sizeof(err.text) + 64];

    if (!p->transfer->linked) {
        if (ls_saved_state_mark_unsafe(p->data.saved, &err) != LS_OK) {
            ls_fatal_unrecorded("that an SST begins", &err);
        }
        return;
    }
    if (ls_kept_stamp(&dirs, &err) != LS_OK ||
        ls_saved_state_mark_unsafe(p->data.saved, &err) != LS_OK) {
        p->data.intact = true;
    } else if (ls_kept_seal(dirs.data, &err) == LS_OK) {
        p->data.kept = true;
        return;
    }
    snprintf(why, sizeof(why), "The present data cannot be kept during the SST: %s", err.text);
    ls_fatal_abort(p, why);
}

void ls_rejoin_end(struct ls_provider *p)
{
    if (p->transfer->linked) {
        p->transfer->linked = p->data.kept = false;
        ls_kept_drop(p->server.data_dir, p->transfer->kept_lock_fd);
    }
}
