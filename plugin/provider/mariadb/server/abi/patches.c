/* See patches.h. */
#include "plugin/provider/mariadb/server/abi/patches.h"

static unsigned chosen;

void ls_patches_choose(unsigned sets)
{
    chosen = ls_patch_sets_usable(sets);
}

unsigned ls_patches_chosen(void)
{
    return chosen;
}

bool ls_patches_have(enum ls_patch_set set)
{
    return (chosen & set) != 0;
}
