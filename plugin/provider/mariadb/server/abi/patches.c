/* See patches.h. */
#include "plugin/provider/mariadb/server/abi/patches.h"

static unsigned admitted = LS_PATCHES_ALL;

void ls_patches_admit(unsigned guarantees)
{
    admitted = guarantees;
}

unsigned ls_patches_admitted(void)
{
    return admitted;
}

bool ls_patches_are_used(void)
{
    return admitted != LS_PATCHES_NONE;
}

bool ls_patches_permit(unsigned guarantees)
{
    return ((guarantees != 0 ? guarantees : LS_PATCHES_GENERAL) & admitted) != 0;
}
