/* Reads grastate.dat, the identity file and the write-set log, and works out which position a
 * bootstrap would continue from. The verdicts are those of the provider's start
 * (gcomm/core/start.h). InnoDB is not
 * asked: that takes a crash recovery, which changes files. */
#include "plugin/ctl/host/node_files.h"

#include "gcomm/core/core.h"
#include "gcomm/core/expected.h"
#include "gcomm/core/start_peers.h"
#include "gcomm/log/aside.h"
#include "gcomm/log/evidence.h"
#include "gcomm/log/identity.h"
#include "gcomm/log/log.h"
#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/server_paths.h"
#include "plugin/ctl/cli/text.h"
#include "plugin/ctl/os/admin.h"
#include "sst/state/grastate.h"
#include "sst/state/kept.h"
#include "sst/state/recovery_marks.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/file.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define LOG_BYTES (128 << 20)

struct files {
    struct ls_saved_state_found saved;
    struct ls_identity identity;
    struct ls_start_evidence ev;
    bool has_log, set_aside, running, kept, may_differ;
    struct ls_config config; /* the last in the log */
    char name[LS_NAME_SIZE]; /* of this node, in the last configuration that has it */
    json_t *problems, *notes;
};

static json_t *logged; /* warnings of the readers, which log as they would in a server */

static void keep_warning(enum ls_logger_level level, const char *text)
{
    if (level <= LS_LOGGER_WARN) {
        json_array_append_new(logged, ls_ctl_json_text(text));
    }
}

char *ls_ctl_default_datadir(void)
{
    return ls_server_datadir();
}

/* Takes the setting, which may be NULL. The server runs in its data directory. */
static char *path_or(char *setting, const char *datadir, const char *otherwise)
{
    char *path = setting == NULL || setting[0] == '\0' ? ls_ctl_format("%s", otherwise)
                 : setting[0] == '/'                   ? ls_ctl_format("%s", setting)
                                                       : ls_ctl_format("%s/%s", datadir, setting);

    free(setting);
    return path;
}

/* Option files that name another data directory are another server's, or this is a copy. Their
 * directories would lead to files that do not belong to this one. */
static bool is_configured(const char *datadir)
{
    LS_AUTO char *configured = ls_ctl_default_datadir();

    return ls_file_is_same(configured, datadir);
}

static char *home_dir(const char *datadir)
{
    return path_or(is_configured(datadir) ? ls_ctl_server_setting("wsrep-data-home-dir") : NULL,
                   datadir, datadir);
}

static char *provider_dir(const char *option, const char *datadir)
{
    LS_AUTO char *home = home_dir(datadir);

    return path_or(is_configured(datadir) ? ls_ctl_provider_setting(option) : NULL, datadir, home);
}

char *ls_ctl_state_dir(const char *datadir)
{
    return provider_dir("base_dir", datadir);
}

char *ls_ctl_log_key_file(const char *datadir)
{
    return path_or(ls_ctl_provider_setting("log.key_file"), datadir, "");
}

/* The provider keeps the log out of a directory that an SST would replace. */
char *ls_ctl_log_dir(const char *datadir)
{
    char *dir = provider_dir("gcache.dir", datadir);

    if (!ls_identity_is_in(dir) && ls_file_is_below(dir, datadir)) {
        free(dir);
        return home_dir(datadir);
    }
    return dir;
}

static void note_name(struct files *f, const struct ls_config *config)
{
    const struct ls_member *me = ls_config_find(config, &f->identity.id);

    if (me != NULL) {
        memcpy(f->name, me->name, sizeof(f->name));
    }
}

/* From the newest on: a node that has left is not in its last configuration. */
static void find_name(struct files *f, struct ls_log *log)
{
    LS_AUTO struct ls_config *config = ls_alloc(sizeof(*config));
    struct ls_entry entry;
    const void *context;
    uint64_t base;
    size_t size;

    ls_log_newest_context(log, &base, &size);
    for (uint64_t i = ls_log_last(log).index; i > base && f->name[0] == '\0'; i--) {
        if (ls_log_get(log, i, &entry, NULL) && entry.type == LS_ENTRY_CONFIG &&
            ls_config_decode(entry.payload, entry.size, config, NULL) == LS_OK) {
            note_name(f, config);
        }
    }
    context = ls_log_newest_context(log, &base, &size);
    if (f->name[0] == '\0' && ls_core_context_config(context, size, config)) {
        note_name(f, config);
    }
}

