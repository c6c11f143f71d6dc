/* Each connection has a thread, one request and one answer. A request without the secret of an open
 * invitation gets one word, and reaches neither the server nor the CA. */
#include "plugin/ctl/cmd/invite/listener.h"

#include "gcomm/core/config.h"
#include "plugin/ctl/archive/store/handover.h"
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cli/server_version.h"
#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cluster/jobs.h"
#include "plugin/ctl/cluster/lease.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/host/enrol.h"
#include "plugin/ctl/host/join_requirements.h"
#include "plugin/ctl/host/machine.h"
#include "plugin/ctl/host/node_options.h"
#include "plugin/ctl/host/open_invitations.h"
#include "plugin/ctl/host/page_token.h"
#include "plugin/ctl/host/tls_trust.h"
#include "plugin/ctl/os/pinned.h"
#include "plugin/records/job.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"
#include "wsrep/os/listen.h"
#include "wsrep/os/thread.h"
#include "wsrep/service/service.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

#define CONNECTIONS_MAX 128
constexpr int64_t CONNECTION_US = 30'000'000;
constexpr int64_t PROBE_US = 4'000'000;
constexpr int SWEEP_MS = 1000;

/* ---- the joiner's name ---- */

/* Keeps a joiner's name for it until it is a member, also against the other nodes' invitations. One
 * thread at a time. A reservation is two locks on every node that answers: one for the name, and
 * one for the name with the address. They are taken in the order of the members, so one of two
 * inviters gets them all. They end with the inviter, and leave nothing behind. */

#define KEEP_MINUTES 10
#define NAME_LOCK "CONCAT('lockstep-join-', MD5('%s'))"
#define JOINER_LOCK "CONCAT('lockstep-join-', MD5('%s %s'))"

struct reservation {
    struct reservation *next;
    char name[LS_SETUP_NAME_SIZE];
    struct ls_ctl_cluster cluster;
    int64_t until_us;
};

static struct reservation *reservations;

/* A joiner that asks again, here or elsewhere, finds both locks with one session. A node that fails
 * to answer objects to nothing. */
static bool is_taken(struct ls_ctl_node *n, const char *name, const char *address)
{
    LS_AUTO char *mine =
        ls_ctl_value(n,
                     "SELECT CASE WHEN GET_LOCK(" NAME_LOCK ", 0) THEN GET_LOCK(" JOINER_LOCK
                     ", 0) ELSE IS_USED_LOCK(" NAME_LOCK ") <=> IS_USED_LOCK(" JOINER_LOCK ") END",
                     name, name, address, name, name, address);

    return mine != NULL && strcmp(mine, "0") == 0;
}

static bool lock_all(struct ls_ctl_cluster *c, const char *name, const char *address)
{
    for (int place = -1; place < (int)LS_MAX_MEMBERS; place++) {
        LS_EACH_NODE (n, c) {
            if (n->member_index == place && ls_ctl_lease(n) && ls_ctl_job_mark(n) &&
                is_taken(n, name, address)) {
                return false;
            }
        }
    }
    return true;
}

static void release(struct reservation *r)
{
    ls_ctl_cluster_close(&r->cluster);
    free(r);
}

/* LS_E_EXISTS: a machine at another address is joining under that name. */
static enum ls_rc reserve_name(const struct ls_enrol_request *r, struct ls_error *err)
{
    struct reservation *made = ls_alloc(sizeof(*made));

    (void)ls_ctl_cluster_open(&made->cluster);
    if (!lock_all(&made->cluster, r->name, ls_setup_address(&r->address).text)) {
        release(made);
        return ls_error_set(err, LS_E_EXISTS,
                            "a machine at another address is joining as %s. Give another --name, "
                            "or wait %d minutes if that has failed",
                            r->name, KEEP_MINUTES);
    }
    ls_text_copy(made->name, sizeof(made->name), r->name);
    made->until_us = ls_clock_us() + KEEP_MINUTES * INT64_C(60000000);
    made->next = reservations;
    reservations = made;
    return LS_OK;
}

