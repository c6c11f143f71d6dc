/* Compares the settings of each node with docs/galera-differences.md. */
#include "plugin/ctl/cmd/migrate/findings.h"

#include "gcomm/core/config.h"
#include "gcomm/options/option_table.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/check.h"
#include "plugin/ctl/cluster/commit_cost.h"
#include "plugin/ctl/cluster/facts.h"
#include "plugin/ctl/cluster/jobs.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/cluster/start_obstacles.h"
#include "plugin/ctl/cmd/migrate/endpoints.h"
#include "plugin/ctl/cmd/migrate/plan.h"
#include "plugin/ctl/host/machine.h"
#include "plugin/ctl/host/tls_files.h"
#include "plugin/ctl/host/tls_trust.h"
#include "plugin/ctl/host/unpatched_settings.h"
#include "plugin/ctl/os/pinned.h"
#include "plugin/ctl/schema/columns.h"
#include "plugin/problems/jobs.h"
#include "plugin/records/needed_settings.h"
#include "plugin/records/tested_series.h"
#include "sst/state/fence.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

constexpr int64_t HANDSHAKE_US = 5'000'000;

/* ---- the notes on speed ---- */

/* The notes of `migrate check` on what commits and causal reads will cost under Lockstep. Puts the
 * measured times and each node's settings into words, with the setting that is faster. */

#define MIN_CAUSAL_READS 1000 /* fewer may be those of tools */

static void add_time(struct ls_ctl_buf *b, double ms)
{
    if (ms >= 0) {
        ls_ctl_buf_add(b, " (about %.1f ms)", ms);
    }
}

static void describe_times(struct ls_ctl_buf *b, double sync_ms, double round_trip_ms)
{
    if (sync_ms >= 0) {
        ls_ctl_buf_add(b, "A sync of this node's data disk takes %.2f ms", sync_ms);
    } else {
        ls_ctl_buf_add(b,
                       "The time of a sync is unknown; run this as root on a node to measure it");
    }
    if (round_trip_ms >= 0) {
        ls_ctl_buf_add(b, ". A round trip to a quorum takes %.2f ms", round_trip_ms);
    }
}

static void describe_commit(struct ls_ctl_buf *b, const struct ls_ctl_node *n, struct ls_cost cost)
{
    bool replaced = strcmp(ls_ctl_variable(n, "innodb_flush_log_at_trx_commit"), "1") == 0;

    cost.innodb_syncs = cost.innodb_syncs && !replaced;
    unsigned syncs = ls_cost_syncs(&cost);

    ls_ctl_buf_add(b, "A commit will wait for a round trip and %u sync%s", syncs,
                   syncs == 1 ? "" : "s");
    add_time(b, ls_cost_commit_ms(&cost));
    if (replaced) {
        ls_ctl_buf_add(b, ", as with Galera: the write-set log's sync normally replaces InnoDB's");
        return;
    }
    ls_ctl_buf_add(b, ", one sync more than with Galera");
    if (cost.innodb_syncs) {
        cost.innodb_syncs = false;
        ls_ctl_buf_add(b, ". `migrate switch --tune safe` saves that sync");
        add_time(b, ls_cost_commit_ms(&cost));
        ls_ctl_buf_add(b, " and loses no commit");
    } else {
        ls_ctl_buf_add(b, ", and survive a power cut of all nodes. `migrate switch --tune galera` "
                          "keeps Galera's speed and its risk");
    }
}

static bool reads_causally(const struct ls_ctl_node *n)
{
    return strcmp(ls_ctl_variable(n, "wsrep_sync_wait"), "0") != 0 ||
           ls_ctl_status_number(n, "wsrep_causal_reads", 0) >= MIN_CAUSAL_READS;
}

static void describe_read(struct ls_ctl_buf *b, struct ls_cost cost)
{
    ls_ctl_buf_add(
        b, "Reads use wsrep_sync_wait, and will be answered locally under a lease, which assumes "
           "that clocks never stop. With read.mode=quorum, each waits for a round trip");
    add_time(b, ls_cost_read_ms(&cost));
}

