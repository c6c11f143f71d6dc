/* See start_options.h. */
#include "plugin/provider/mariadb/server/startup/start_options.h"

#include "wsrep/os/process.h"

#include <ctype.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

char *ls_start_options_of_command(void)
{
    char **args;
    size_t count, size = 1;

    if (!ls_process_arguments(&args, &count)) {
        return NULL;
    }
    for (size_t i = 1; i < count; i++) {
        size += strlen(args[i]) + 1;
    }
    char *lines = calloc(size, 1), *end = lines;
    for (size_t i = 1; lines != NULL && i < count; i++) {
        end = stpcpy(stpcpy(end, args[i]), "\n");
    }
    ls_process_arguments_free(args);
    return lines;
}

/* Moves *at behind this word if it begins there. The server takes "_" for "-". */
static bool skip(const char **at, const char *word)
{
    size_t i = 0;

    while (word[i] != '\0' &&
           ((*at)[i] == '_' ? '-' : tolower((unsigned char)(*at)[i])) == word[i]) {
        i++;
    }
    *at += word[i] == '\0' ? i : 0;
    return word[i] == '\0';
}

/* Returns the value, which ends with its line, if this line has the option; else NULL. */
static const char *value_in(const char *line, const char *name)
{
    if (!skip(&line, "--")) {
        return NULL;
    }
    (void)skip(&line, "loose-");
    const bool is_off = skip(&line, "skip-") || skip(&line, "disable-");
    (void)skip(&line, "enable-");
    if (!skip(&line, name) || (*line != '=' && *line != '\n' && *line != '\0')) {
        return NULL;
    }
    if (is_off) {
        return "OFF";
    }
    const bool is_in_next_line = *line == '\n' && line[1] != '-' && line[1] != '\0';
    return *line == '=' || is_in_next_line ? line + 1 : "ON";
}

bool ls_start_option_find(const char *lines, const char *name, char *out, size_t size)
{
    const char *last = NULL;

    for (const char *line = lines; line != NULL && *line != '\0';) {
        const char *value = value_in(line, name);

        last = value != NULL ? value : last;
        line += strcspn(line, "\n");
        line += strspn(line, "\n");
    }
    if (last != NULL) {
        snprintf(out, size, "%.*s", (int)strcspn(last, "\n"), last);
    }
    return last != NULL;
}

bool ls_start_option_is_on(const char *lines, const char *name)
{
    char value[PATH_MAX];

    return ls_start_option_find(lines, name, value, sizeof(value)) && strcmp(value, "0") != 0 &&
           strcasecmp(value, "OFF") != 0 && strcasecmp(value, "FALSE") != 0;
}

/* The server takes any unambiguous beginning of a name. The appliers' connection is named wsrep. */
static bool is_filter(const char *line)
{
    static const char *const beginnings[] = {"binlog-do",   "binlog-ig",   "replicate-do",
                                             "replicate-i", "replicate-r", "replicate-w"};

    if (!skip(&line, "--")) {
        return false;
    }
    (void)skip(&line, "loose-");
    (void)(skip(&line, "wsrep.") || skip(&line, "."));
    (void)skip(&line, "loose-");
    for (size_t i = 0; i < sizeof(beginnings) / sizeof(beginnings[0]); i++) {
        if (skip(&line, beginnings[i])) {
            return line[strcspn(line, ".=\n")] != '.';
        }
    }
    return false;
}

bool ls_start_option_find_filter(const char *lines, char *out, size_t size)
{
    for (const char *line = lines; *line != '\0'; line += strspn(line, "\n")) {
        if (is_filter(line)) {
            snprintf(out, size, "%.*s", (int)strcspn(line + 2, "=\n"), line + 2);
            return true;
        }
        line += strcspn(line, "\n");
    }
    return false;
}
