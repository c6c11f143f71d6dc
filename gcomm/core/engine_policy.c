/* See engine_policy.h. */
#include "gcomm/core/engine_policy.h"

#include <strings.h>

static const char *const names[] = {"", "convert", "refuse", "keep"};

enum ls_engine_policy ls_engine_policy_in_force(enum ls_engine_policy chosen)
{
    return chosen != LS_ENGINES_UNSET ? chosen : LS_ENGINES_CONVERT;
}

const char *ls_engine_policy_name(enum ls_engine_policy value)
{
    return names[value];
}

enum ls_engine_policy ls_engine_policy_parse(const char *name)
{
    for (int value = LS_ENGINES_CONVERT; value <= LS_ENGINES_KEEP; value++) {
        if (strcasecmp(name, names[value]) == 0) {
            return (enum ls_engine_policy)value;
        }
    }
    return LS_ENGINES_UNSET;
}