/* Measures, and calls note for the cluster (n is NULL) and for each connected Galera node. */
static void speed_notes(const struct ls_ctl_cluster *c,
                        void (*note)(void *ctx, struct ls_ctl_node *n, const char *text), void *ctx)
{
    LS_AUTO_BUF struct ls_ctl_buf times = {};
    double sync_ms, round_trip_ms;

    ls_cost_probe(c, &sync_ms, &round_trip_ms);
    describe_times(&times, sync_ms, round_trip_ms);
    note(ctx, NULL, times.text);
    LS_EACH_NODE (n, c) {
        struct ls_ctl_buf commit = {}, read = {};

        if (n->mysql == NULL || n->provider != LS_CTL_GALERA) {
            continue;
        }
        struct ls_cost cost = ls_cost_after_switch(n);
        cost.sync_ms = sync_ms;
        cost.round_trip_ms = round_trip_ms;
        describe_commit(&commit, n, cost);
        note(ctx, n, commit.text);
        if (reads_causally(n)) {
            describe_read(&read, cost);
            note(ctx, n, read.text);
        }
        ls_ctl_buf_free(&commit);
        ls_ctl_buf_free(&read);
    }
}

/* ---- the findings ---- */

enum level { BLOCKER, WARNING, NOTE, LEVELS };
static const char *const level_names[LEVELS] = {"blocker", "warning", "note"};

struct report {
    json_t *by_level[LEVELS];
    struct ls_ctl_node *node; /* being checked; NULL: the cluster */
};

/* Nodes with the same finding share it. */
LS_CTL_PRINTF(3, 4) static void add(struct report *r, enum level level, const char *fmt, ...)
{
    LS_AUTO_BUF struct ls_ctl_buf b = {};
    json_t *finding = NULL;
    va_list args;

    va_start(args, fmt);
    ls_ctl_buf_vadd(&b, fmt, args);
    va_end(args);
    json_auto_t *text = ls_ctl_json_text(b.text);
    LS_EACH_JSON (known, r->by_level[level]) {
        finding = json_equal(json_object_get(known, "text"), text) ? known : finding;
    }
    if (finding == NULL) {
        finding = json_pack("{s:s, s:O, s:[]}", "level", level_names[level], "text", text, "nodes");
        json_array_append_new(r->by_level[level], finding);
    }
    if (r->node != NULL) {
        json_array_append_new(json_object_get(finding, "nodes"), ls_ctl_json_text(r->node->name));
    }
}

static int64_t option_number(const struct ls_ctl_node *n, const char *name, int64_t fallback)
{
    LS_AUTO char *text = ls_ctl_provider_option(n, name);
    int64_t number;

    return text != NULL && ls_option_parse_int(text, &number) ? number : fallback;
}

static bool option_has_text(const struct ls_ctl_node *n, const char *name)
{
    LS_AUTO char *text = ls_ctl_provider_option(n, name);

    return text != NULL && text[0] != '\0';
}

/* An isolated node of this cluster would stay primary, and take a seqno for its view. */
static bool survives_isolation(const struct ls_ctl_cluster *c)
{
    bool survives = false;

    for (size_t i = 0; i < c->count && c->count > 1; i++) {
        const struct ls_ctl_node *n = c->nodes[i];

        survives = survives || ls_doctor_flag_is(n, "pc.ignore_sb", true) ||
                   ls_doctor_flag_is(n, "pc.ignore_quorum", true) ||
                   (ls_ctl_status_is(n, "wsrep_cluster_status", "Primary") &&
                    2 * option_number(n, "pc.weight", 1) >
                        ls_ctl_status_number(n, "wsrep_cluster_weight", INT64_MAX));
    }
    return survives;
}

/* MariaDB 11 sets options through one variable each, and Galera offers none for this one. */
bool ls_migrate_can_isolate(const struct ls_ctl_cluster *c)
{
    bool can = true;

    LS_EACH_NODE (n, c) {
        can = can && (ls_ctl_variable(n, "wsrep_provider_pc_weight")[0] == '\0' ||
                      ls_ctl_variable(n, "wsrep_provider_gmcast_isolate")[0] != '\0');
    }
    return can;
}

