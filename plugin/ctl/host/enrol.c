/* See enrol.h. */
#include "plugin/ctl/host/enrol.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/host/tls_files.h"
#include "plugin/ctl/host/tls_trust.h"
#include "plugin/ctl/os/pinned.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/listen.h"

#include <stdlib.h>
#include <string.h>

constexpr int64_t CONNECTION_US = 30'000'000;
constexpr int64_t PROBE_US = 5'000'000;
#define PROBE_BACKLOG 1024 /* members keep dialling the address of a former node */
constexpr size_t MARK_BYTES = 8;
#define GET_ANOTHER "Get a new one with 'lockstepctl invite'"

static enum ls_rc expired(const struct ls_invitation *in, struct ls_error *err)
{
    int64_t ago_s = ls_clock_wall_ms() / 1000 - in->expires_s;

    if (ago_s < 1 || ago_s > INT32_MAX) {
        return ls_error_set(err, LS_E_INVAL, "The invitation has expired. " GET_ANOTHER);
    }
    return ls_error_set(err, LS_E_INVAL, "The invitation has expired, %s ago. " GET_ANOTHER,
                        ls_ctl_duration(ago_s * 1000000).text);
}

/* The inviter's clock decides. Ours only explains why the inviter does not know it any more. */
static bool seems_expired(const struct ls_invitation *in)
{
    return ls_clock_wall_ms() / 1000 >= in->expires_s;
}

static enum ls_rc explain_dial(const struct ls_invitation *in, const struct ls_error *cause,
                               struct ls_error *err)
{
    struct ls_setup_address_text at = ls_setup_address(&in->inviter);

    if (cause->code == LS_E_NOTFOUND) {
        return ls_error_set(err, LS_E_INVAL,
                            "The invitation is another cluster's: the node at %s has a different "
                            "CA, and was sent nothing. " GET_ANOTHER,
                            at.text);
    }
    if (cause->code == LS_E_INVAL) {
        return ls_error_set(err, LS_E_INVAL,
                            "The certificate of the inviter at %s is invalid (%.100s), and it was "
                            "sent nothing. Compare the clocks of both machines",
                            at.text, cause->text);
    }
    if (seems_expired(in)) {
        return expired(in, err);
    }
    return ls_error_set(err, LS_E_IO,
                        "Cannot reach the inviter at %s (%.100s). Open that port in the firewall. "
                        "If the invitation was cancelled, or that machine has rebooted, get a new "
                        "one with 'lockstepctl invite'",
                        at.text, cause->text);
}

static enum ls_rc explain_answer(const struct ls_invitation *in, const struct ls_enrol_answer *a,
                                 struct ls_error *err)
{
    if (a->result == LS_ENROL_EXPIRED || (a->result == LS_ENROL_UNKNOWN && seems_expired(in))) {
        return expired(in, err);
    }
    if (a->result == LS_ENROL_UNKNOWN) {
        return ls_error_set(err, LS_E_INVAL,
                            "The invitation was cancelled, or its node has rebooted. " GET_ANOTHER);
    }
    if (a->result == LS_ENROL_USED) {
        return ls_error_set(err, LS_E_INVAL, "The invitation has been used, by %.64s. " GET_ANOTHER,
                            a->reason);
    }
    return a->result == LS_ENROL_OK
               ? LS_OK
               : ls_error_set(err, LS_E_INVAL, "The inviter refuses: %.400s", a->reason);
}

static enum ls_rc fill_request(const struct ls_invitation *in, const struct ls_setup_ca *ca,
                               const struct ls_setup_member *m, struct ls_enrol_request *r,
                               struct ls_error *err)
{
    LS_AUTO char *public_key = NULL;
    enum ls_rc rc = r->redeem ? ls_x509_public_key(ca->key, &public_key, err) : LS_OK;

    if (ca->key != NULL) {
        LS_AUTO char *claim = ls_ctl_format("claim of an invitation\n%s", ca->key);

        ls_x509_digest(claim, strlen(claim), r->claim);
    }
    memcpy(r->secret, in->secret, sizeof(r->secret));
    memcpy(r->name, m->name, sizeof(r->name));
    r->address = m->address;
    ls_text_copy(r->public_key, sizeof(r->public_key), public_key != NULL ? public_key : "");
    return rc;
}

static enum ls_rc exchange(struct ls_pinned *c, const struct ls_enrol_request *r,
                           struct ls_enrol_answer *answer, struct ls_error *err)
{
    LS_AUTO uint8_t *bytes = ls_alloc(LS_SETUP_ANSWER_MAX);
    size_t size;
    enum ls_rc rc = ls_pinned_send(c, bytes, ls_enrol_request_encode(r, bytes), err);

