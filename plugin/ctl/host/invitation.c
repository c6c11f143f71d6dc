/* See invitation.h.
 *
 * An invitation is PREFIX and these bytes in base64url: a flag for an arbitrator, the expiry (64
 * bits, Unix time), the inviter's host and port, the SHA-256 of the public key of the inviter's CA,
 * a secret of 16 bytes, and 32 bits of their hash.
 *
 * The joiner sends one request on each TLS connection, and gets one answer. Both have a 32-bit
 * length, and then VERSION, which is independent of the cluster format. An unknown one is refused.
 */
#include "plugin/ctl/host/invitation.h"

#include "plugin/ctl/cli/text.h"
#include "wsrep/base/cursor.h"
#include "wsrep/base/hash.h"
#include "wsrep/base/text.h"
#include "wsrep/os/base64.h"

#include <ctype.h>

#define PREFIX "lockstep1-"
#define VERSION 1 /* of the messages */
#define BYTES_MAX (LS_HOST_SIZE + 80)
#define LAST_SECOND 253402300799LL /* of the year 9999 */

static bool consists_of(const char *text, const char *others)
{
    while (*text != '\0' && ls_text_is_word(*text, others)) {
        text++;
    }
    return *text == '\0';
}

bool ls_setup_is_name(const char *text)
{
    return text[0] != '\0' && ls_text_is_word(text[0], "") && strlen(text) < LS_SETUP_NAME_SIZE &&
           consists_of(text, "._-");
}

bool ls_setup_is_cluster_name(const char *text)
{
    return text[0] != '\0' && ls_text_is_word(text[0], "_") && strlen(text) < LS_SETUP_NAME_SIZE &&
           consists_of(text, "._- +:@()") && text[strlen(text) - 1] != ' ';
}

bool ls_setup_is_host(const char *text)
{
    if (ls_address_is_any(text)) {
        return false;
    }
    return strchr(text, ':') != NULL ? consists_of(text, ":.") && ls_address_is_numeric(text)
                                     : ls_text_is_word(text[0], "") && consists_of(text, "._-");
}

static bool get_flag(struct ls_reader *r)
{
    uint8_t byte = ls_get_u8(r);

    r->failed = r->failed || byte > 1;
    return byte == 1;
}

static void put_address(struct ls_writer *w, const struct ls_address *a)
{
    ls_put_str(w, a->host);
    ls_put_u16(w, a->port);
}

static void get_address(struct ls_reader *r, struct ls_address *a)
{
    ls_get_str(r, a->host, sizeof(a->host));
    a->port = ls_get_u16(r);
    r->failed = r->failed || a->port == 0 || !ls_setup_is_host(a->host);
}

static bool is_whole(const struct ls_reader *r)
{
    return !r->failed && r->pos == r->end;
}

/* ---- the invitation ---- */

/* Writes base64url: base64 with two other digits, and without padding. */
static void encode_base64url(char *out, const uint8_t *bytes, size_t size)
{
    for (const char *end = ls_base64_encode(out, bytes, size); out < end; out++) {
        *out = (char)(*out == '+' ? '-' : *out == '/' ? '_' : *out == '=' ? '\0' : *out);
    }
}

char *ls_invitation_encode(const struct ls_invitation *in)
{
    uint8_t bytes[BYTES_MAX] = {};
    struct ls_writer w = ls_writer_init(bytes, sizeof(bytes));
    char text[LS_BASE64_SIZE(BYTES_MAX)];

    ls_put_u8(&w, in->arbitrator);
    ls_put_i64(&w, in->expires_s);
    put_address(&w, &in->inviter);
    ls_put_bytes(&w, in->fingerprint, sizeof(in->fingerprint));
    ls_put_bytes(&w, in->secret, sizeof(in->secret));
    ls_put_u32(&w, (uint32_t)ls_hash64(bytes, (size_t)(w.pos - bytes)));
    encode_base64url(text, bytes, (size_t)(w.pos - bytes));
    return ls_ctl_format(PREFIX "%s", text);
}