bool ls_migrate_stops_in_turn(const struct ls_ctl_cluster *c, int64_t members)
{
    return members == 1 || survives_isolation(c) || !ls_migrate_can_isolate(c);
}

int64_t ls_migrate_open_fragments(struct ls_ctl_node *n)
{
    LS_AUTO char *text = ls_ctl_value(n, "SELECT COUNT(*) FROM mysql.wsrep_streaming_log");

    return text != NULL ? strtoll(text, NULL, 10) : -1;
}

/* ---- options ---- */

/* Galera lists every option, so one counts as set where its value is not the default. */
static bool has_default(const struct ls_option_def *def, const char *value)
{
    int64_t a, b;
    double x, y;
    bool p, q;

    switch (def->type) {
    case LS_OPT_BOOL:
        return ls_option_parse_bool(value, &p) && ls_option_parse_bool(def->initial, &q) && p == q;
    case LS_OPT_INT:
    case LS_OPT_SIZE:
        return ls_option_parse_int(value, &a) && ls_option_parse_int(def->initial, &b) && a == b;
    case LS_OPT_PERIOD:
        return ls_option_parse_period_us(value, &a) &&
               ls_option_parse_period_us(def->initial, &b) && a == b;
    case LS_OPT_DOUBLE:
        return ls_option_parse_double(value, &x) && ls_option_parse_double(def->initial, &y) &&
               x <= y && x >= y;
    default:
        return strcasecmp(value, def->initial) == 0;
    }
}

/* Galera derives some defaults from other options, or changes them between its releases. */
static bool is_derived(const char *name)
{
    return ls_is_among(name, "gcache.name evs.version repl.proto_max evs.causal_keepalive_period "
                             "evs.install_timeout gcache.keep_plaintext_size");
}

/* The options of this node that the target ignores (Lockstep) or refuses (Galera). */
static void check_options(struct report *r, enum ls_ctl_provider target)
{
    LS_AUTO_BUF struct ls_ctl_buf list = {};

    for (size_t i = 0; i < ls_provider_option_count; i++) {
        const struct ls_option_def *def = &ls_provider_option_defs[i];
        LS_AUTO char *value = ls_ctl_provider_option(r->node, def->name);

        if (value != NULL && value[0] != '\0' && strcmp(def->name, LS_FENCE_OPTION) != 0 &&
            (target == LS_CTL_GALERA ? ls_provider_option_is_own(def->name)
                                     : (def->flags & LS_OPT_UNUSED) != 0 && def->initial != NULL &&
                                           !is_derived(def->name) && !has_default(def, value))) {
            ls_ctl_buf_add(&list, "%s%s=%s", list.size > 0 ? ", " : "", def->name, value);
        }
    }
    if (list.size > 0 && target == LS_CTL_GALERA) {
        add(r, WARNING,
            "Galera does not start with these options; `migrate switch` removes them: %s",
            list.text);
    } else if (list.size > 0) {
        add(r, NOTE, "These options can stay, and have no effect: %s", list.text);
    }
}

/* ---- from Galera ---- */

static void check_commits(struct report *r)
{
    const struct ls_ctl_node *n = r->node;

    if (ls_doctor_variable_is(n, "log_bin", "ON")) {
        add(r, NOTE,
            "With innodb_flush_log_at_trx_commit 0 or 2, an Xid in the binary log is the seqno "
            "plus 10^18");
    }
    if (!ls_doctor_variable_is(n, "wsrep_trx_fragment_size", "0")) {
        add(r, NOTE, "Streaming replication is on: a COMMIT waits through a network partition");
    }
    if (ls_doctor_flag_is(n, "cert.log_conflicts", true)) {
        add(r, NOTE, "cert.log_conflicts logs seqnos and connections, but not the key");
    }
}

