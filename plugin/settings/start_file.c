/* See start_file.h. */
#include "plugin/settings/start_file.h"

#include "plugin/settings/rules.h"
#include "plugin/settings/table.h"
#include "wsrep/base/options.h"
#include "wsrep/os/file.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define PATH_FORM "%s/lockstep-settings.dat"
#define FILE_MAX 65536

bool ls_shared_is_ignored(void)
{
    const char *text = getenv(LS_SHARED_VARIABLE);
    bool on = true;

    return text != NULL && ls_option_parse_bool(text, &on) && !on;
}

/* For free(); NULL if it cannot be read. */
static char *read_file(const char *path)
{
    char *text = NULL;
    size_t size;

    return ls_file_refuse_pipe(path, NULL) == LS_OK &&
                   ls_file_read_small(path, FILE_MAX, &text, &size, NULL) == LS_OK
               ? text
               : NULL;
}

void ls_shared_file_each(const char *dir,
                         void (*fn)(void *ctx, const char *name, const char *value), void *ctx)
{
    char path[PATH_MAX];

    snprintf(path, sizeof(path), PATH_FORM, dir);
    char *text = ls_shared_is_ignored() ? NULL : read_file(path), *rest = text;
    for (char *value; (value = strsep(&rest, "\n")) != NULL;) {
        const char *name = strsep(&value, "=");
        struct ls_error err;

        if (value != NULL && ls_shared_kind_of(name) == LS_SHARED_AT_START &&
            ls_shared_check(name, value, &err) == LS_OK) {
            fn(ctx, name, value);
        }
    }
    free(text);
}

enum ls_rc ls_shared_file_write(const char *dir, const char *lines, struct ls_error *err)
{
    char path[PATH_MAX];

    snprintf(path, sizeof(path), PATH_FORM, dir);
    if (lines[0] == '\0') {
        return ls_file_exists(path) ? ls_file_unlink(path, err) : LS_OK;
    }
    char *text = read_file(path);
    const bool is_current = text != NULL && strcmp(text, lines) == 0;
    free(text);
    return is_current ? LS_OK : ls_file_replace(path, lines, strlen(lines), err);
}