static enum ls_rc read_log(struct files *f, const char *dir, const char *datadir,
                           enum ls_rc identity_state, struct ls_error *err)
{
    char boot_id[LS_BOOT_ID_SIZE] = "";
    LS_AUTO char *key_file = ls_ctl_log_key_file(datadir);
    struct ls_log_options options = {.dir = dir,
                                     .max_bytes = LOG_BYTES,
                                     .read_only = true,
                                     .recent_only = true,
                                     .position = f->saved.state.position.seqno,
                                     .durable = f->identity.durable_index,
                                     .key_file = key_file};
    struct ls_evidence_source source = {.identity = &f->identity,
                                        .identity_state = identity_state,
                                        .beside_database = ls_file_is_same(dir, datadir)};
    struct ls_log *log;
    enum ls_rc rc;

    (void)ls_file_read_boot_id(boot_id, NULL);
    source.rebooted = options.rebooted = strcmp(boot_id, f->identity.boot_id) != 0;
    rc = ls_log_open(&options, &log, &source.damaged, err);
    if (rc == LS_E_CORRUPT) {
        json_array_append_new(f->notes, ls_ctl_json_text(err->text));
    }
    if (rc != LS_OK && rc != LS_E_NOTFOUND && rc != LS_E_CORRUPT) {
        return rc;
    }
    source.log = rc == LS_OK ? log : NULL;
    ls_evidence_collect(&source, &f->ev.files, &f->config);
    if (rc == LS_OK) {
        find_name(f, log);
        ls_log_close(log);
    }
    f->has_log = f->ev.files.last.index > 0 && !ls_uuid_is_zero(&f->config.group);
    return LS_OK;
}

static enum ls_rc read_files(struct files *f, const char *datadir, struct ls_error *err)
{
    LS_AUTO char *state = ls_ctl_state_dir(datadir), *dir = ls_ctl_log_dir(datadir);
    struct ls_saved_state *saved = NULL;
    LS_AUTO_BY(ls_file_list_free) struct ls_file_list list = {};
    enum ls_rc identity, rc = ls_file_list_dir(datadir, "", ".dat", &list, err);

    rc = rc != LS_OK ? rc : ls_saved_state_open(state, &saved, &f->saved, err);
    ls_saved_state_close(saved);
    rc = rc != LS_OK ? rc : ls_identity_peek(dir, &f->identity, &identity, &f->running, err);
    if (rc == LS_OK) {
        f->ev.position = f->saved.state.position;
        f->ev.data = ls_grastate_evidence(&f->saved);
        f->ev.data.interrupted_sst = ls_grastate_sst_interrupted(datadir);
        f->ev.data.stored_asked = f->ev.data.view_asked = true; /* and not answered */
        f->kept = ls_kept_is_pending(&(struct ls_kept_dirs){datadir, state});
        f->may_differ = ls_recovery_mark_is_set(state, LS_MARK_DIFFERS) ||
                        ls_recovery_mark_is_set(state, LS_MARK_OUTNUMBERED) ||
                        ls_recovery_mark_is_set(state, LS_MARK_SCRUB);
        f->set_aside = ls_aside_exists(dir);
        rc = read_log(f, dir, datadir, identity, err);
    }
    return rc;
}

static void add_line(json_t *list, const char *text)
{
    json_array_append_new(list, json_string(text));
}

/* The cluster that grastate.dat vouches for; zero: none. */
static struct ls_uuid saved_cluster(const struct files *f)
{
    const struct ls_grastate *g = &f->saved.state;

    return !ls_uuid_is_zero(&g->ddl.uuid) ? g->ddl.uuid
           : g->unnamed                   ? f->config.group
                                          : g->position.uuid;
}

static struct ls_start_plan plan_of(const struct files *f, bool bootstrap)
{
    struct ls_start_evidence ev = f->ev;
    struct ls_start_plan plan;

    ev.bootstrap = bootstrap;
    ls_start_decide(&ev, &plan);
    return plan;
}

static bool is_damaged(const struct files *f)
{
    return f->ev.files.log == LS_FOUND_DAMAGED;
}

/* Whatever else is wrong with the files. */
static bool may_be_short(const struct files *f)
{
    struct ls_start_files files = f->ev.files;

    files.identity = files.log = LS_FOUND_WHOLE;
    return ls_start_check_files(&files, NULL, 0) == LS_WHY_LOG_SHORT;
}