static void check_network(struct report *r, const struct ls_ctl_node *first)
{
    const struct ls_ctl_node *n = r->node;

    if (option_has_text(n, "gmcast.mcast_addr")) {
        add(r, WARNING, "Lockstep does not use multicast: all nodes must reach each other by TCP");
    }
    if (option_number(n, "gmcast.segment", 0) != option_number(first, "gmcast.segment", 0)) {
        add(r, WARNING,
            "Traffic between segments is not relayed: all nodes must reach each other, "
            "and a write-set crosses the link once for each node");
    }
    if (ls_doctor_flag_is(n, "socket.ssl", true) && option_has_text(n, "socket.ssl_cipher")) {
        add(r, NOTE, "Lockstep uses TLS 1.3, so older ciphers in socket.ssl_cipher have no effect");
    }
}

static void check_local_writes(struct report *r)
{
    json_auto_t *obstacles = ls_start_obstacles(r->node);

    LS_EACH_JSON (o, obstacles) {
        add(r, BLOCKER, "%s. %s", ls_ctl_json_get(o, "problem"), ls_ctl_json_get(o, "fix"));
    }
    if (ls_ctl_variable(r->node, "init_file")[0] != '\0') {
        add(r, WARNING,
            "Lockstep replicates the writes of init_file at each start. If they are meant for this "
            "node alone, put SET wsrep_on=OFF; before them");
    }
}

static void check_to_lockstep(struct report *r, const struct ls_ctl_node *first)
{
    struct ls_ctl_node *n = r->node;
    const char *version = ls_ctl_variable(n, "version");
    json_auto_t *replicas = ls_ctl_rows(n, "SHOW ALL SLAVES STATUS");

    if (ls_doctor_variable_is(n, "wsrep_sst_method", "mysqldump") ||
        ls_doctor_variable_is(n, "wsrep_sst_method", "skip")) {
        add(r, WARNING,
            "With wsrep_sst_method=%s a node cannot prove that its data is equal, and "
            "needs an SST. Set rsync or mariabackup in the option file first",
            ls_ctl_variable(n, "wsrep_sst_method"));
    }
    check_local_writes(r);
    if (ls_unpatched_is_likely(version, NULL) && !ls_doctor_variable_is(n, "log_bin", "ON")) {
        add(r, BLOCKER, "With Lockstep, this node would take no writes: %s",
            ls_needed_setting_advice(LS_NEEDS_BINLOG));
    }
    if (ls_unpatched_is_likely(version, NULL)) {
        add(r, WARNING,
            "Lockstep is tested with MariaDB " LS_SERIES_NAMES ", not with %s. It does not patch a "
            "server of another series, which then refuses more, such as streaming. Run "
            "'lockstepctl test-server' on each host as root first: it checks that server, and "
            "admits the patches that work",
            version);
    }
    if (ls_doctor_can_encrypt_tables(n)) {
        add(r, NOTE,
            "This server can encrypt tables, so `migrate switch` creates a key for the write-set "
            "log, beside the option file");
    }
    if (json_array_size(replicas) > 0) {
        add(r, NOTE, "An asynchronous replica always runs with innodb_flush_log_at_trx_commit=1");
    }
    if (json_array_size(replicas) > 0 && ls_doctor_variable_is(n, "wsrep_restart_slave", "OFF")) {
        add(r, WARNING,
            "This node is an asynchronous replica, which a network outage of a second "
            "can stop with error 1047. Set wsrep_restart_slave=ON");
    }
    if (ls_ctl_variable(n, "wsrep_notify_cmd")[0] != '\0') {
        add(r, NOTE,
            "wsrep_notify_cmd sees extra views with placeholder members when a node rejoins");
    }
    int64_t cache = option_number(n, "gcache.size", 0);
    if (cache != (int64_t)128 << 20) {
        add(r, NOTE, "gcache.size (%s) sizes the write-set log, which is lockstep-*.sst",
            ls_ctl_bytes(cache).text);
    }
    check_commits(r);
    check_network(r, first);
}

/* ---- back to Galera ---- */