static bool has_joined(const struct reservation *r)
{
    struct ls_ctl_node *n = r->cluster.nodes[0];
    bool current = n->mysql != NULL && ls_ctl_refresh(n), found = false;
    LS_AUTO_MEMBERS members = ls_ctl_members_of(n);

    LS_EACH_MEMBER (m, &members) {
        found = found || strcmp(m->name, r->name) == 0;
    }
    return current && found;
}

/* Releases the names of members, and of joiners that have not come. */
static void reserve_sweep(void)
{
    for (struct reservation **link = &reservations; *link != NULL;) {
        struct reservation *r = *link;

        if (ls_clock_us() > r->until_us || has_joined(r)) {
            *link = r->next;
            release(r);
        } else {
            link = &r->next;
        }
    }
}

/* ---- the listener ---- */

/* The TLS key is this process's own, and is never stored. */
static struct {
    struct ls_setup_ca ca;
    char *key, *chain;
} own;
static ls_mutex one_at_a_time = LS_MUTEX_STATIC;
static atomic_int connections;

/* A member of the same name and address is this joiner, or the machine that it replaces. */
static enum ls_rc check_members(const struct ls_ctl_node *n, const struct ls_enrol_request *r,
                                struct ls_enrol_answer *a, struct ls_error *err)
{
    LS_AUTO_MEMBERS members = ls_ctl_members_of(n);
    enum ls_rc rc = LS_OK;

    LS_EACH_MEMBER (member, &members) {
        const char *name = member->name;
        struct ls_address at = {};

        (void)ls_address_parse_setting(member->group_address, LS_SETUP_PORT, &at, NULL);
        bool same_name = strcmp(name, r->name) == 0;
        bool same_address = strcmp(at.host, r->address.host) == 0 && at.port == r->address.port;
        if (same_name != same_address) {
            rc =
                ls_error_set(err, LS_E_EXISTS, "the cluster has a member %s at %s. Give another %s",
                             name, ls_setup_address(&at).text, same_name ? "--name" : "--address");
        } else if (same_name) {
            a->synced = member->state == LS_CTL_SYNCED && member->role != LS_CTL_LEARNER;
        }
    }
    return rc;
}

static void describe_keys(const struct ls_ctl_node *n, struct ls_enrol_answer *a)
{
    LS_AUTO_BUF struct ls_ctl_buf lines = {};
    struct ls_tls_trust trust;

    ls_tls_trust_read(n, &trust);
    ls_setup_add_key_lines(&lines, &trust.keys);
    ls_text_copy(a->chain, sizeof(a->chain), ls_ctl_buf_text(&lines));
}

/* Current members come first, because the list has a limit. */
static enum ls_rc describe(const struct ls_enrol_request *r, struct ls_enrol_answer *a,
                           struct ls_error *err)
{
    LS_AUTO_NODE struct ls_ctl_node *n = ls_ctl_first_node();
    LS_AUTO_BUF struct ls_ctl_buf peers = {};
    struct ls_setup_settings s;
    enum ls_rc rc = ls_setup_settings_read(&s, err);

    if (rc == LS_OK && !(s.exists && ls_ctl_connect(n) && ls_ctl_has_quorum(n))) {
        rc = ls_error_set(err, LS_E_NOT_PRIMARY,
                          "its server is down or has no quorum. See 'lockstepctl status' there");
    }
    /* `invite` asks with this node's own name and address, which a member row may spell otherwise.
     */
    if (rc == LS_OK && (r->probe || r->redeem || strcmp(r->name, s.member.name) != 0)) {
        rc = check_members(n, r, a, err);
    }
    if (rc == LS_OK) {
        ls_setup_peers_add_members(&peers, n);
        rc = ls_setup_peers_add_listed(&peers, err);
        ls_text_copy(a->peers, sizeof(a->peers), ls_ctl_buf_text(&peers));
        ls_text_copy(a->cluster, sizeof(a->cluster), s.member.cluster);
        ls_server_series_of(ls_ctl_variable(n, "version"), a->series, sizeof(a->series));
        a->name_case = (uint8_t)ls_ctl_json_number(n->variables, "lower_case_table_names", 0);
        a->port = s.member.address.port;
        describe_keys(n, a);
    }
    if (rc == LS_OK && r->probe) {
        rc = ls_setup_needs_describe(n, a->needs, sizeof(a->needs), err);
    }
    return rc;
}

