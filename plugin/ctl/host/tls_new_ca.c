/* Gives this machine a new CA and a new key, and has the cluster revoke the old ones (rule 52).
 *
 * The old CA signs the new one, so every node accepts the new certificate at once, also one that is
 * down. Without the key of the old CA, the node announces the new one and waits for the record
 * instead. The new CA is kept under other names until the end; while they exist, a repeated command
 * continues with it, and every step can be done twice. */
#include "plugin/ctl/host/tls_new_ca.h"

#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/wait.h"
#include "plugin/ctl/host/machine.h"
#include "plugin/ctl/host/tls_files.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/file.h"

#include <stdlib.h>

constexpr int64_t POLL_US = 100'000;
constexpr int64_t RECORD_US = 60'000'000;

bool ls_setup_is_replacing_ca(void)
{
    return ls_ctl_tls_exists(LS_SETUP_CA_DIR, LS_SETUP_NEXT_CA);
}

static bool has_all(const struct ls_key_list *list, const struct ls_key_list *wanted)
{
    for (uint32_t i = 0; i < wanted->count; i++) {
        if (!ls_key_list_has(list, &wanted->keys[i])) {
            return false;
        }
    }
    return true;
}

/* Reloads, and waits until the cluster uses the CA and has revoked those keys. */
static enum ls_ctl_exit await_record(struct ls_setup_local *l, const struct ls_setup_ca *ca,
                                     const struct ls_key_list *revoked)
{
    enum ls_ctl_exit code = ls_setup_local_reload(l, NULL);
    struct ls_wait wait = ls_wait_begin(RECORD_US, POLL_US);

    while (code == LS_CTL_OK) {
        ls_setup_local_refresh(l);
        if (ls_key_list_has(&l->trust.keys.trusted, &ca->id) &&
            (revoked == NULL || has_all(&l->trust.keys.revoked, revoked))) {
            break;
        }
        if (!ls_wait_again(&wait)) {
            code = ls_ctl_fail(ls_ctl_interrupted() ? LS_CTL_STOPPED : LS_CTL_PROBLEM,
                               "The cluster has not recorded the change yet. Check that this "
                               "machine is a member with the files in %s, and repeat this command",
                               l->dir);
        }
    }
    return code;
}

static enum ls_ctl_exit announce(struct ls_setup_local *l, const struct ls_setup_ca *next,
                                 struct ls_key_lines *more)
{
    struct ls_error err;

    more->next = next->id;
    enum ls_rc rc = ls_setup_local_update_ca_file(l, &(struct ls_setup_ca){}, more, &err);
    more->next = (struct ls_key_id){};
    return rc != LS_OK ? ls_setup_failed(&err) : await_record(l, next, NULL);
}

static enum ls_ctl_exit switch_over(struct ls_setup_local *l, const struct ls_setup_ca *next)
{
    struct ls_error err;
    enum ls_rc rc = ls_setup_local_will_change(&err);

    rc = rc != LS_OK ? rc : ls_setup_local_update_ca_file(l, next, NULL, &err);
    rc = rc != LS_OK ? rc : ls_setup_tls_replace(next, l->dir, l->owner, &err);
    rc = rc != LS_OK ? rc : ls_setup_ca_store(next, &err);
    return rc != LS_OK ? ls_setup_failed(&err) : await_record(l, next, NULL);
}

static void add_unused(struct ls_key_list *out, const struct ls_tls_trust *t,
                       const struct ls_key_id *key)
{
    if (!ls_key_list_has(&t->keys.trusted, key)) {
        ls_key_list_add(out, key);
    }
}

/* The CAs that this machine has trusted or used, and that no node uses. A node without a CA of its
 * own may still need a new certificate from one of the shared ones. */
static enum ls_rc find_retired(const struct ls_setup_local *l, const struct ls_setup_ca *next,
                               struct ls_key_list *out, struct ls_error *err)
{
    struct ls_key_lines lines;
    char *text = NULL;

    LS_TRY(ls_setup_ca_file_read(l->dir, &text, &lines, err));
    for (uint32_t i = 0; i < lines.trusted.count; i++) {
        add_unused(out, &l->trust, &lines.trusted.keys[i]);
    }
    LS_AUTO char *both = ls_ctl_format("%s\n%s", text, next->chain);
    struct ls_x509_list certs = ls_x509_split(both);
    for (size_t i = 0; i < certs.count && l->trust.complete; i++) {
        if (!ls_key_list_has(&lines.revoked, &certs.items[i].key)) {
            add_unused(out, &l->trust, &certs.items[i].key);
        }
    }
    ls_x509_list_free(&certs);
    free(text);
    return LS_OK;
}