    rc = rc != LS_OK ? rc : ls_pinned_receive(c, bytes, LS_SETUP_ANSWER_MAX, &size, err);
    rc = rc != LS_OK ? rc : ls_enrol_answer_decode(bytes, size, answer, err);
    return rc == LS_OK ? rc : ls_error_wrap(err, rc, "The request to the inviter has failed");
}

enum ls_rc ls_setup_enrol(const struct ls_invitation *in, enum ls_enrol_step step,
                          const struct ls_setup_ca *ca, struct ls_setup_member *m,
                          struct ls_enrol_answer *answer, struct ls_error *err)
{
    struct ls_enrol_request request = {.redeem = step == LS_ENROL_REDEEM,
                                       .probe = step == LS_ENROL_ASK_AND_PROBE};
    struct ls_pinned *c;
    struct ls_error cause;
    int listener = -1;
    uint16_t port;

    if (ls_pinned_dial(&in->inviter, in->fingerprint, CONNECTION_US, &c, &cause) != LS_OK) {
        return explain_dial(in, &cause, err);
    }
    if (m->address.host[0] == '\0') {
        ls_pinned_own_host(c, m->address.host);
    }
    enum ls_rc rc = ls_setup_is_host(m->address.host)
                        ? fill_request(in, ca, m, &request, err)
                        : ls_error_set(err, LS_E_INVAL, "Give --address for this machine");
    if (step == LS_ENROL_ASK_FOR_BACKUPS || step == LS_ENROL_ASK_FOR_TOKEN) {
        ls_text_copy(request.public_key, sizeof(request.public_key),
                     step == LS_ENROL_ASK_FOR_TOKEN ? LS_ENROL_WANTS_TOKEN
                                                    : LS_ENROL_WANTS_BACKUPS);
    }
    if (rc == LS_OK && request.probe) {
        rc = ls_listen_open("", m->address.port, PROBE_BACKLOG, &listener, &port, err);
    }
    rc = rc != LS_OK ? rc : exchange(c, &request, answer, err);
    if (rc == LS_OK && request.probe && answer->reached) {
        /* The address may be that of another machine, which has answered the probe. */
        int probe = ls_listen_accept(listener, PROBE_US / 1000);

        answer->reached = probe >= 0;
        ls_listen_close(probe);
    }
    ls_listen_close(listener);
    ls_pinned_close(c);
    return rc != LS_OK ? rc : explain_answer(in, answer, err);
}

enum ls_ctl_exit ls_setup_enrol_check(const struct ls_invitation *in, const struct ls_setup_ca *ca,
                                      struct ls_setup_member *m, struct ls_enrol_answer *answer)
{
    struct ls_address inviter = in->inviter;
    struct ls_error err;
    enum ls_rc rc = ls_setup_enrol(in, LS_ENROL_ASK_AND_PROBE, ca, m, answer, &err);

    if (rc != LS_OK) {
        return ls_ctl_fail(rc == LS_E_INVAL ? LS_CTL_REFUSED : LS_CTL_FAILED, "%s", err.text);
    }
    if (!answer->reached) {
        return ls_ctl_fail(LS_CTL_FAILED,
                           "The inviter cannot reach this machine at %s, and nothing was changed. "
                           "Open that port in the firewall, or give --address",
                           ls_setup_address(&m->address).text);
    }
    inviter.port = answer->port;
    if (ls_pinned_probe(&inviter, PROBE_US, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED,
                           "Cannot reach the inviter's replication port at %s (%s), and nothing "
                           "was changed. Open that port in the firewall",
                           ls_setup_address(&inviter).text, err.text);
    }
    memcpy(m->cluster, answer->cluster, sizeof(m->cluster));
    return LS_CTL_OK;
}

/* A line by which the chain's file names the invitation that it came from. */
static char *mark_of(const struct ls_invitation *in)
{
    uint8_t digest[LS_X509_DIGEST_SIZE];
    struct ls_ctl_buf mark = {};

    ls_x509_digest(in->secret, sizeof(in->secret), digest);
    ls_ctl_buf_add(&mark, "invitation: ");
    ls_ctl_buf_hex(&mark, digest, MARK_BYTES);
    return mark.text;
}

/* The key is on disk before it is sent, because it alone can claim the used invitation again. A key
 * from an earlier invitation may have been revoked. */
enum ls_rc ls_setup_enrol_redeem(const struct ls_invitation *in, struct ls_setup_ca *ca,
                                 struct ls_setup_member *m, struct ls_enrol_answer *answer,
                                 struct ls_error *err)
{
    LS_AUTO char *mark = mark_of(in);
    enum ls_rc rc = LS_OK;