/* Problems forbid a bootstrap from this node; notes do not. */
static void judge(struct files *f)
{
    struct ls_uuid cluster = saved_cluster(f);

    if (f->kept) {
        add_line(f->problems,
                 "its SST by rejoin.method has not finished. A normal start of the server "
                 "puts its former data back");
    } else if (plan_of(f, true).reason == LS_WHY_INTERRUPTED_SST) {
        add_line(f->problems, "an SST into it has not finished, so its data is incomplete");
    } else if (f->saved.missing || f->saved.damaged) {
        add_line(f->problems,
                 f->has_log
                     ? "grastate.dat is missing or corrupt, so only the log names its cluster"
                     : "it has neither a valid grastate.dat nor a log of a cluster");
    } else if (ls_uuid_is_zero(&cluster)) {
        add_line(f->problems, "grastate.dat has no position: the node was inconsistent, or an SST "
                              "was interrupted");
    } else if (f->has_log && !ls_uuid_equal(&cluster, &f->config.group)) {
        add_line(f->notes, "the write-set log is another cluster's, and does not count");
    } else if (!f->has_log && f->saved.state.position.seqno < 0) {
        add_line(f->notes, "it has no log and was not shut down cleanly: only galera_recovery can "
                           "tell its seqno");
    }
    if (f->may_differ) {
        add_line(
            f->notes,
            "it may differ from the other nodes after a DDL mismatch, or a finding of the scrub");
    }
    if (!ls_uuid_is_zero(&f->saved.state.ddl.uuid) && !f->running) {
        add_line(f->notes, "it crashed during DDL, which a bootstrap runs again");
    }
    if (f->set_aside) {
        add_line(f->notes, "its former log is set aside (*.held), and may have more. A start and a "
                           "clean stop of the server put it back");
    }
    if (f->has_log && is_damaged(f)) {
        add_line(f->notes, "the write-set log is corrupt, and counts only up to the damage");
    } else if (f->has_log && may_be_short(f)) {
        add_line(f->notes, "the end of the write-set log may have been lost, so the database may "
                           "have more");
    }
}

static json_t *uuid_json(const struct ls_uuid *uuid)
{
    return ls_uuid_is_zero(uuid) ? json_null() : json_string(LS_UUID_STR(uuid));
}

static json_t *grastate_json(const struct ls_saved_state_found *found)
{
    const struct ls_grastate *g = &found->state;

    if (found->missing || found->damaged) {
        return json_null();
    }
    return json_pack("{s:o, s:I, s:b, s:o*}", "uuid", uuid_json(&g->position.uuid), "seqno",
                     (json_int_t)g->position.seqno, "safe_to_bootstrap", g->safe_to_bootstrap,
                     "ddl_seqno",
                     ls_uuid_is_zero(&g->ddl.uuid) ? NULL : json_integer(g->ddl.seqno));
}

static json_t *log_json(const struct files *f)
{
    if (!f->has_log) {
        return json_null();
    }
    return json_pack("{s:o, s:I, s:I, s:I, s:I, s:I, s:b, s:b}", "uuid",
                     uuid_json(&f->config.group), "base_seqno", (json_int_t)f->ev.files.base_seqno,
                     "seqno", (json_int_t)f->ev.files.last.seqno, "epoch",
                     (json_int_t)f->config.epoch, "term", (json_int_t)f->ev.files.last.term,
                     "index", (json_int_t)f->ev.files.last.index, "damaged", is_damaged(f),
                     "may_be_short", may_be_short(f));
}

static json_t *members_json(const struct ls_config *config)
{
    json_t *members = json_array();

    for (uint32_t i = 0; i < config->count; i++) {
        const struct ls_member *m = &config->members[i];
        const char *role = m->no_data                   ? "arbitrator"
                           : m->replica                 ? "replica"
                           : m->role == LS_MEMBER_VOTER ? "voter"
                                                        : "learner";

        json_array_append_new(
            members, json_pack("{s:o, s:o, s:s, s:i, s:o}", "name", ls_ctl_json_text(m->name),
                               "uuid", uuid_json(&m->id), "role", role, "weight", m->weight,
                               "sql_address", ls_ctl_json_text(m->incoming)));
        if (m->no_data && m->replica) {
            json_object_set_new(json_array_get(members, i), "replica", json_true());
        }
    }
    return members;
}

/* Those that this node would dial if it were at home. */
static json_t *peer_addresses_json(const struct files *f)
{
    const struct ls_start_peers at_home = {.met = f->identity.met};
    LS_AUTO struct ls_config *known = ls_alloc(sizeof(*known));
    json_t *addresses = json_array();

    *known = f->config;
    ls_config_remove(known, &f->identity.id);
    ls_start_peers_filter(&at_home, known);
    for (uint32_t i = 0; i < known->count + known->missing_count; i++) {
        const char *address =
            i < known->count ? known->members[i].addr : known->missing[i - known->count].addr;
        bool arbitrates =
            i < known->count ? known->members[i].no_data : known->missing[i - known->count].no_data;

        if (address[0] != '\0' && !arbitrates) {
            json_array_append_new(addresses, ls_ctl_json_text(address));
        }
    }
    return addresses;
}

