/* Proves that a new option file would take effect, before the server is stopped for it.
 *
 * A copy of the file is put beside its place, with a suffix on its groups, and the server is asked
 * for its options under that suffix. No start reads those groups, so a copy that an interruption
 * leaves behind does no harm. */
#ifndef LS_CTL_HOST_OPTION_EFFECT_H
#define LS_CTL_HOST_OPTION_EFFECT_H

#include "plugin/ctl/cli/command.h"

#include <jansson.h>

/* The option files turn wsrep on. */
bool ls_setup_effect_is_node(void);

/* Each of the other functions prints why its result is not LS_CTL_OK. */

/* Refuses option files with which the server cannot be a node, and unless `is_node` those that make
 * it one already. */
enum ls_ctl_exit ls_setup_effect_check_others(bool is_node);
/* Refuses unless the server would start with these settings. */
enum ls_ctl_exit ls_setup_effect_prove(const char *text);
/* The same, but lines of other files that override a setting are not refused. They are added to the
 * array, as {"name", "path", "line"}. */
enum ls_ctl_exit ls_setup_effect_find_overrides(const char *text, json_t *lines);
/* Refuses one of those lines. */
enum ls_ctl_exit ls_setup_effect_refuse(const json_t *line);

#endif
