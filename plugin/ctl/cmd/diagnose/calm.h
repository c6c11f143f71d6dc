/* Judges a diagnosis, which is the JSON that the command prints. */
#ifndef LS_CTL_CMD_DIAGNOSE_CALM_H
#define LS_CTL_CMD_DIAGNOSE_CALM_H

#include <jansson.h>

/* The node's commits take long, none finishes, or flow control has paused them. */
bool ls_diagnose_has_slow_commits(const json_t *node);
/* Every node has answered and was sampled, and nothing waits or runs for long on any. */
bool ls_diagnose_is_calm(const json_t *diagnosis);

#endif
