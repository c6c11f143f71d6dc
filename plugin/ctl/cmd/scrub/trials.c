/* See trials.h. */
#include "plugin/ctl/cmd/scrub/trials.h"

#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cluster/admin_login.h"
#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cluster/jobs.h"
#include "plugin/ctl/cluster/login.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/host/donor_trial.h"
#include "plugin/ctl/host/page_token.h"
#include "plugin/ctl/os/digests.h"
#include "wsrep/os/clock.h"

#include <stdlib.h>
#include <string.h>

constexpr int64_t SECOND_US = 1'000'000;
constexpr int64_t LOOK_US = 5 * SECOND_US;
constexpr int64_t REPEAT_US = 60 * SECOND_US;
/* A new password reaches the nodes one after another. */
constexpr int64_t PATIENCE_US = 9 * SECOND_US;

struct trials {
    struct ls_ctl_node *local;
    json_t *texts;      /* as for ls_ctl_trials_post() */
    char *accounts;     /* a checksum of those with which the scrub may log in */
    int64_t due_us;     /* of the next logins */
    int64_t refused_us; /* since when they fail; 0: they work */
};

static void set_text(struct trials *t, const char *kind, const char *text)
{
    json_object_set_new(t->texts, kind, ls_ctl_json_text(text));
}

static bool have_accounts_changed(struct trials *t)
{
    char *now = ls_ctl_value(t->local,
                             "SELECT BIT_XOR(CRC32(CONCAT(Host, Priv))) FROM mysql.global_priv "
                             "WHERE User IN ('root', '" LS_CTL_ADMIN_USER "', '%s')",
                             ls_ctl_login.user != NULL ? ls_ctl_login.user : "root");

    if (now == NULL) {
        return false;
    }
    const bool changed = t->accounts != NULL && strcmp(t->accounts, now) != 0;
    free(t->accounts);
    t->accounts = now;
    return changed;
}

static bool is_synced_member(const struct ls_ctl_node *local, const struct ls_ctl_node *n)
{
    LS_AUTO_MEMBERS members = ls_ctl_members_of(local);
    bool found = false;

    LS_EACH_MEMBER (m, &members) {
        found |= strcmp(m->address, n->address) == 0 && m->state == LS_CTL_SYNCED && !m->stale;
    }
    return found;
}

/* The first refusal, for free(). A replica does not scrub, and needs no other node. */
static char *find_refusal(const struct ls_ctl_node *local)
{
    LS_AUTO_BY(ls_ctl_cluster_close) struct ls_ctl_cluster c = {};

    (void)ls_ctl_cluster_open(&c);
    LS_EACH_NODE (n, &c) {
        if (ls_ctl_login_refused(n) &&
            (n == c.nodes[0] || (!ls_ctl_is_replica(local) && is_synced_member(local, n)))) {
            return ls_ctl_trial_cause(n);
        }
    }
    return NULL;
}

/* New connections, because one that is open outlasts its account. */
static void try_logins(struct trials *t)
{
    LS_AUTO char *refusal = find_refusal(t->local);
    const int64_t now_us = ls_clock_us();

    t->refused_us = refusal == NULL ? 0 : t->refused_us != 0 ? t->refused_us : now_us;
    t->due_us = refusal == NULL ? now_us + REPEAT_US : 0;
    if (refusal == NULL || now_us - t->refused_us >= PATIENCE_US) {
        set_text(t, LS_TRIAL_SCRUB, refusal);
    }
}

/* Too short to test a guess of the token with. */
static void digest_token(struct trials *t)
{
    static const char purpose[] = "lockstep trials";
    char token[LS_HEALTH_TOKEN_SIZE], text[8];
    uint8_t digest[LS_HMAC_SIZE];
    const bool has = ls_health_token_read(ls_page_token_path(t->local), token, NULL) == LS_OK &&
                     ls_hmac(token, strlen(token), purpose, strlen(purpose), digest);

    if (has) {
        snprintf(text, sizeof(text), "%02x%02x", digest[0], digest[1]);
    }
    set_text(t, LS_TRIAL_TOKEN, has ? text : NULL);
    explicit_bzero(token, sizeof(token));
}

/* It connects again for the variables. A connection that may not be had again is kept. */
static bool refresh(struct trials *t)
{
    struct ls_ctl_node *n = t->local;

    if (n->mysql != NULL && ls_clock_us() >= t->due_us && t->refused_us == 0) {
        struct ls_ctl_node *fresh = ls_ctl_node_new(n->address);

        t->local = ls_ctl_connect(fresh) ? fresh : n;
        ls_ctl_node_free(t->local == fresh ? n : fresh);
        n = t->local;
    }
    return ls_ctl_refresh(n) || ls_ctl_connect(n) ||
           (ls_ctl_login_refused(n) && ls_ctl_refresh_without_sql(n));
}

static void look(struct trials *t)
{
    if (!refresh(t) || !ls_ctl_has_quorum(t->local)) {
        return;
    }
    if (t->local->mysql != NULL && have_accounts_changed(t)) {
        ls_login_memory_retry();
        t->due_us = 0;
    }
    if (ls_clock_us() >= t->due_us) {
        try_logins(t);
    }
    if (t->local->mysql != NULL && ls_ctl_is_local(t->local)) {
        LS_AUTO char *cause = ls_donor_trial(t->local, true);

        set_text(t, LS_TRIAL_SST, cause);
        digest_token(t);
    }
    /* The trials have taken time, in which another node may have posted. */
    if (t->local->mysql != NULL ? ls_ctl_refresh(t->local) : ls_ctl_refresh_without_sql(t->local)) {
        ls_ctl_trials_post(t->local, t->texts);
    }
}

void *ls_scrub_keep_trying(void *address)
{
    struct trials t = {.local = ls_ctl_node_new(address), .texts = json_object()};

    do {
        look(&t);
    } while (ls_ctl_sleep(LOOK_US));
    t.local->timeout_us = SECOND_US;
    if (ls_ctl_refresh(t.local) || ls_ctl_refresh_without_sql(t.local)) {
        json_auto_t *none =
            json_pack("{s:n, s:n, s:n}", LS_TRIAL_SCRUB, LS_TRIAL_SST, LS_TRIAL_TOKEN);

        ls_ctl_trials_post(t.local, none);
    }
    ls_ctl_node_free(t.local);
    json_decref(t.texts);
    free(t.accounts);
    return NULL;
}