static enum ls_ctl_exit retire(struct ls_setup_local *l, const struct ls_setup_ca *next,
                               struct ls_key_lines *more)
{
    struct ls_error err;
    enum ls_rc rc = find_retired(l, next, &more->revoked, &err);

    rc = rc != LS_OK ? rc : ls_setup_local_update_ca_file(l, next, more, &err);
    return rc != LS_OK ? ls_setup_failed(&err) : await_record(l, next, &more->revoked);
}

enum ls_ctl_exit ls_setup_finish_replacing_ca(struct ls_setup_local *l)
{
    LS_AUTO struct ls_key_lines *more = ls_alloc(sizeof(*more));
    LS_AUTO_BY(ls_setup_ca_free) struct ls_setup_ca next = {};
    struct ls_error err;
    enum ls_ctl_exit code =
        ls_setup_ca_read_next(&next, &err) == LS_OK ? LS_CTL_OK : ls_setup_failed(&err);

    if (code == LS_CTL_OK && !next.has_issuers) {
        code = announce(l, &next, more);
    }
    code = code != LS_CTL_OK ? code : switch_over(l, &next);
    code = code != LS_CTL_OK ? code : retire(l, &next, more);
    if (code == LS_CTL_OK && ls_file_unlink(LS_SETUP_CA_DIR "/" LS_SETUP_NEXT_CA, &err) != LS_OK) {
        code = ls_setup_failed(&err);
    }
    if (code == LS_CTL_OK) {
        ls_ctl_say(LS_CTL_GOOD, "This machine has a new CA and a new key. %s",
                   l->trust.complete ? "The cluster has revoked the old ones."
                                     : "The cluster revokes the old CA when the last machine has "
                                       "its own.");
    }
    return code;
}

/* *old stays empty unless it is this machine's CA, and can still sign. */
static enum ls_ctl_exit check(const struct ls_setup_local *l, struct ls_setup_ca *old)
{
    const struct ls_tls_trust *t = &l->trust;
    struct ls_error err;

    if (!t->current) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "This machine is no member of a cluster with quorum, and nothing was "
                           "changed. Start its %s, or see 'lockstepctl status'",
                           l->server != NULL ? "server" : "arbitrator");
    }
    if (ls_setup_ca_open(l->dir, old, &err) != LS_OK || ls_ctl_tls_days_until(old->end_s) < 0 ||
        !ls_key_list_has(&t->keys.trusted, &old->id)) {
        ls_setup_ca_free(old);
    }
    if (t->unkeyed > 0 || (old->key == NULL && t->missing > 0)) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "A node that is missing or without TLS would be locked out, and nothing "
                           "was changed. Start or remove it first; see 'lockstepctl tls status'");
    }
    return LS_CTL_OK;
}

static enum ls_ctl_exit replace(struct ls_setup_local *l, bool ask, bool *replaced)
{
    LS_AUTO_BY(ls_setup_ca_free) struct ls_setup_ca old = {};
    struct ls_error err;
    bool begun = ls_setup_is_replacing_ca();
    enum ls_ctl_exit code = begun ? LS_CTL_OK : check(l, &old);

    *replaced = code == LS_CTL_OK;
    if (*replaced && ask) {
        ls_ctl_say(LS_CTL_PLAIN, "%s the CA in " LS_SETUP_CA_DIR " and the key in %s.",
                   begun ? "Finishing the replacement of" : "Replacing", l->dir);
        *replaced = ls_setup_go_ahead(&code);
    }
    /* The file notes the old CA as trusted, which is how it is found again to be revoked. */
    if (*replaced && !begun &&
        (ls_setup_local_update_ca_file(l, &old, NULL, &err) != LS_OK ||
         ls_setup_ca_prepare_next(&old, &err) != LS_OK)) {
        code = ls_setup_failed(&err);
    }
    return *replaced && code == LS_CTL_OK ? ls_setup_finish_replacing_ca(l) : code;
}

enum ls_ctl_exit ls_setup_replace_ca(bool as_command)
{
    LS_AUTO struct ls_setup_local *l = ls_alloc(sizeof(*l));
    enum ls_ctl_exit code = ls_setup_local_open(l);
    bool replaced = false;

    code = code != LS_CTL_OK ? code : replace(l, as_command, &replaced);
    if (code == LS_CTL_OK && as_command) {
        ls_ctl_print_json(json_pack("{s:s,s:b,s:b}", "dir", l->dir, "replaced", replaced, "dry_run",
                                    ls_ctl_common.dry_run));
    }
    ls_setup_local_close(l);
    return code;
}
