/* An invitation as people paste it, and the enrolment's messages as any host may send them. */
#include "gcomm/options/cluster_url.h"
#include "plugin/ctl/cli/text.h"
#include "plugin/ctl/host/invitation.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/hash.h"

#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static uint8_t encoded[LS_SETUP_ANSWER_MAX];

/* It means the same in an option file, in provider options and between a shell's quotes. */
static void assert_inert(const char *text)
{
    LS_ASSERT(text[0] != '\0' && strpbrk(text, " \t\r\n\"'`$\\#;=?!") == NULL);
}

static void read_invitation(const char *text)
{
    struct ls_invitation first, second;
    struct ls_error err = {.text = ""};

    if (ls_invitation_decode(text, &first, &err) != LS_OK) {
        LS_ASSERT(err.text[0] != '\0' && strchr(err.text, '\n') == NULL);
        return;
    }
    assert_inert(first.inviter.host);
    char *word = ls_invitation_encode(&first);
    LS_ASSERT(ls_invitation_decode(word, &second, NULL) == LS_OK);
    LS_ASSERT(second.expires_s == first.expires_s && second.arbitrator == first.arbitrator &&
              second.inviter.port == first.inviter.port &&
              strcmp(second.inviter.host, first.inviter.host) == 0 &&
              memcmp(second.secret, first.secret, sizeof(first.secret)) == 0);
    word[ls_hash64(word, strlen(word)) % strlen(word)] = '\0';
    LS_ASSERT(ls_invitation_decode(word, &second, NULL) != LS_OK);
    free(word);
}

/* Mutations do not get past the checksum, so the input is also used as the fields. */
static void read_as_fields(const uint8_t *data, size_t size)
{
    struct ls_invitation in = {.expires_s = (int64_t)(ls_hash64(data, size) >> size % 64)};

    in.inviter.port = (uint16_t)size;
    memcpy(in.inviter.host, data, size < LS_HOST_SIZE ? size : LS_HOST_SIZE - 1);
    char *word = ls_invitation_encode(&in);
    read_invitation(word);
    free(word);
}

static void read_request(const uint8_t *data, size_t size)
{
    struct ls_enrol_request r;

    if (ls_enrol_request_decode(data, size, &r, NULL) == LS_OK) {
        assert_inert(r.name);
        assert_inert(r.address.host);
        LS_ASSERT(ls_enrol_request_encode(&r, encoded) == size && memcmp(encoded, data, size) == 0);
    }
}

static void read_answer(const uint8_t *data, size_t size)
{
    static struct ls_enrol_answer a;
    static struct ls_cluster_url url;

    if (ls_enrol_answer_decode(data, size, &a, NULL) != LS_OK) {
        return;
    }
    LS_ASSERT(ls_enrol_answer_encode(&a, encoded) == size && memcmp(encoded, data, size) == 0);
    if (a.result == LS_ENROL_OK) {
        char *text = ls_ctl_format("gcomm://%s", a.peers);

        /* Blanks within a name mean the same there. */
        for (size_t i = 1; i + 1 < strlen(a.cluster); i++) {
            a.cluster[i] = (char)(a.cluster[i] == ' ' ? '_' : a.cluster[i]);
        }
        assert_inert(a.cluster);
        assert_inert(a.peers);
        /* An address without a host would make the joiner bootstrap. */
        LS_ASSERT(ls_cluster_url_parse(text, &url, NULL) != LS_OK || url.count > 0);
        free(text);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size == 0) {
        read_invitation("");
        return 0;
    }
    char *text = memcpy(ls_alloc(size + 1), data, size);

    read_invitation(text);
    read_as_fields(data, size);
    read_request(data, size);
    read_answer(data, size);
    free(text);
    return 0;
}
