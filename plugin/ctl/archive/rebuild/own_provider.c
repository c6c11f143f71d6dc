/* See own_provider.h. */
#include "plugin/ctl/archive/rebuild/own_provider.h"

#include "plugin/ctl/cli/text.h"
#include "wsrep/os/file.h"

#include <stdlib.h>
#include <string.h>

#define NAME "liblockstep.so"
#define PACKAGED "/usr/lib/lockstep/" NAME
#define BYTES_MAX ((size_t)256 << 20)

static char *beside_program(const char *relative)
{
    LS_AUTO char *own = realpath("/proc/self/exe", NULL);

    return own != NULL ? ls_ctl_format("%.*s/%s", (int)(strrchr(own, '/') - own), own, relative)
                       : ls_ctl_format("%s", "");
}

enum ls_rc ls_own_provider_find(const char *temp_dir, const char *recorded, char **path,
                                struct ls_error *err)
{
    LS_AUTO char *built = beside_program(NAME), *bytes = NULL;
    LS_AUTO char *installed = beside_program("../lib/lockstep/" NAME);
    const char *const places[] = {installed, PACKAGED, recorded};
    size_t size;

    if (ls_file_exists(built)) {
        *path = ls_ctl_format("%s/" NAME, temp_dir);
        LS_TRY(ls_file_read_small(built, BYTES_MAX, &bytes, &size, err));
        return ls_file_replace(*path, bytes, size, err);
    }
    for (size_t i = 0; i < sizeof(places) / sizeof(places[0]); i++) {
        if ((*path = realpath(places[i], NULL)) != NULL) {
            return LS_OK;
        }
    }
    return ls_error_set(err, LS_E_IO, "a restore needs the provider. Install " PACKAGED);
}