/* False only if the member has shown a certificate that none of these CAs has signed. */
static bool may_be_signed(const struct ls_ctl_member *m, const struct ls_x509_list *cas)
{
    uint8_t fingerprint[LS_X509_DIGEST_SIZE];
    struct ls_address address;
    struct ls_pinned *connection = NULL;
    enum ls_rc rc = LS_E_NOTFOUND;

    if (ls_address_parse_setting(m->group_address, LS_SETUP_PORT, &address, NULL) != LS_OK) {
        return true;
    }
    for (size_t i = 0; i < cas->count && rc == LS_E_NOTFOUND; i++) {
        (void)ls_x509_root(cas->items[i].pem, NULL, fingerprint, NULL);
        rc = ls_pinned_dial(&address, fingerprint, HANDSHAKE_US, &connection, NULL);
        ls_pinned_close(connection);
    }
    return rc != LS_E_NOTFOUND;
}

/* Lockstep also trusts the CAs whose keys the cluster has on record (rule 52). */
static void check_own_cas(struct report *r)
{
    const struct ls_ctl_node *n = r->node;
    LS_AUTO char *path = ls_ctl_is_local(n) ? ls_ctl_provider_option(n, "socket.ssl_ca") : NULL;
    LS_AUTO char *text = path != NULL ? ls_ctl_tls_read(NULL, path, NULL) : NULL;
    struct ls_x509_list cas = ls_x509_split(text != NULL ? text : "");
    LS_AUTO_MEMBERS members = ls_ctl_members_of(n);
    bool trusted = true;

    LS_EACH_MEMBER (m, &members) {
        struct ls_key_id key = ls_tls_trust_key_of(n, m->uuid);

        trusted = trusted &&
                  (cas.count == 0 || m->self || !ls_key_id_is_ca(&key) || may_be_signed(m, &cas));
    }
    if (!trusted) {
        add(r, BLOCKER,
            "Galera would not accept the other members' certificates. Append " LS_SETUP_CA_DIR
            "/" LS_TLS_CA " of every member to %s on every member",
            path);
    }
    ls_x509_list_free(&cas);
}

static void check_to_galera(struct report *r)
{
    const struct ls_ctl_node *n = r->node;

    if (!ls_doctor_variable_is(n, "innodb_flush_log_at_trx_commit", "1")) {
        add(r, WARNING,
            "With innodb_flush_log_at_trx_commit=%s, Galera loses acknowledged commits "
            "if all nodes go down. `migrate switch` sets it to 1 in the option files",
            ls_ctl_variable(n, "innodb_flush_log_at_trx_commit"));
    }
    if (option_has_text(n, "log.key_file")) {
        add(r, WARNING, "galera.cache will hold rows unencrypted");
    }
    if (ls_doctor_flag_is(n, "socket.ssl", true) || option_has_text(n, "socket.ssl_key")) {
        add(r, WARNING, "Under Galera an SST is encrypted only if the [sst] group sets that up");
        add(r, NOTE,
            "Galera trusts only socket.ssl_ca: copy new or renewed CAs there yourself. A removed "
            "node's key is no longer revoked");
        check_own_cas(r);
    }
    if (ls_ctl_is_replica(n)) {
        add(r, WARNING,
            "Galera has no replicas: this node will vote, take writes and delay commits");
    }
    add(r, NOTE, "Galera needs its ports for IST (4568) and SST (4444) open between the nodes");
    add(r, NOTE, "After an outage of all nodes you may have to bootstrap Galera by hand");
}

static bool has_job(const struct ls_ctl_cluster *c, const char *name)
{
    json_auto_t *jobs = ls_ctl_jobs(c, c->nodes[0]);

    return json_object_get(jobs, name) != NULL;
}

bool ls_migrate_has_backups(const struct ls_ctl_cluster *c)
{
    return has_job(c, LS_JOB_BACKUP) || has_job(c, LS_JOB_ARCHIVE);
}

