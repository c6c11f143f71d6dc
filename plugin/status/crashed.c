/* See crashed.h. scripts/service/start-mariadb reads grastate.dat in the same way. */
#include "plugin/status/crashed.h"

#include "plugin/status/symbols.h"
#include "wsrep/os/file.h"

#include <dlfcn.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define STATE_LIMIT 65536

static bool is_on(const char *symbol)
{
    const char *flag = dlsym(RTLD_DEFAULT, symbol);

    return flag != NULL && *flag != 0;
}

/* The server runs in its data directory. NULL: there is none. The caller frees it. */
static char *read_saved_state(void)
{
    const char *const *home = dlsym(RTLD_DEFAULT, SYMBOL_DATA_HOME_DIR);
    const bool elsewhere = home != NULL && *home != NULL && (*home)[0] != '\0';
    char path[PATH_MAX], *text = NULL;
    size_t size;

    (void)snprintf(path, sizeof(path), "%s/grastate.dat", elsewhere ? *home : ".");
    return ls_file_read_small(path, STATE_LIMIT, &text, &size, NULL) == LS_OK ? text : NULL;
}

/* The provider runs a server with --bootstrap to read the stored view. */
int crashed_lacks_commits(void)
{
    if (dlsym(RTLD_DEFAULT, SYMBOL_REPLICATES) == NULL || is_on(SYMBOL_REPLICATES) ||
        is_on(SYMBOL_BOOTSTRAP)) {
        return false;
    }
    char *text = read_saved_state();
    const char *seqno = text != NULL ? strstr(text, "\nseqno:") : NULL;
    const bool crashed = seqno != NULL && strstr(text, "# written by Lockstep\n") != NULL &&
                         strtoll(seqno + strlen("\nseqno:"), NULL, 10) < 0;

    free(text);
    return crashed;
}
