/* The arguments of a program that is about to be started. */
#ifndef LS_CTL_HOST_ARGV_H
#define LS_CTL_HOST_ARGV_H

#include "plugin/ctl/cli/text.h"

/* {0} is empty. After the first addition, NULL follows the last item. */
struct ls_argv {
    const char **items;
    size_t count;
};

void ls_argv_add(struct ls_argv *a, const char *fmt, ...) LS_CTL_PRINTF(2, 3);
/* Copies the words, which NULL ends. */
void ls_argv_add_all(struct ls_argv *a, const char *const *words);
void ls_argv_free(struct ls_argv *a);

#endif
