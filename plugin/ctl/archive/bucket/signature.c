/* See signature.h. libcurl can sign too, but its releases get the query wrong in several ways. */
#include "plugin/ctl/archive/bucket/signature.h"

#include "plugin/ctl/os/digests.h"
#include "plugin/ctl/os/x509.h"
#include "wsrep/base/text.h"
#include "wsrep/os/cipher.h"

#include <string.h>

#define ALGORITHM "AWS4-HMAC-SHA256"

void ls_signature_escape(struct ls_ctl_buf *to, const char *text)
{
    for (; *text != '\0'; text++) {
        ls_ctl_buf_add(to, ls_text_is_word(*text, "-_.~") ? "%c" : "%%%02X", (uint8_t)*text);
    }
}

static void add_hex(struct ls_ctl_buf *to, const uint8_t *bytes, size_t size)
{
    for (size_t i = 0; i < size; i++) {
        ls_ctl_buf_add(to, "%02x", bytes[i]);
    }
}

/* Each part of the scope derives the next key, and the last key signs the text. */
static bool sign(const char *secret, const char *scope, const struct ls_ctl_buf *text,
                 uint8_t out[LS_HMAC_SIZE])
{
    LS_AUTO char *first = ls_ctl_format("AWS4%s", secret);
    size_t size = strcspn(scope, "/");
    bool done = ls_hmac(first, strlen(first), scope, size, out);

    while (done && scope[size] != '\0') {
        scope += size + 1;
        size = strcspn(scope, "/");
        done = ls_hmac(out, LS_HMAC_SIZE, scope, size, out);
    }
    ls_cipher_wipe(first, strlen(first));
    return done && ls_hmac(out, LS_HMAC_SIZE, text->text, text->size, out);
}

char *ls_signature_make(const struct ls_signed_request *r, const struct ls_credentials *c)
{
    LS_AUTO_BUF struct ls_ctl_buf text = {}, names = {};
    struct ls_ctl_buf header = {};
    LS_AUTO char *scope = ls_ctl_format("%.8s/%s/s3/aws4_request", r->time, r->region);
    uint8_t digest[LS_X509_DIGEST_SIZE], signature[LS_HMAC_SIZE];

    ls_ctl_buf_add(&text, "%s\n%s\n%s\n", r->method, r->path, r->query);
    for (const struct ls_signed_header *h = r->headers; h < r->headers + r->header_count; h++) {
        if (h->value != NULL) {
            ls_ctl_buf_add(&text, "%s:%s\n", h->name, h->value);
            ls_ctl_buf_add(&names, "%s%s", names.size > 0 ? ";" : "", h->name);
        }
    }
    ls_ctl_buf_add(&text, "\n%s\n%s", ls_ctl_buf_text(&names), r->payload);
    ls_x509_digest(text.text, text.size, digest);
    text.size = 0;
    ls_ctl_buf_add(&text, ALGORITHM "\n%s\n%s\n", r->time, scope);
    add_hex(&text, digest, sizeof(digest));
    if (sign(c->secret, scope, &text, signature)) {
        ls_ctl_buf_add(&header, ALGORITHM " Credential=%s/%s, SignedHeaders=%s, Signature=", c->id,
                       scope, ls_ctl_buf_text(&names));
        add_hex(&header, signature, sizeof(signature));
    }
    return header.text;
}
