/* The certificates of a member that `adopt` takes over, whether a node or an arbitrator.
 *
 * A member without TLS restarts with a CA of its own and socket.transition. One with TLS restarts
 * with copies of its files, and then replaces the CA as `tls replace-ca` does. */
#ifndef LS_CTL_HOST_TLS_ADOPTION_H
#define LS_CTL_HOST_TLS_ADOPTION_H

#include "plugin/ctl/host/local_member.h"
#include "plugin/ctl/host/machine.h"

#define LS_ADOPT_TRANSITION "socket.transition"
#define LS_ADOPT_PASSWORD "socket.ssl_password_file"

/* The texts of a member's files, all NULL without TLS. */
struct ls_adopt_tls {
    char *key, *cert, *ca;
    char *password_file; /* its path; NULL if there is none */
};

/* options are the provider options of the running process, and dir is what a path in them is
 * relative to. root is "", or leads into the file system of that process. Prints why it fails. */
enum ls_ctl_exit ls_adopt_tls_read(const char *options, const char *root, const char *dir,
                                   struct ls_adopt_tls *out);
void ls_adopt_tls_free(struct ls_adopt_tls *t);
/* Prints the steps before and after the restart. */
void ls_adopt_tls_show_before(const struct ls_adopt_tls *t, const char *dir);
void ls_adopt_tls_show_after(const struct ls_adopt_tls *t);
/* Fills dir for the restart. owner: who may read the key; NULL is root. */
enum ls_rc ls_adopt_tls_write(const struct ls_adopt_tls *t, const struct ls_setup_member *m,
                              const char *dir, const char *owner, struct ls_error *err);
/* The provider options that it needs beside its three files, each followed by ';'; for free(). */
char *ls_adopt_tls_options(const struct ls_adopt_tls *t, bool alone);

/* The certificate in dir is not from this machine's own CA yet. */
bool ls_adopt_tls_is_foreign(const char *dir);
/* Removes the options of ls_adopt_tls_options() from this machine's settings, once they have
 * served.
 */
void ls_adopt_tls_tidy(const struct ls_setup_local *l);

/* The expected nodes without a CA of their own, separated by commas; for free(). */
char *ls_adopt_tls_remaining(const struct ls_ctl_node *n);
/* The local node, whose CA this is, is adopted and some other is not. A joiner could not reach that
 * one. */
bool ls_adopt_tls_is_half_way(const struct ls_ctl_node *n, const struct ls_setup_ca *ca);

#endif
