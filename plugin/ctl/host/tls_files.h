/* The files of a CA's directory, and of a node's directory below it. */
#ifndef LS_CTL_HOST_TLS_FILES_H
#define LS_CTL_HOST_TLS_FILES_H

#include "wsrep/base/error.h"

#include <stdint.h>

#define LS_TLS_CA "ca.pem" /* in both */
#define LS_TLS_CA_KEY "ca-key.pem"
#define LS_TLS_CERT "cert.pem"
#define LS_TLS_KEY "key.pem"

/* The text of dir/name, or with dir NULL of name; for free(). NULL: see err. */
char *ls_ctl_tls_read(const char *dir, const char *name, struct ls_error *err);
bool ls_ctl_tls_exists(const char *dir, const char *name);

/* Whole days from now until then; negative once that has passed. */
int64_t ls_ctl_tls_days_until(int64_t unix_s);

#endif
