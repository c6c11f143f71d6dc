/* Creates and checks the working directory of a service. */
#include "wsrep/service/service.h"

#include "wsrep/os/tree.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum ls_rc ls_service_own_dir(const char *path, struct ls_error *err)
{
    char part[PATH_MAX];
    size_t size = strlen(path);
    struct stat st;

    if (size == 0 || size >= sizeof(part)) {
        return ls_error_set(err, LS_E_INVAL, "'%.100s' is empty or too long for a directory name",
                            path);
    }
    for (size_t i = 1; i <= size; i++) {
        if (path[i] != '/' && path[i] != '\0') {
            continue;
        }
        memcpy(part, path, i);
        part[i] = '\0';
        (void)ls_tree_make_dir(part, 0750, NULL); /* stat() below reports any failure */
    }
    if (stat(path, &st) != 0) {
        return ls_error_set(err, LS_E_IO, "cannot create or access the directory '%.200s': %s",
                            path, strerror(errno));
    }
    if (!S_ISDIR(st.st_mode)) {
        return ls_error_set(err, LS_E_IO, "'%.200s' is not a directory", path);
    }
    if (access(path, R_OK | W_OK | X_OK) != 0) {
        return ls_error_set(err, LS_E_IO, "cannot write to the directory '%.200s': %s", path,
                            strerror(errno));
    }
    return LS_OK;
}

enum ls_rc ls_service_temp_dir(char **path, struct ls_error *err)
{
    const char *base = getenv("TMPDIR");

    if (asprintf(path, "%s/lockstep-XXXXXX", base != NULL && base[0] == '/' ? base : "/var/tmp") <
        0) {
        *path = NULL;
        return ls_error_set(err, LS_E_NOMEM, "out of memory");
    }
    if (mkdtemp(*path) == NULL) {
        (void)ls_error_set(err, LS_E_IO,
                           "cannot create the temporary directory '%.200s' (set TMPDIR): %s", *path,
                           strerror(errno));
        free(*path);
        *path = NULL;
        return LS_E_IO;
    }
    return LS_OK;
}

void ls_service_remove_dir(const char *path)
{
    (void)rmdir(path);
}

char *ls_service_absolute(const char *path)
{
    char cwd[PATH_MAX];
    char *out;

    if (path[0] == '/') {
        return strdup(path);
    }
    if (getcwd(cwd, sizeof(cwd)) == NULL || asprintf(&out, "%s/%s", cwd, path) < 0) {
        return NULL;
    }
    return out;
}