static void check_endpoints(struct report *r, const struct ls_ctl_cluster *c)
{
    json_auto_t *endpoints = ls_migrate_endpoints(c, LS_CTL_GALERA);

    if (json_array_size(endpoints) > 0) {
        add(r, WARNING,
            "Load balancers will find no writer until the steps have set lockstep-health up. Keep "
            "Lockstep's package for it, and open the health port between the nodes. The writer is "
            "then %s whenever that node is up",
            ls_ctl_json_get(json_array_get(endpoints, 0), "node"));
    }
    if (json_array_size(endpoints) < c->count) {
        add(r, WARNING,
            "A health endpoint was found on %zu of %zu nodes. If lockstep-health runs on another, "
            "set its writer-after, or it will never answer /writer",
            json_array_size(endpoints), c->count);
    }
}

/* What stops working with the provider. */
static void check_losses(struct report *r, const struct ls_ctl_cluster *c)
{
    check_endpoints(r, c);
    if (ls_migrate_has_backups(c)) {
        add(r, WARNING, LS_MIGRATE_BACKUPS_END);
    }
    if (has_job(c, "scrub")) {
        add(r, WARNING,
            "The scrub ends, so only `lockstepctl verify` will find rows that differ. After the "
            "switch, run `systemctl disable --now lockstep-scrub` on each node");
    }
    add(r, NOTE,
        "These commands need Lockstep: backup, archive, log, undo, scrub, conflicts, restart, "
        "switchover, role, invite, join, remove and recover. The write-set log is deleted");
    add(r, NOTE,
        "The lockstep_* status variables end, and with them their views, metrics and alerts, the "
        "warnings of full disks and most of the live page");
}

/* ---- both directions ---- */

static bool check_ready(struct report *r, const struct ls_ctl_node *first,
                        enum ls_ctl_provider target)
{
    const struct ls_ctl_node *n = r->node;

    if (n->mysql == NULL) {
        add(r, BLOCKER, "No connection: %s", n->error);
    } else if (n->provider == target || n->provider == LS_CTL_NO_PROVIDER) {
        add(r, BLOCKER, "The server runs %s%s", ls_migrate_name(n->provider),
            n->provider == target ? " already" : "");
    } else if (!ls_ctl_is_synced(n)) {
        add(r, BLOCKER, "The node is %s and %s; it must be Synced in a primary component",
            ls_ctl_status(n, "wsrep_local_state_comment"),
            ls_ctl_status(n, "wsrep_cluster_status"));
    } else if (first->mysql != NULL &&
               !ls_ctl_status_is(n, "wsrep_local_state_uuid",
                                 ls_ctl_status(first, "wsrep_local_state_uuid"))) {
        add(r, BLOCKER, "The node is in another cluster than %s", first->name);
    } else {
        return true;
    }
    return false;
}

/* An arbitrator announces no address for clients. */
static int64_t count_data_members(const struct ls_ctl_node *n)
{
    int64_t count = 0;

    for (const char *p = ls_ctl_status(n, "wsrep_incoming_addresses"); *p != '\0'; p++) {
        count += *p != ',' && (p[1] == ',' || p[1] == '\0');
    }
    return count;
}

/* With --node, the operator has said which nodes take part. */
static void check_missing(struct report *r, const struct ls_ctl_cluster *c)
{
    LS_AUTO_MEMBERS missing = ls_ctl_members_take(json_array(), ls_ctl_missing_explained(c));

    ls_ctl_warn_of_unmatched(c);
    LS_EACH_MEMBER (m, &missing) {
        add(r, c->listed || m->arbitrator ? WARNING : BLOCKER,
            "%s is missing, and would not be switched: %s%s", m->name,
            ls_ctl_json_get(m->row, "detail"),
            c->listed ? "" : ". To go on without it, name the other nodes with --node");
    }
}

static void check_cluster(struct report *r, const struct ls_ctl_cluster *c,
                          enum ls_ctl_provider target)
{
    int64_t size = ls_ctl_status_number(c->nodes[0], "wsrep_cluster_size", 0);
    int64_t data = count_data_members(c->nodes[0]);

