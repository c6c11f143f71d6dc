/* See start_file.h. */
#include "plugin/settings/start_file.h"

#include "plugin/settings/rules.h"
#include "plugin/settings/table.h"
#include "wsrep/base/options.h"
#include "wsrep/os/file.h"
#include "wsrep/os/machine.h"

#include <fnmatch.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define PATH_FORM "%s/lockstep-settings.dat"
#define FILE_MAX 65536
#define CHARSET_MAX 32

/* With this prefix, the server ignores an option that it lacks, and most values that it does. */
#define ARGUMENT "--loose-%s=%.*s\n"

const char *ls_shared_argument_name(const char *name)
{
    return strcmp(name, "time_zone") == 0      ? "default_time_zone"
           : strcmp(name, "tx_isolation") == 0 ? "transaction_isolation"
                                               : name;
}

/* The server does not start with a zone's name that its tables lack, and a crash while they are
 * loaded, or an SST, can take it from them. */
static bool needs_no_table(const char *zone)
{
    return strcmp(zone, "SYSTEM") == 0 || strcmp(zone, "+13:00") == 0 ||
           fnmatch("[-+]0[0-9]:[0-5][0-9]", zone, 0) == 0 ||
           fnmatch("[-+]1[0-2]:[0-5][0-9]", zone, 0) == 0;
}

static bool has_argument(const char *name, const char *value)
{
    return !ls_shared_is_option(name) && strcmp(name, "sql_notes") != 0 &&
           (strcmp(name, "time_zone") != 0 || needs_no_table(value));
}

/* The SST scripts take the usual spelling of this one out of the server's arguments, and pass it to
 * mariabackup, which rejects it. Every option of a plugin also has this second name. */
static const char *spelling_of(const char *name)
{
    return strcmp(name, "innodb_buffer_pool_size") == 0 ? "plugin-innodb_buffer_pool_size"
                                                        : ls_shared_argument_name(name);
}

void ls_shared_arguments(const char *name, const char *value, char out[LS_SHARED_ARGUMENTS_SIZE])
{
    int size = 0;

    out[0] = '\0';
    if (!has_argument(name, value)) {
        return;
    }
    /* The option files may name a character set to which the collation does not belong. */
    if (strcmp(name, "collation_server") == 0) {
        const size_t len = strcspn(value, "_");

        size = snprintf(out, LS_SHARED_ARGUMENTS_SIZE, ARGUMENT, "character_set_server",
                        len < CHARSET_MAX ? (int)len : CHARSET_MAX, value);
    }
    snprintf(out + size, LS_SHARED_ARGUMENTS_SIZE - (size_t)size, ARGUMENT, spelling_of(name),
             (int)strlen(value), value);
}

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

        if (value != NULL && ls_shared_check(name, value, &err) == LS_OK &&
            ls_shared_check_memory(name, value, ls_machine_memory(), &err) == LS_OK) {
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