/* The invitation is used up before the certificate leaves. */
static enum ls_rc redeem(const struct ls_enrol_request *r, const struct ls_ledger_entry *e,
                         struct ls_enrol_answer *a, struct ls_error *err)
{
    LS_AUTO char *chain = NULL;
    bool changed;
    enum ls_rc rc = reserve_name(r, err);

    rc = rc != LS_OK ? rc : describe(r, a, err); /* a namesake may have become a member meanwhile */
    rc = rc != LS_OK ? rc : ls_setup_ca_sign(&own.ca, r->public_key, &chain, err);
    if (rc == LS_OK && !e->used && (rc = ls_ledger_use(own.ca.key_digest, r, err)) == LS_E_EXISTS) {
        (void)ls_error_set(err, rc, "another node has just used it");
    }
    if (rc == LS_OK && !e->arbitrator) {
        rc = ls_setup_settings_add_peers(ls_setup_address(&r->address).text, &changed, err);
    }
    if (rc == LS_OK) {
        LS_AUTO char *with_keys = ls_ctl_format("%s%s", chain, a->chain);

        ls_text_copy(a->chain, sizeof(a->chain), with_keys);
        ls_info("Issued a certificate to %s at %s", r->name, ls_setup_address(&r->address).text);
    }
    return rc;
}

/* Nothing unless the cluster has backups. An answer that is too long has no files. */
static void describe_backups(const struct ls_enrol_request *r, struct ls_enrol_answer *a)
{
    LS_AUTO_NODE struct ls_ctl_node *n = ls_ctl_first_node();
    json_auto_t *handover = ls_handover_describe();

    if (ls_ctl_connect(n) && ls_ctl_job_number(n, LS_JOB_BACKUP, "every") > 0) {
        if (json_dumpb(handover, NULL, 0, JSON_COMPACT) >= sizeof(a->chain)) {
            json_object_del(handover, "files");
        }
        memset(a->chain, 0, sizeof(a->chain));
        (void)json_dumpb(handover, a->chain, sizeof(a->chain) - 1, JSON_COMPACT);
        ls_info("Passed the set-up of the backups to %s", r->name);
    }
}

/* Nothing if this node has none. */
static void describe_token(struct ls_enrol_answer *a)
{
    LS_AUTO_NODE struct ls_ctl_node *n = ls_ctl_first_node();

    (void)ls_ctl_connect(n);
    memset(a->chain, 0, sizeof(a->chain));
    (void)ls_health_token_read(ls_page_token_path(n), a->chain, NULL);
}

static void answer(const struct ls_enrol_request *r, struct ls_enrol_answer *a)
{
    struct ls_ledger_entry e;
    struct ls_error err;

    ls_mutex_lock(&one_at_a_time);
    ls_ledger_find(own.ca.key_digest, r, &e);
    a->result = (uint8_t)e.result;
    if (e.result == LS_ENROL_USED) {
        ls_text_copy(a->reason, sizeof(a->reason), e.user);
    } else if (e.result == LS_ENROL_OK &&
               (describe(r, a, &err) != LS_OK || (r->redeem && redeem(r, &e, a, &err) != LS_OK))) {
        a->result = LS_ENROL_REFUSED;
        ls_text_copy(a->reason, sizeof(a->reason), err.text);
    } else if (e.result == LS_ENROL_OK && e.used && !e.arbitrator && !r->redeem) {
        if (strcmp(r->public_key, LS_ENROL_WANTS_BACKUPS) == 0) {
            describe_backups(r, a);
        } else if (strcmp(r->public_key, LS_ENROL_WANTS_TOKEN) == 0) {
            describe_token(a);
        }
    }
    ls_mutex_unlock(&one_at_a_time);
    a->reached = a->result == LS_ENROL_OK && r->probe &&
                 ls_pinned_probe(&r->address, PROBE_US, NULL) == LS_OK;
}