    if (ca->key == NULL || (ca->chain != NULL && strstr(ca->text, mark) == NULL)) {
        rc = ls_setup_ca_new_key(ca, err);
    }
    rc = rc != LS_OK ? rc : ls_setup_enrol(in, LS_ENROL_REDEEM, ca, m, answer, err);
    if (rc == LS_OK) {
        LS_AUTO char *text = ls_ctl_format("%s%s\n", answer->chain, mark);

        rc = ls_setup_ca_adopt(ca, text, in->fingerprint, err);
    }
    return rc;
}

/* As the members would judge it. A chain without a known key is accepted by its root. */
static enum ls_enrol_status judge(const char *cert, const struct ls_key_lines *lines,
                                  enum ls_enrol_status otherwise)
{
    struct ls_x509_list chain = ls_x509_split(cert);
    enum ls_enrol_status enrolment = otherwise;

    for (size_t i = chain.count; i-- > 0;) {
        if (ls_key_list_has(&lines->trusted, &chain.items[i].key)) {
            enrolment = LS_ENROL_KNOWN;
        } else if (ls_key_list_has(&lines->revoked, &chain.items[i].key)) {
            enrolment = LS_ENROL_REVOKED;
        }
    }
    ls_x509_list_free(&chain);
    return enrolment;
}

static bool trusts_inviter(const struct ls_invitation *in, const char *dir)
{
    struct ls_key_lines lines;
    struct ls_key_id key;
    struct ls_error err;
    LS_AUTO char *text = NULL;

    memcpy(key.b, in->fingerprint, sizeof(key.b));
    return ls_setup_ca_file_read(dir, &text, &lines, &err) == LS_OK &&
           ls_key_list_has(&lines.trusted, &key);
}

enum ls_enrol_status ls_setup_enrol_status(const struct ls_invitation *in,
                                           const struct ls_setup_ca *ca, const char *dir,
                                           struct ls_setup_member *m)
{
    LS_AUTO struct ls_enrol_answer *answer = ls_alloc(sizeof(*answer));
    LS_AUTO char *cert = ls_ctl_tls_read(dir, LS_TLS_CERT, NULL);
    struct ls_key_lines lines;
    enum ls_enrol_status enrolment =
        ls_setup_ca_has_root(ca, in->fingerprint) || trusts_inviter(in, dir) ? LS_ENROL_KNOWN
                                                                             : LS_ENROL_STRANGER;

    if (cert != NULL && ls_setup_enrol(in, LS_ENROL_ASK, ca, m, answer, NULL) == LS_OK &&
        ls_key_lines_parse(answer->chain, &lines) == 0) {
        enrolment = judge(cert, &lines, enrolment);
    }
    return enrolment;
}

enum ls_rc ls_setup_enrol_learn_keys(const struct ls_enrol_answer *answer, const char *dir,
                                     bool *changed, struct ls_error *err)
{
    struct ls_key_lines lines, told;
    LS_AUTO_BUF struct ls_ctl_buf text = {};
    LS_AUTO char *old = NULL;
    bool news = false;

    if (ls_key_lines_parse(answer->chain, &told) != 0 || told.trusted.count == 0) {
        return LS_OK;
    }
    enum ls_rc rc = ls_setup_ca_file_read(dir, &old, &lines, err);
    for (uint32_t i = 0; rc == LS_OK && i < told.trusted.count; i++) {
        news = news || !ls_key_list_has(&lines.trusted, &told.trusted.keys[i]);
    }
    if (news && !ls_ctl_common.dry_run) {
        struct ls_x509_list certs = ls_x509_split(old);

        for (size_t i = 0; i < certs.count; i++) {
            ls_ctl_buf_add(&text, "%s", certs.items[i].pem);
        }
        ls_x509_list_free(&certs);
        ls_tls_trust_merge(&lines, &told);
        ls_setup_add_key_lines(&text, &lines);
        rc = ls_setup_put(dir, LS_TLS_CA, 0644, NULL, text.text, err);
    }
    *changed = *changed || news;
    return rc;
}

enum ls_ctl_exit ls_setup_enrol_refuse_stranger(const char *path)
{
    return ls_ctl_fail(LS_CTL_REFUSED,
                       "The invitation is another cluster's: this machine is a member of the one "
                       "in %s. Nothing was changed. If that cluster is lost, stop a node's server "
                       "and move its data aside, or remove an arbitrator's file, and repeat this",
                       path);
}
