/* See web_identity.h. */
#include "plugin/ctl/archive/bucket/web_identity.h"

#include "plugin/ctl/archive/bucket/s3_reply.h"
#include "plugin/ctl/archive/bucket/signature.h"
#include "wsrep/base/text.h"
#include "wsrep/os/cipher.h"
#include "wsrep/os/file.h"

#include <string.h>
#include <strings.h>

#define TOKEN_BYTES_MAX 65536

enum ls_rc ls_web_identity_check(const struct ls_bucket_choice *c, struct ls_error *err)
{
    LS_AUTO_BUF struct ls_ctl_buf form = {};

    if (!ls_bucket_is_set(c->role) || !ls_bucket_is_set(c->sts_endpoint)) {
        return ls_error_set(err, LS_E_INVAL,
                            "s3-web-identity-token-file needs s3-role-arn and s3-sts-endpoint");
    }
    if ((strncasecmp(c->sts_endpoint, "https://", strlen("https://")) != 0 &&
         strncasecmp(c->sts_endpoint, "http://", strlen("http://")) != 0) ||
        strpbrk(c->sts_endpoint, "@?# ") != NULL) {
        return ls_error_set(err, LS_E_INVAL,
                            "s3-sts-endpoint must be https://HOST[:PORT] or http://HOST[:PORT]");
    }
    LS_TRY(ls_web_identity_form(c, &form, err));
    ls_cipher_wipe(form.text, form.size);
    return LS_OK;
}

enum ls_rc ls_web_identity_form(const struct ls_bucket_choice *c, struct ls_ctl_buf *out,
                                struct ls_error *err)
{
    LS_AUTO char *text = NULL;
    size_t size = 0;
    enum ls_rc rc = ls_file_read_small(c->token_file, TOKEN_BYTES_MAX, &text, &size, err);
    const char *token = rc == LS_OK ? ls_text_trim(text) : "";

    if (token[0] == '\0') {
        rc = rc != LS_OK ? rc : ls_error_set(err, LS_E_IO, "it is empty");
        (void)ls_error_wrap(err, rc, "cannot use s3-web-identity-token-file %s", c->token_file);
        return err->code = LS_E_IO;
    }
    ls_ctl_buf_add(out, "Action=AssumeRoleWithWebIdentity&Version=2011-06-15&"
                        "RoleSessionName=lockstep&RoleArn=");
    ls_signature_escape(out, c->role);
    ls_ctl_buf_add(out, "&WebIdentityToken=");
    ls_signature_escape(out, token);
    ls_cipher_wipe(text, size);
    return LS_OK;
}

enum ls_rc ls_web_identity_take_reply(long status, const struct ls_ctl_buf *reply,
                                      struct ls_credentials *out, struct ls_error *err)
{
    struct ls_s3_error e;

    if (status == 200) {
        return ls_s3_read_credentials(ls_ctl_buf_text(reply), reply->size, out)
                   ? LS_OK
                   : ls_error_set(err, LS_E_IO, "the reply of s3-sts-endpoint has no usable key");
    }
    ls_s3_read_error(ls_ctl_buf_text(reply), reply->size, &e);
    /* The program that rotates the token may be late. STS also calls a valid token invalid while it
     * cannot get the keys of its issuer. */
    bool passes = (status >= 500 && status != 501) || status == 408 || status == 429 ||
                  strncmp(e.code, "ExpiredToken", strlen("ExpiredToken")) == 0 ||
                  strcmp(e.code, "InvalidIdentityToken") == 0 ||
                  strcmp(e.code, "IDPCommunicationError") == 0 || strcmp(e.code, "Throttling") == 0;
    /* The message is left out, because it may quote the token. */
    return ls_error_set(err, passes ? LS_E_BUSY : LS_E_IO,
                        "s3-sts-endpoint gives no key for the token: HTTP %ld%s%s. Check "
                        "s3-role-arn, and that the role trusts the token's issuer, audience and "
                        "subject",
                        status, e.code[0] != '\0' ? " " : "", e.code);
}