static void *serve(void *arg)
{
    LS_AUTO struct ls_enrol_answer *a = ls_alloc(sizeof(*a));
    LS_AUTO uint8_t *bytes = ls_alloc(LS_SETUP_ANSWER_MAX);
    struct ls_enrol_request request;
    struct ls_pinned *c;
    struct ls_error err;
    size_t size;

    if (ls_pinned_accept(*(int *)arg, own.key, own.chain, CONNECTION_US, &c, NULL) == LS_OK &&
        ls_pinned_receive(c, bytes, LS_SETUP_REQUEST_MAX, &size, NULL) == LS_OK) {
        if (ls_enrol_request_decode(bytes, size, &request, &err) == LS_OK) {
            answer(&request, a);
        } else {
            a->result = LS_ENROL_REFUSED;
            ls_text_copy(a->reason, sizeof(a->reason), err.text);
        }
        (void)ls_pinned_send(c, bytes, ls_enrol_answer_encode(a, bytes), NULL);
    }
    ls_pinned_close(c);
    free(arg);
    atomic_fetch_sub(&connections, 1);
    return NULL;
}

static void hand_over(int connection)
{
    int *arg = ls_alloc(sizeof(*arg));
    ls_thread thread;

    *arg = connection;
    if (atomic_fetch_add(&connections, 1) < CONNECTIONS_MAX &&
        ls_thread_start(&thread, "ls-enrol", serve, arg)) {
        ls_thread_detach(thread);
        return;
    }
    atomic_fetch_sub(&connections, 1);
    ls_listen_close(connection);
    free(arg);
}

/* The machine has left this cluster, and another listener needs the port. */
static bool ca_is_replaced(void)
{
    LS_AUTO_BY(ls_setup_ca_free) struct ls_setup_ca now = {};
    struct ls_error err;

    return ls_setup_ca_read(&now, &err) == LS_OK &&
           (now.chain == NULL || strcmp(now.chain, own.ca.chain) != 0);
}

/* Under the ledger's lock, so that a new invitation either counts or finds the port closed. */
static bool close_if_idle(int listener)
{
    size_t open = 1;
    int lock;

    if (ls_ledger_lock(&lock, NULL) == LS_OK && ls_ledger_sweep(false, &open, NULL) != LS_OK) {
        open = 1;
    }
    if (open == 0) {
        ls_listen_close(listener);
    }
    ls_file_close(lock);
    return open == 0;
}

enum ls_ctl_exit ls_setup_listen(uint16_t port)
{
    struct ls_error err;
    int64_t sweep_us = 0;
    int listener = -1;
    enum ls_rc rc = ls_setup_ca_open(LS_SETUP_NODE_TLS_DIR, &own.ca, &err);

    rc = rc != LS_OK ? rc : ls_service_log_file(NULL, &err);
    rc = rc != LS_OK ? rc : ls_x509_new_key(&own.key, &err);
    rc = rc != LS_OK ? rc : ls_setup_ca_issue(&own.ca, own.key, "invite", "", &own.chain, &err);
    rc = rc != LS_OK ? rc : ls_listen_open("", port, CONNECTIONS_MAX, &listener, &port, &err);
    if (rc != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s", err.text);
    }
    while (!ls_ctl_interrupted()) {
        int connection = ls_listen_accept(listener, SWEEP_MS);

        if (connection >= 0) {
            hand_over(connection);
        }
        if (ls_clock_us() >= sweep_us) {
            if (ca_is_replaced() || close_if_idle(listener)) {
                break;
            }
            ls_mutex_lock(&one_at_a_time);
            reserve_sweep();
            ls_mutex_unlock(&one_at_a_time);
            sweep_us = ls_clock_us() + SWEEP_MS * 1000LL;
        }
    }
    return LS_CTL_OK;
}
