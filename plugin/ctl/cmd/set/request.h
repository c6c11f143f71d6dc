/* The arguments of `set`, and which of its two ways they take. */
#ifndef LS_CTL_CMD_SET_REQUEST_H
#define LS_CTL_CMD_SET_REQUEST_H

#include "plugin/ctl/cli/command.h"
#include "wsrep/base/options.h"

struct ls_set_pair {
    char *name, *value;
};

struct ls_set_request {
    struct ls_set_pair *pairs;
    size_t count;
};

void ls_set_request_free(struct ls_set_request *r);
/* Checks only what holds for both ways. A value has lost its unit; see value.h. */
enum ls_ctl_exit ls_set_request_parse(struct ls_set_request *r,
                                      const struct ls_ctl_list *arguments);
/* In lower case, and with "_" for "-"; for free(). */
char *ls_set_name(const char *text, size_t size);

/* All are actions, or provider options that only a running node can be given. */
bool ls_set_request_is_for_node(const struct ls_set_request *r);
/* Fails unless each can be given to a running provider. */
enum ls_rc ls_set_request_check_running(const struct ls_set_request *r, struct ls_error *err);
/* Fails unless all nodes may share each. *refused is then the first that they may not. */
enum ls_rc ls_set_request_check_shared(const struct ls_set_request *r, const char **refused,
                                       struct ls_error *err);

#endif