/* The number of bytes; 0 if the text is not what the encoder writes, or is too long. */
static size_t decode_base64url(const char *text, uint8_t out[BYTES_MAX + 2])
{
    char other[LS_BASE64_SIZE(BYTES_MAX)];
    const size_t len = strlen(text), size = len * 3 / 4, padded = (len + 3) / 4 * 4;

    if (size > BYTES_MAX || padded >= sizeof(other)) {
        return 0;
    }
    for (size_t i = 0; i < padded; i++) {
        other[i] = (char)(i >= len ? '=' : text[i] == '-' ? '+' : text[i] == '_' ? '/' : text[i]);
    }
    if (!ls_base64_decode(out, other, padded)) {
        return 0;
    }
    encode_base64url(other, out, size);
    return strcmp(other, text) == 0 ? size : 0;
}

static bool decode_fields(const char *text, struct ls_invitation *out)
{
    uint8_t bytes[BYTES_MAX + 2] = {};
    size_t size = decode_base64url(text, bytes);
    struct ls_reader r = ls_reader_init(bytes, size);

    out->arbitrator = get_flag(&r);
    out->expires_s = ls_get_i64(&r);
    get_address(&r, &out->inviter);
    ls_get_bytes(&r, out->fingerprint, sizeof(out->fingerprint));
    ls_get_bytes(&r, out->secret, sizeof(out->secret));
    uint32_t checksum = ls_get_u32(&r);
    return is_whole(&r) && checksum == (uint32_t)ls_hash64(bytes, size - sizeof(checksum)) &&
           out->expires_s > 0 && out->expires_s <= LAST_SECOND;
}

enum ls_rc ls_invitation_decode(const char *text, struct ls_invitation *out, struct ls_error *err)
{
    LS_AUTO char *copy = ls_ctl_format("%s", text);
    char *word = ls_text_unquote(ls_text_trim(copy));
    size_t size = 0;
    enum ls_rc rc = LS_OK;

    *out = (struct ls_invitation){};
    for (const char *at = word; *at != '\0'; at++) {
        if (strchr(" \t\r\n'\"", *at) == NULL) {
            word[size++] = *at;
        }
    }
    word[size] = '\0';
    if (strncmp(word, "lockstepctljoin", strlen("lockstepctljoin")) == 0) { /* the whole line */
        word += strlen("lockstepctljoin");
        word += strspn(word, "-<");
    }
    if (strncmp(word, PREFIX, strlen(PREFIX)) == 0) {
        if (!decode_fields(word + strlen(PREFIX), out)) {
            rc = ls_error_set(err, LS_E_CORRUPT,
                              "The invitation is cut short or mistyped. Copy the whole line again");
        }
    } else if (strncmp(word, PREFIX, strlen("lockstep")) == 0 &&
               isdigit((unsigned char)word[strlen("lockstep")]) && strchr(word, '-') != NULL) {
        rc = ls_error_set(err, LS_E_VERSION,
                          "The invitation is from a newer release. Install that release here");
    } else {
        rc = ls_error_set(err, LS_E_INVAL,
                          "This is not an invitation. Run 'lockstepctl invite' on a node of the "
                          "cluster, and here the line that it prints");
    }
    return rc;
}

/* ---- the enrolment ---- */

static enum ls_rc other_version(struct ls_error *err)
{
    return ls_error_set(err, LS_E_VERSION,
                        "the two nodes have releases of Lockstep that cannot enrol each other");
}

size_t ls_enrol_request_encode(const struct ls_enrol_request *in, uint8_t *out)
{
    struct ls_writer w = ls_writer_init(out, LS_SETUP_REQUEST_MAX);

    ls_put_u8(&w, VERSION);
    ls_put_u8(&w, in->redeem);
    ls_put_u8(&w, in->probe);
    ls_put_bytes(&w, in->secret, sizeof(in->secret));
    ls_put_bytes(&w, in->claim, sizeof(in->claim));
    ls_put_str(&w, in->name);
    put_address(&w, &in->address);
    ls_put_str(&w, in->public_key);
    return (size_t)(w.pos - out);
}

