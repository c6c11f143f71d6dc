/* Counts the statements that have begun, and those that have ended. */
#include "plugin/provider/apply/open_creations.h"

#include "plugin/provider/apply/error_rule.h"

#include <stdatomic.h>
#include <stdint.h>

static _Atomic uint64_t begun, ended;
static thread_local uint64_t ended_before;
static thread_local bool has_own;

void ls_open_creations_begin(void)
{
    atomic_fetch_add(&begun, 1);
    has_own = true;
}

void ls_open_creations_end(void)
{
    has_own = false;
    atomic_fetch_add(&ended, 1);
}

bool ls_open_creations_has_own(void)
{
    return has_own;
}

void ls_open_creations_watch(void)
{
    ended_before = atomic_load(&ended);
}

bool ls_open_creations_may_cause(unsigned code, const char *message)
{
    return ls_error_is_of_constraint_name(code, message) &&
           atomic_load(&begun) - has_own > ended_before;
}
