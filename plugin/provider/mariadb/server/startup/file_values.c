/* See file_values.h. */
#include "plugin/provider/mariadb/server/startup/file_values.h"

#include "plugin/provider/mariadb/server/durability/recover.h"

#include "plugin/settings/server_help.h"
#include "plugin/settings/start_file.h"
#include "wsrep/os/file.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr size_t OUTPUT_MAX = 4 << 20;
constexpr size_t NAME_SIZE = 96;

static bool has_ended(const char *output)
{
    return false;
}

/* The child touches none of this server's files. It then fails on the options of plugins that only
 * mysql.plugin names, but has printed the values by then. */
json_t *ls_file_values_read(const char *dir, const char *without)
{
    static const char *const options[] = {"--help", "--verbose", "--skip-log-bin",
                                          "--datadir=/nonexistent"};
    char output[PATH_MAX], *text = NULL;
    const struct ls_recover_job job = {
        options, sizeof(options) / sizeof(options[0]), "/dev/null", output, has_ended, without};
    size_t size;

    snprintf(output, sizeof(output), "%s/lockstep-options.txt", dir);
    json_t *values = ls_recover_run(&job) >= 0 &&
                             ls_file_read_small(output, OUTPUT_MAX, &text, &size, NULL) == LS_OK
                         ? ls_server_help_values(text)
                         : NULL;
    (void)ls_file_unlink(output, NULL);
    free(text);
    return values;
}

/* The server derives two values only when it starts: a limit of InnoDB that no option gives, and
 * the collation that character_set_collations puts in place of a character set's general one. */
static bool is_derived(const json_t *values, const char *name, const char *value)
{
    const char *mapped = json_string_value(json_object_get(values, "character-set-collations"));
    const char *rest = value + strcspn(value, "_");
    char key[NAME_SIZE];

    snprintf(key, sizeof(key), "%.*s=", (int)(rest - value), value);
    if (strcmp(name, "collation_server") == 0) {
        return strcmp(rest, "_general_ci") == 0 && mapped != NULL && strstr(mapped, key) != NULL;
    }
    return strcmp(name, "innodb_io_capacity_max") == 0 && strtoull(value, NULL, 10) >= UINT_MAX;
}

const char *ls_file_value(const json_t *values, const char *name)
{
    char option[NAME_SIZE];

    snprintf(option, sizeof(option), "%s", ls_shared_argument_name(name));
    for (char *at = option; (at = strchr(at, '_')) != NULL;) {
        *at = '-';
    }
    const char *value = json_string_value(json_object_get(values, option));
    if (value == NULL || is_derived(values, name, value)) {
        return NULL;
    }
    if (value[0] == '\0') {
        return strcmp(name, "time_zone") == 0         ? "SYSTEM"
               : strcmp(name, "optimizer_trace") == 0 ? "enabled=off"
                                                      : value;
    }
    return strcmp(value, "TRUE") == 0 ? "ON" : strcmp(value, "FALSE") == 0 ? "OFF" : value;
}