    if (data > (int64_t)c->count) {
        add(r, BLOCKER,
            "The cluster has %" PRId64 " data nodes, and only %zu are named. Name all "
            "with --node",
            data, c->count);
    } else if (size > (int64_t)c->count) {
        add(r, WARNING,
            "The cluster has an arbitrator. Stop it with the nodes, and replace it "
            "with %s's",
            ls_migrate_name(target));
    }
    if (size > LS_MAX_MEMBERS) {
        add(r, BLOCKER, "Lockstep supports at most %d members", LS_MAX_MEMBERS);
    }
    if (survives_isolation(c)) {
        add(r, target == LS_CTL_GALERA ? WARNING : NOTE,
            "A node has quorum by itself (pc.weight, pc.ignore_sb or pc.ignore_quorum), so the "
            "nodes must be stopped one after the other%s",
            target == LS_CTL_GALERA ? ", and all but one receive an SST. To avoid that, reset "
                                      "those options with `lockstepctl set` first"
                                    : "");
    } else if (size > 1 && !ls_migrate_can_isolate(c)) {
        add(r, NOTE,
            "This server cannot isolate a node, so the nodes will be stopped one after the other. "
            "That costs no SST");
    }
}

static void add_note(void *ctx, struct ls_ctl_node *n, const char *text)
{
    struct report r = *(struct report *)ctx;

    r.node = n;
    add(&r, NOTE, "%s", text);
}

json_t *ls_migrate_findings(const struct ls_ctl_cluster *c, enum ls_ctl_provider target,
                            bool with_speed)
{
    struct report r = {{json_array(), json_array(), json_array()}, NULL};

    LS_EACH_NODE (n, c) {
        r.node = n;
        if (!check_ready(&r, c->nodes[0], target)) {
            continue;
        }
        if (ls_migrate_open_fragments(r.node) > 0) {
            add(&r, WARNING, "A streaming transaction is open; `migrate fence` rolls it back");
        }
        check_options(&r, target);
        if (target == LS_CTL_LOCKSTEP) {
            check_to_lockstep(&r, c->nodes[0]);
        } else {
            check_to_galera(&r);
        }
    }
    r.node = NULL;
    if (ls_ctl_is_synced(c->nodes[0])) {
        check_missing(&r, c);
        check_cluster(&r, c, target);
        if (target == LS_CTL_GALERA && c->nodes[0]->provider == LS_CTL_LOCKSTEP) {
            check_losses(&r, c);
        }
    }
    if (with_speed && target == LS_CTL_LOCKSTEP && c->nodes[0]->provider == LS_CTL_GALERA) {
        speed_notes(c, add_note, &r);
    }
    for (int level = WARNING; level < LEVELS; level++) {
        json_array_extend(r.by_level[BLOCKER], r.by_level[level]);
        json_decref(r.by_level[level]);
    }
    return r.by_level[BLOCKER];
}

size_t ls_migrate_count(const json_t *findings, const char *level)
{
    size_t count = 0;

    LS_EACH_JSON (finding, findings) {
        count += strcmp(ls_ctl_json_get(finding, "level"), level) == 0;
    }
    return count;
}

void ls_migrate_print(const json_t *findings, bool with_notes)
{
    LS_EACH_JSON (finding, findings) {
        const json_t *nodes = json_object_get(finding, "nodes");
        const char *level = ls_ctl_json_get(finding, "level");
        bool note = strcmp(level, "note") == 0;

        if (note && !with_notes) {
            continue;
        }
        ls_ctl_put(note                            ? LS_CTL_DIM
                   : strcmp(level, "warning") == 0 ? LS_CTL_WARN
                                                   : LS_CTL_BAD,
                   "%-8s ", level);
        for (size_t k = 0; k < json_array_size(nodes); k++) {
            ls_ctl_put(LS_CTL_BOLD, "%s%s", json_string_value(json_array_get(nodes, k)),
                       k + 1 < json_array_size(nodes) ? ", " : ": ");
        }
        ls_ctl_say(LS_CTL_PLAIN, "%s.", ls_ctl_json_get(finding, "text"));
    }
}
