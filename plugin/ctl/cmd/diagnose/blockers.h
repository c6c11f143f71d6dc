/* Finds the connections at the head of a node's chains of lock waits. A pure function. */
#ifndef LS_CTL_CMD_DIAGNOSE_BLOCKERS_H
#define LS_CTL_CMD_DIAGNOSE_BLOCKERS_H

#include "plugin/ctl/cli/text.h"

/* A younger transaction is ordinary work. The servers count whole seconds. */
constexpr int LS_BLOCKER_OLD_S = 2;

/* Adds the blockers in a node's answer (gather.h) to the array, as `diagnose --json` prints them.
 * The oldest stay first. No literal is copied. */
void ls_blockers_add(json_t *all, const char *node, const json_t *answer);

/* Counts the clients of an answer by what they do, for json_decref(). */
json_t *ls_blockers_count_sessions(const json_t *answer);

#endif
