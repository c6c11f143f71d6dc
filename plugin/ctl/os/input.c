/* Reads files and pipes to their end. */
#include "plugin/ctl/os/input.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

enum ls_rc ls_service_read_input(const char *path, size_t cap, char **out, size_t *size,
                                 struct ls_error *err)
{
    FILE *file = fopen(path, "re");
    enum ls_rc rc = LS_OK;
    char *text;

    if (file == NULL) {
        return ls_error_errno(err, errno, "%.300s", path);
    }
    text = malloc(cap + 1);
    if (text == NULL) {
        fclose(file);
        return ls_error_set(err, LS_E_NOMEM, "out of memory");
    }
    *size = fread(text, 1, cap + 1, file);
    if (ferror(file)) {
        rc = ls_error_errno(err, errno, "%.300s", path);
    } else if (*size > cap) {
        rc = ls_error_set(err, LS_E_TOOBIG, "%.300s is larger than %zu bytes", path, cap);
    }
    fclose(file);
    if (rc != LS_OK) {
        free(text);
        return rc;
    }
    text[*size] = '\0';
    *out = text;
    return LS_OK;
}

bool ls_service_is_world_writable(const char *path)
{
    struct stat st;

    return stat(path, &st) == 0 && S_ISREG(st.st_mode) && (st.st_mode & S_IWOTH) != 0;
}
