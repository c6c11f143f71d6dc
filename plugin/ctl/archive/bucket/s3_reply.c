/* See s3_reply.h. */
#include "plugin/ctl/archive/bucket/s3_reply.h"

#include "wsrep/base/text.h"
#include "wsrep/os/cipher.h"

#include <expat.h>
#include <stdlib.h>
#include <string.h>

struct reply {
    struct ls_ctl_buf text; /* of the element at hand */
    struct ls_s3_error *error;
    struct ls_listing *listing;
    struct ls_credentials *credentials;
    const char *prefix;
    char *key;
    uint64_t size;
    bool is_listing, truncated, invalid;
};

static void on_start(void *ctx, const char *name, const char **attributes)
{
    ((struct reply *)ctx)->text.size = 0;
}

static void on_text(void *ctx, const char *text, int size)
{
    ls_ctl_buf_bytes(&((struct reply *)ctx)->text, text, (size_t)size);
}

static void end_of_error(struct ls_s3_error *e, const char *name, const char *text)
{
    if (strcmp(name, "Code") == 0) {
        ls_text_copy(e->code, sizeof(e->code), text);
    } else if (strcmp(name, "Message") == 0) {
        ls_text_copy(e->message, sizeof(e->message), text);
    } else if (strcmp(name, "Region") == 0) {
        ls_text_copy(e->region, sizeof(e->region), text);
    }
}

static void end_of_listing(struct reply *r, const char *name, const char *text)
{
    if (strcmp(name, "Key") == 0 && strncmp(text, r->prefix, strlen(r->prefix)) == 0) {
        free(r->key);
        r->key = ls_ctl_format("%s", text + strlen(r->prefix));
    } else if (strcmp(name, "Size") == 0) {
        r->size = strtoull(text, NULL, 10);
    } else if (strcmp(name, "Contents") == 0 && r->key != NULL) {
        ls_listing_add(r->listing, r->key, r->size);
        r->key = NULL;
    } else if (strcmp(name, "IsTruncated") == 0) {
        r->truncated = strcmp(text, "true") == 0;
    } else if (strcmp(name, "NextContinuationToken") == 0 && text[0] != '\0') {
        free(r->listing->next);
        r->listing->next = ls_ctl_format("%s", text);
    }
    r->is_listing = strcmp(name, "ListBucketResult") == 0;
}

static void end_of_credentials(struct reply *r, const char *name, const char *text)
{
    struct ls_credentials *c = r->credentials;

    if (strcmp(name, "AccessKeyId") == 0) {
        r->invalid |= !ls_credentials_take(c->id, sizeof(c->id), text);
    } else if (strcmp(name, "SecretAccessKey") == 0) {
        r->invalid |= !ls_credentials_take(c->secret, sizeof(c->secret), text);
    } else if (strcmp(name, "SessionToken") == 0) {
        r->invalid |= !ls_credentials_take(c->token, sizeof(c->token), text);
    }
}

static void on_end(void *ctx, const char *name)
{
    struct reply *r = ctx;
    const char *text = r->text.size > 0 ? r->text.text : "";

    if (r->error != NULL) {
        end_of_error(r->error, name, text);
    } else if (r->credentials != NULL) {
        end_of_credentials(r, name, text);
    } else {
        end_of_listing(r, name, text);
    }
}

static bool parse(const char *xml, size_t size, struct reply *r)
{
    XML_Parser parser = XML_ParserCreate(NULL);

    if (parser == NULL) {
        return false;
    }
    XML_SetUserData(parser, r);
    XML_SetElementHandler(parser, on_start, on_end);
    XML_SetCharacterDataHandler(parser, on_text);
    bool whole = XML_Parse(parser, xml, (int)size, 1) == XML_STATUS_OK;
    XML_ParserFree(parser);
    ls_ctl_buf_free(&r->text);
    free(r->key);
    return whole;
}

void ls_s3_read_error(const char *xml, size_t size, struct ls_s3_error *out)
{
    memset(out, 0, sizeof(*out));
    (void)parse(xml, size, &(struct reply){.error = out});
}

bool ls_s3_read_credentials(const char *xml, size_t size, struct ls_credentials *out)
{
    struct ls_credentials found = {};
    struct reply r = {.credentials = &found};
    bool whole =
        parse(xml, size, &r) && !r.invalid && found.id[0] != '\0' && found.secret[0] != '\0';

    if (whole) {
        *out = found;
    }
    ls_cipher_wipe(&found, sizeof(found));
    return whole;
}

bool ls_s3_read_listing(const char *xml, size_t size, const char *prefix, struct ls_listing *out)
{
    struct reply r = {.listing = out, .prefix = prefix};
    bool whole = parse(xml, size, &r) && r.is_listing;

    if (!r.truncated) {
        free(out->next);
        out->next = NULL;
    }
    return whole && r.truncated == (out->next != NULL);
}