enum ls_rc ls_enrol_request_decode(const uint8_t *data, size_t size, struct ls_enrol_request *out,
                                   struct ls_error *err)
{
    struct ls_reader r = ls_reader_init(data, size);

    *out = (struct ls_enrol_request){};
    if (ls_get_u8(&r) != VERSION) {
        return other_version(err);
    }
    out->redeem = get_flag(&r);
    out->probe = get_flag(&r);
    ls_get_bytes(&r, out->secret, sizeof(out->secret));
    ls_get_bytes(&r, out->claim, sizeof(out->claim));
    ls_get_str(&r, out->name, sizeof(out->name));
    get_address(&r, &out->address);
    ls_get_str(&r, out->public_key, sizeof(out->public_key));
    return is_whole(&r) && ls_setup_is_name(out->name)
               ? LS_OK
               : ls_error_set(err, LS_E_PROTO, "the request is invalid");
}

size_t ls_enrol_answer_encode(const struct ls_enrol_answer *in, uint8_t *out)
{
    struct ls_writer w = ls_writer_init(out, LS_SETUP_ANSWER_MAX);

    ls_put_u8(&w, VERSION);
    ls_put_u8(&w, in->result);
    ls_put_str(&w, in->result == LS_ENROL_OK ? in->needs : in->reason);
    if (in->result == LS_ENROL_OK) {
        ls_put_str(&w, in->cluster);
        ls_put_str(&w, in->series);
        ls_put_u8(&w, in->name_case);
        ls_put_u8(&w, in->reached);
        ls_put_u8(&w, in->synced);
        ls_put_u16(&w, in->port);
        ls_put_str(&w, in->peers);
        ls_put_str(&w, in->chain);
    }
    return (size_t)(w.pos - out);
}

/* Without a host, a node would bootstrap a cluster of its own. */
static bool are_peers(const char *text)
{
    bool valid = consists_of(text, "._-:[],");

    for (size_t size = 0; valid; text += size + 1) {
        struct ls_address a;

        size = strcspn(text, ",");
        LS_AUTO char *one = ls_ctl_format("%.*s", (int)size, text);
        valid = ls_address_parse(one, 1, &a, NULL) == LS_OK && ls_setup_is_host(a.host);
        if (text[size] == '\0') {
            break;
        }
    }
    return valid;
}

enum ls_rc ls_enrol_answer_decode(const uint8_t *data, size_t size, struct ls_enrol_answer *out,
                                  struct ls_error *err)
{
    struct ls_reader r = ls_reader_init(data, size);
    bool valid = true;

    memset(out, 0, sizeof(*out));
    if (ls_get_u8(&r) != VERSION) {
        return other_version(err);
    }
    out->result = ls_get_u8(&r);
    ls_get_str(&r, out->result == LS_ENROL_OK ? out->needs : out->reason, sizeof(out->reason));
    if (out->result == LS_ENROL_OK) {
        ls_get_str(&r, out->cluster, sizeof(out->cluster));
        ls_get_str(&r, out->series, sizeof(out->series));
        out->name_case = ls_get_u8(&r);
        out->reached = get_flag(&r);
        out->synced = get_flag(&r);
        out->port = ls_get_u16(&r);
        ls_get_str(&r, out->peers, sizeof(out->peers));
        ls_get_str(&r, out->chain, sizeof(out->chain));
        valid = ls_setup_is_cluster_name(out->cluster) && are_peers(out->peers);
    }
    return valid && is_whole(&r) && out->result < LS_ENROL_RESULTS
               ? LS_OK
               : ls_error_set(err, LS_E_PROTO, "the answer is invalid");
}
