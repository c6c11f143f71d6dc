/* See remote.h. */
#include "plugin/provider/apply/remote.h"

static thread_local bool is_gone;

bool ls_remote_is_gone(void)
{
    return is_gone;
}

void ls_remote_set_gone(bool is)
{
    is_gone = is;
}
