/* See patches.h. */
#include "plugin/provider/mariadb/server/abi/patches.h"

static ls_guarantee_set admitted = LS_PATCHES_ALL;

void ls_patches_admit(ls_guarantee_set guarantees)
{
    admitted = guarantees;
}

ls_guarantee_set ls_patches_admitted(void)
{
    return admitted;
}

bool ls_patches_are_used(void)
{
    return admitted != LS_PATCHES_NONE;
}

bool ls_patches_permit(ls_guarantee_set guarantees)
{
    return ((guarantees != 0 ? guarantees : LS_PATCHES_GENERAL) & admitted) != 0;
}
