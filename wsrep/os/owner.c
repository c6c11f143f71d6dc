/* See owner.h. */
#include "wsrep/os/owner.h"

#include "wsrep/base/alloc.h"

#include <libgen.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

unsigned ls_owner_self(void)
{
    return geteuid();
}

unsigned ls_owner_of(const char *path)
{
    struct stat st;

    return stat(path, &st) == 0 ? st.st_uid : 0;
}

static bool is_in_closed_directory(const char *path)
{
    char *copy = ls_strdup(path);
    struct stat st;
    const bool is_closed = stat(dirname(copy), &st) == 0 && (st.st_mode & S_IWOTH) == 0;

    free(copy);
    return is_closed;
}

bool ls_owner_is_trusted(const char *path, unsigned user)
{
    struct stat st;

    return lstat(path, &st) == 0 &&
           (st.st_uid == 0 || st.st_uid == user || is_in_closed_directory(path));
}