/* The role is the one in the log, and else that of the option. */
static void add_place(json_t *o, const struct files *f, const char *datadir)
{
    const struct ls_member *me = ls_config_find(&f->config, &f->identity.id);
    const struct ls_missing *gone = ls_expected_find(&f->config, &f->identity.id);
    LS_AUTO char *role = is_configured(datadir) ? ls_ctl_provider_setting("node.role") : NULL;
    LS_AUTO char *given = is_configured(datadir) ? ls_ctl_provider_setting("node.site") : NULL;
    uint64_t rank = ls_epoch_rank(f->config.epoch, &f->config.epoch_id);
    char site[LS_SITE_SIZE];
    const char *recorded = me != NULL ? me->site : gone != NULL ? gone->site : NULL;
    bool replica = recorded != NULL ? ls_config_is_replica(&f->config, &f->identity.id)
                                    : role != NULL && strcasecmp(role, "replica") == 0;

    (void)ls_site_parse(given != NULL ? given : recorded != NULL ? recorded : "", site);
    json_object_set_new(o, "site", json_string(ls_site_name(site)));
    json_object_set_new(o, "replica", json_boolean(replica));
    json_object_set_new(o, "superseded",
                        json_boolean(ls_rank_supersedes(f->identity.superseded_by, rank)));
}

/* A bootstrap applies the log, so the log's end counts unless the database is known to be past it.
 */
static json_t *position_json(const struct files *f, const char *datadir)
{
    struct ls_uuid saved = saved_cluster(f);
    struct ls_uuid cluster = ls_uuid_is_zero(&saved) ? f->config.group : saved;
    int64_t seqno = f->saved.state.position.seqno;
    bool by_log =
        f->has_log && ls_uuid_equal(&cluster, &f->config.group) && f->ev.files.last.seqno >= seqno;
    bool usable = json_array_size(f->problems) == 0;
    LS_AUTO char *configured =
        is_configured(datadir) ? ls_ctl_server_setting("wsrep-node-name") : NULL;
    const char *name = f->name[0] != '\0' ? f->name : configured != NULL ? configured : datadir;
    json_t *o = json_pack(
        "{s:o, s:o, s:o, s:b, s:o, s:I, s:b, s:b, s:b, s:O, s:O, s:b, s:b, s:o, s:o, s:o}", "node",
        ls_ctl_json_text(name), "member", uuid_json(&f->identity.id), "datadir",
        ls_ctl_json_text(datadir), "running", f->running, "cluster_uuid", uuid_json(&cluster),
        "seqno", (json_int_t)(by_log ? f->ev.files.last.seqno : seqno), "by_log", by_log, "usable",
        usable, "can_vote", by_log && plan_of(f, false).action != LS_START_NEW_LOG, "problems",
        f->problems, "notes", f->notes, "sst_in_progress", f->ev.data.interrupted_sst,
        "former_data_kept", f->kept, "grastate", grastate_json(&f->saved), "log", log_json(f),
        "members", members_json(&f->config));
    const struct ls_missing *tiebreaker = ls_config_tiebreaker(&f->config);

    json_object_set_new(o, "tiebreaker",
                        tiebreaker != NULL ? uuid_json(&tiebreaker->id) : json_null());
    json_object_set_new(o, "peer_addresses", peer_addresses_json(f));
    json_object_set_new(o, "may_differ", json_boolean(f->may_differ));
    add_place(o, f, datadir);
    return o;
}

json_t *ls_ctl_position_read(const char *datadir, struct ls_error *err)
{
    LS_AUTO struct files *f = ls_alloc(sizeof(*f));
    json_t *position = NULL;

    f->problems = json_array();
    logged = f->notes = json_array();
    ls_logger_set_sink(keep_warning);
    if (read_files(f, datadir, err) == LS_OK) {
        judge(f);
        position = position_json(f, datadir);
    }
    ls_logger_set_sink(NULL);
    json_decref(f->problems);
    json_decref(f->notes);
    return position;
}

enum ls_rc ls_ctl_leave_mark(const char *datadir, enum ls_recovery_mark mark, struct ls_error *err)
{
    LS_AUTO char *dir = ls_ctl_state_dir(datadir);
    json_auto_t *position = ls_ctl_position_read(datadir, err);

    if (position == NULL) {
        return err->code;
    }
    const json_t *log = json_object_get(position, "log");
    const bool has_log = json_is_object(log);
    struct ls_gtid end = {.seqno = ls_ctl_json_number(has_log ? log : position, "seqno", -1)};
    if (!ls_uuid_parse(has_log ? ls_ctl_json_get(log, "uuid")
                               : ls_ctl_json_get(position, "cluster_uuid"),
                       &end.uuid)) {
        return LS_OK;
    }
    enum ls_rc rc = ls_service_act_as_owner(dir, err);
    rc = rc != LS_OK ? rc : ls_recovery_mark_set(dir, mark, &end, err);
    ls_service_act_as_self();
    return rc;
}
