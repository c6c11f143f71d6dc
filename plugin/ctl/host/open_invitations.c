/* HASH.open holds "EXPIRY ROLE". HASH.used, which is created exclusively, holds "CLAIM-HASH NAME".
 */
#include "plugin/ctl/host/open_invitations.h"

#include "plugin/ctl/cli/text.h"
#include "plugin/ctl/os/host.h"
#include "plugin/ctl/os/secret.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define HEX_SIZE (2 * LS_X509_DIGEST_SIZE)
constexpr size_t FILE_MAX_BYTES = 1024;

struct hash {
    char text[HEX_SIZE + 1];
};

static struct hash hash_of(const uint8_t *data, size_t size)
{
    uint8_t digest[LS_X509_DIGEST_SIZE];
    struct hash h;

    ls_x509_digest(data, size, digest);
    for (size_t i = 0; i < sizeof(digest); i++) {
        snprintf(h.text + 2 * i, 3, "%02x", digest[i]);
    }
    return h;
}

/* With the CA, so that an invitation does not outlive its cluster on this machine. */
static struct hash id_of(const uint8_t *fingerprint, const uint8_t *secret)
{
    uint8_t both[LS_X509_DIGEST_SIZE + LS_SETUP_SECRET_SIZE];

    memcpy(both, fingerprint, LS_X509_DIGEST_SIZE);
    memcpy(both + LS_X509_DIGEST_SIZE, secret, LS_SETUP_SECRET_SIZE);
    return hash_of(both, sizeof(both));
}

static char *path_of(const char *id, const char *suffix)
{
    return ls_ctl_format(LS_LEDGER_DIR "/%.*s.%s", HEX_SIZE, id, suffix);
}

static enum ls_rc read_file(const char *id, const char *suffix, char **text)
{
    LS_AUTO char *path = path_of(id, suffix);
    size_t size;
    enum ls_rc rc = ls_file_read_small(path, FILE_MAX_BYTES, text, &size, NULL);

    *text = rc == LS_OK ? *text : NULL;
    return rc;
}

static enum ls_rc create_file(const char *id, const char *suffix, char *text, struct ls_error *err)
{
    LS_AUTO char *path = path_of(id, suffix);
    enum ls_rc rc = ls_secret_create(path, 0600, text, err);

    free(text);
    return rc;
}

/* The mark of use goes last, or the invitation would be open again. */
static enum ls_rc remove_files(const char *id, struct ls_error *err)
{
    LS_AUTO char *open = path_of(id, "open"), *used = path_of(id, "used");
    enum ls_rc rc = ls_file_unlink(open, err);

    if (rc == LS_OK) {
        (void)ls_file_unlink(used, NULL);
    }
    return rc;
}

static bool has_expired(const char *text)
{
    return strtoll(text, NULL, 10) <= ls_clock_wall_ms() / 1000;
}

enum ls_rc ls_ledger_lock(int *fd, struct ls_error *err)
{
    enum ls_rc rc = ls_host_make_dir(LS_LEDGER_DIR, 0700, NULL, err);

    *fd = -1;
    rc = rc != LS_OK ? rc : ls_file_open_dir(LS_LEDGER_DIR, fd, err);
    while (rc == LS_OK && (rc = ls_file_lock(*fd, LS_LEDGER_DIR, err)) == LS_E_BUSY) {
        rc = LS_OK;
    }
    return rc;
}

enum ls_rc ls_ledger_add(const struct ls_invitation *in, struct ls_error *err)
{
    return create_file(
        id_of(in->fingerprint, in->secret).text, "open",
        ls_ctl_format("%" PRId64 " %s\n", in->expires_s, in->arbitrator ? "arbitrator" : "node"),
        err);
}

void ls_ledger_remove(const struct ls_invitation *in)
{
    (void)remove_files(id_of(in->fingerprint, in->secret).text, NULL);
}

enum ls_rc ls_ledger_sweep(bool all, size_t *open, struct ls_error *err)
{
    LS_AUTO_BY(ls_file_list_free) struct ls_file_list list = {};
    enum ls_rc rc = ls_file_list_dir(LS_LEDGER_DIR, "", ".open", &list, err);

    *open = 0;
    for (size_t i = 0; rc == LS_OK && i < list.count; i++) {
        char *text;
        bool expired = read_file(list.names[i], "open", &text) == LS_OK && has_expired(text);

        *open += !expired;
        rc = all || expired ? remove_files(list.names[i], err) : LS_OK;
        free(text);
    }
    return rc;
}

void ls_ledger_find(const uint8_t fingerprint[LS_X509_DIGEST_SIZE],
                    const struct ls_enrol_request *request, struct ls_ledger_entry *out)
{
    struct hash id = id_of(fingerprint, request->secret);
    LS_AUTO char *open = NULL, *used = NULL;

    *out = (struct ls_ledger_entry){.result = LS_ENROL_UNKNOWN};
    out->used = read_file(id.text, "used", &used) != LS_E_NOTFOUND;
    if (read_file(id.text, "open", &open) == LS_OK) {
        const char *mark = used != NULL && strlen(used) > HEX_SIZE ? used : NULL;
        bool ours = mark != NULL && strncmp(hash_of(request->claim, sizeof(request->claim)).text,
                                            mark, HEX_SIZE) == 0;

        out->arbitrator = strstr(open, "arbitrator") != NULL;
        out->result = out->used && !ours  ? LS_ENROL_USED
                      : has_expired(open) ? LS_ENROL_EXPIRED
                                          : LS_ENROL_OK;
        ls_text_copy(out->user, sizeof(out->user), mark != NULL ? mark + HEX_SIZE + 1 : "a node");
    }
}

enum ls_rc ls_ledger_use(const uint8_t fingerprint[LS_X509_DIGEST_SIZE],
                         const struct ls_enrol_request *request, struct ls_error *err)
{
    return create_file(
        id_of(fingerprint, request->secret).text, "used",
        ls_ctl_format("%s %s", hash_of(request->claim, sizeof(request->claim)).text, request->name),
        err);
}
