/* Collects the facts for sst/donor/rejoin.h, and keeps the database's files with
 * sst/state/kept.h. */
#include "plugin/provider/transfer/rejoin.h"

#include "plugin/provider/mariadb/recover.h"
#include "plugin/provider/mariadb/script_options.h"
#include "plugin/provider/mariadb/server.h"
#include "plugin/provider/node/fatal.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/replicated.h"
#include "plugin/provider/transfer/context.h"

#include "sst/donor/donor.h"
#include "sst/donor/rejoin.h"
#include "sst/state/kept.h"
#include "sst/state/local_data.h"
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
#define LOGGED_SEQNOS 1000      /* a shorter gap is not worth a line */

enum ls_rc ls_rejoin_settle(struct ls_provider *p, const char *state_dir, struct ls_error *err)
{
    struct ls_kept_dirs dirs = {.data = p->server.data_dir, .state = state_dir};
    int64_t deadline_us = ls_clock_us() + SCRIPT_END_US;
    bool storage_open = ls_recover_storage_is_open(), logged = false;
    enum ls_kept_action action;
    struct ls_error why = {0};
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
    ls_replicated_init(dirs.data);
    p->data.choice_failed = action != LS_KEPT_NOTHING;
    if (action == LS_KEPT_PUT_BACK) {
        ls_info("The SST that the last start chose was not completed. The data from before it are "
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

static bool is_replica(const char *data_dir)
{
    struct ls_file_list list = {0};
    bool is = ls_file_list_dir(data_dir, "master", ".info", &list, NULL) != LS_OK || list.count > 0;

    ls_file_list_free(&list);
    return is;
}

static struct ls_rejoin_facts collect_own(struct ls_provider *p, const struct ls_join *join)
{
    ls_mutex_lock(&p->lock);
    struct ls_rejoin_facts f = {
        .ist_forced = p->settings.rejoin_by_ist,
        .sst_forced = p->settings.rejoin_by_sst,
        .apply_rate = (double)p->settings.rejoin_apply_rate,
        .copy_rate = (double)p->settings.rejoin_copy_rate,
        .config = &p->cluster.config,
        .self = p->cluster.self,
    };
    ls_mutex_unlock(&p->lock);
    f.storage_open = atomic_load(&p->state.storage_up) || ls_recover_storage_is_open();
    f.irreplaceable = atomic_load(&p->data.ddl_interrupted) ||
                      ls_recovery_mark_is_set(ls_saved_state_dir(p->data.saved), LS_MARK_RESTORED);
    f.failed_before = p->data.choice_failed;
    f.without_log = !join->from_log;
    f.blocks_donor = !uses_mariabackup();
    f.replicates = ls_server_has_binlog() || is_replica(p->server.data_dir);
    f.gap.seqnos = join->joined.seqno - ls_monitor_position(&p->apply_order);
    (void)ls_file_free_bytes(p->server.data_dir, &f.free_bytes, NULL);
    return f;
}

static bool is_subdirectory(const char *dir, const char *of)
{
    return ls_file_is_below(dir, of) && !ls_file_is_same(dir, of);
}

static void find_local_data(const char *dir, const char *options, struct ls_rejoin_facts *f)
{
    struct ls_error found = {0};
    const char *why = "";

    if (ls_local_data_check_files(dir, &found) != LS_OK) {
        why = found.text;
    } else if (options == NULL || strstr(options, "binlog-do") != NULL ||
               strstr(options, "binlog-ig") != NULL || strstr(options, "master-info") != NULL) {
        why = "the server may filter what it replicates, or be an asynchronous replica";
    } else if (!ls_replicated_holds()) {
        why = "it may have been changed with wsrep_on=OFF, by RSU or another statement that is not "
              "replicated, or without this provider";
    }
    ls_text_copy(f->local_data, sizeof(f->local_data), why);
}

/* The facts that take time to find. */
static void collect_costly(struct ls_provider *p, struct ls_rejoin_facts *f)
{
    const char *dir = p->server.data_dir;

    ls_mutex_lock(&p->lock);
    struct ls_provider_settings s = p->settings;
    ls_mutex_unlock(&p->lock);
    f->data_bytes = ls_data_size_to_send(dir, ls_server_sst_method());
    if (!uses_mariabackup()) {
        f->not_kept = "only mariabackup leaves a way back to the present data";
        return;
    }
    char *options = ls_script_options_of_server();
    f->blocks_donor = options == NULL || strstr(options, "wsrep-sst-donor-r") != NULL;
    if (options == NULL || !ls_kept_fits_options(options) || is_subdirectory(s.gcache_dir, dir) ||
        is_subdirectory(s.base_dir, dir)) {
        f->not_kept = "the present data cannot be kept during an SST, because the storage engines' "
                      "files or the write-set log have a directory or names of their own, or cpat "
                      "is set";
    } else if (ls_server_has_binlog()) {
        f->not_kept = "the script deletes the binary log";
    }
    find_local_data(dir, options, f);
    free(options);
}

/* `lock` is held. The counters began at 0: this is the process's first connection. */
static struct ls_rejoin_choice choose_now(struct ls_provider *p, struct ls_rejoin_facts *f,
                                          int64_t begin_us)
{
    struct ls_sst_request r = {.joiner = p->cluster.self};
    struct ls_donor_choice donor;

    snprintf(r.donors, sizeof(r.donors), "%s", p->transfer->donor_list);
    f->has_donor = atomic_load(&p->state.phase) >= LS_PHASE_PRIMARY &&
                   !ls_link_is_closing(p->link.state) &&
                   ls_donor_choose(f->config, NULL, &ls_uuid_zero, &r, &donor) == LS_OK;
    f->gap.received = atomic_load(&p->delivered_seqno) - ls_monitor_position(&p->apply_order);
    f->gap.keys = atomic_load(&p->counters.received_keys);
    f->gap.bytes = atomic_load(&p->counters.received_bytes);
    f->gap.seconds = (double)(ls_clock_us() - begin_us) / 1e6;
    f->change_open = f->gap.received >= f->gap.seqnos && atomic_load(&p->change.delivering);
    return ls_rejoin_choose(f);
}

/* An IST begins as soon as it is certain, or seems faster by a sample of the gap. */
static struct ls_rejoin_choice choose(struct ls_provider *p, struct ls_rejoin_facts *f)
{
    int64_t begin_us = ls_clock_us(), extend_us = 0;
    bool collected = false;

    for (;;) {
        ls_mutex_lock(&p->lock);
        struct ls_rejoin_choice c = choose_now(p, f, begin_us);
        bool whole = f->gap.received >= f->gap.seqnos;
        bool sampled = whole || (f->gap.received > 0 && ls_clock_us() - begin_us >= SAMPLE_US);
        bool final = c.sst ? whole && collected : sampled || !c.compared;
        if (!final && !whole) {
            ls_cond_wait_until(&p->changed, &p->lock, ls_clock_us() + POLL_US);
        }
        ls_mutex_unlock(&p->lock);
        if (final) {
            return c;
        }
        if (ls_server_is_shutting_down()) {
            return (struct ls_rejoin_choice){.line = "Rejoining by IST: the server shuts down"};
        }
        if (c.sst && !collected) {
            collected = true;
            collect_costly(p, f);
        }
        if (ls_clock_us() >= extend_us) {
            extend_us = ls_clock_us() + SAMPLE_US;
            ls_server_extend_start();
        }
    }
}

/* NULL, or why the files are not kept. */
static const char *keep_files(struct ls_provider *p, struct ls_error *err)
{
    struct ls_kept_dirs dirs = {p->server.data_dir, ls_saved_state_dir(p->data.saved)};

    p->transfer->linked = ls_kept_make(&dirs, &p->transfer->kept_lock_fd, err) == LS_OK;
    return p->transfer->linked ? NULL : err->text;
}

bool ls_rejoin_prefers_sst(struct ls_provider *p, const struct ls_join *join)
{
    struct ls_error err = {0};

    if (atomic_load(&p->state.storage_up) || join->bootstrap) {
        return false;
    }
    struct ls_rejoin_facts f = collect_own(p, join);
    struct ls_rejoin_choice c = choose(p, &f);
    if (c.sst && f.not_kept == NULL) {
        f.not_kept = c.fits ? keep_files(p, &err) : "the disk has no space for both";
    }
    if (c.sst && f.not_kept != NULL && !f.sst_forced) {
        ls_info("Rejoining by IST: the present data cannot be kept during an SST: %s", f.not_kept);
        return false;
    }
    if (c.sst) {
        ls_info("%s. %s%s", c.line,
                p->transfer->linked ? "The present data are kept until it is complete"
                                    : "If it fails, this node needs another one: ",
                p->transfer->linked ? "" : f.not_kept);
        ls_timeline_add(&p->timeline, "transfer", LS_TIMELINE_INFO, "%s", c.line);
    } else if (f.sst_forced || f.failed_before || f.local_data[0] != '\0' ||
               f.gap.seqnos >= LOGGED_SEQNOS) {
        ls_info("%s", c.line);
    }
    return c.sst;
}

void ls_rejoin_begin(struct ls_provider *p)
{
    struct ls_kept_dirs dirs = {p->server.data_dir, ls_saved_state_dir(p->data.saved)};
    struct ls_error err = {0};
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
    ls_replicated_begin();
    if (p->transfer->linked) {
        p->transfer->linked = p->data.kept = false;
        ls_kept_drop(p->server.data_dir, p->transfer->kept_lock_fd);
    }
}
