/* The token of this machine's health endpoint, and the link to the live page that carries it. */
#ifndef LS_CTL_HOST_PAGE_TOKEN_H
#define LS_CTL_HOST_PAGE_TOKEN_H

#include "plugin/ctl/cluster/node.h"
#include "plugin/health/token.h"
#include "wsrep/os/address.h"

/* The file that the node's status plugin names, or else the default. */
const char *ls_page_token_path(const struct ls_ctl_node *n);
/* Writes the file for the server's user and group. NULL: a new token. */
enum ls_rc ls_page_token_store(const char *path, const char *token, struct ls_error *err);
/* Returns the link for free(). token may be "". */
char *ls_page_token_link(const struct ls_address *endpoint, const char *token);

#endif
