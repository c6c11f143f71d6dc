/* Exchanges a web identity token, such as that of a Kubernetes service account, for a temporary key
 * (AssumeRoleWithWebIdentity). The token goes to s3-sts-endpoint and nowhere else. */
#ifndef LS_CTL_ARCHIVE_BUCKET_WEB_IDENTITY_H
#define LS_CTL_ARCHIVE_BUCKET_WEB_IDENTITY_H

#include "plugin/ctl/archive/bucket/bucket.h"
#include "plugin/ctl/archive/bucket/credentials.h"

/* Makes no request. LS_E_INVAL: the settings are wrong. LS_E_IO: the token cannot be read. */
enum ls_rc ls_web_identity_check(const struct ls_bucket_choice *c, struct ls_error *err);
/* The body of the request. It reads the token again, since that is rotated. */
enum ls_rc ls_web_identity_form(const struct ls_bucket_choice *c, struct ls_ctl_buf *out,
                                struct ls_error *err);
/* Changes *out only on success. LS_E_BUSY: another attempt may succeed. */
enum ls_rc ls_web_identity_take_reply(long status, const struct ls_ctl_buf *reply,
                                      struct ls_credentials *out, struct ls_error *err);

#endif
