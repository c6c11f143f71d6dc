/* Parses MariaDB's option files. Connector/C has a parser too, but it reads only client groups,
 * lets the files override the caller, and takes a byte-order mark for a syntax error. */
#include "plugin/ctl/cli/option_file.h"

#include "plugin/ctl/cli/server_version.h"
#include "plugin/ctl/cli/text.h"
#include "plugin/ctl/os/admin.h"
#include "plugin/ctl/os/input.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/options.h"
#include "wsrep/base/text.h"
#include "wsrep/os/file.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

constexpr size_t MAX_FILE_BYTES = 4 << 20;
#define MAX_DEPTH 10

struct ls_ctl_file_choice ls_ctl_file_choice;
static json_t *overrides; /* see ls_ctl_server_override() */

struct reader {
    ls_ctl_setting_fn *fn;
    void *ctx;
    struct ls_error *err;
    void (*dir_fn)(const char *dir, void *ctx); /* may be NULL */
};

static enum ls_rc read_file(const struct reader *r, const char *path, bool required, int depth);

/* A '#' outside quotes begins a comment. */
static void cut_comment(char *line)
{
    char quote = '\0';

    for (; *line != '\0'; line++) {
        if (*line == '\\' && quote != '\0' && line[1] != '\0') {
            line++;
        } else if (*line == quote) {
            quote = '\0';
        } else if (quote == '\0' && (*line == '"' || *line == '\'')) {
            quote = *line;
        } else if (quote == '\0' && *line == '#') {
            *line = '\0';
            return;
        }
    }
}

static char *unescape(char *value)
{
    static const char letters[] = "ntrbs\"'\\", meanings[] = "\n\t\r\b \"'\\";
    char *out = value;

    for (const char *p = value; *p != '\0'; p++) {
        const char *known = *p == '\\' && p[1] != '\0' ? strchr(letters, p[1]) : NULL;

        *out++ = known != NULL ? meanings[known - letters] : *p;
        p += known != NULL;
    }
    *out = '\0';
    return value;
}

/* Only the first and the last character count, whatever quotes stand between them. */
static char *unquote(char *value)
{
    size_t size = strlen(value);

    if (size >= 2 && (value[0] == '"' || value[0] == '\'') && value[size - 1] == value[0]) {
        value[size - 1] = '\0';
        return value + 1;
    }
    return ls_text_unquote(value);
}

static char *lower_case(char *name)
{
    name = ls_text_trim(name);
    for (char *p = name; *p != '\0'; p++) {
        *p = (char)tolower((unsigned char)*p);
    }
    return name;
}

static char *option_name(char *name)
{
    name = lower_case(name);
    for (char *mark = name; (mark = strchr(mark, '_')) != NULL;) {
        *mark = '-';
    }
    return name + (strncmp(name, "loose-", 6) == 0 ? 6 : 0);
}

static enum ls_rc include_dir(const struct reader *r, const char *dir, int depth)
{
    struct ls_file_list list = {};
    enum ls_rc rc = LS_OK;

    if (ls_file_list_dir(dir, "", ".cnf", &list, NULL) != LS_OK) {
        return LS_OK;
    }
    if (r->dir_fn != NULL) {
        r->dir_fn(dir, r->ctx);
    }
    for (size_t i = 0; i < list.count && rc == LS_OK; i++) {
        LS_AUTO char *path =
            ls_ctl_format("%s%s%s", dir, dir[strlen(dir) - 1] == '/' ? "" : "/", list.names[i]);

        rc = read_file(r, path, false, depth);
    }
    ls_file_list_free(&list);
    return rc;
}

/* The argument of "!name", or NULL if the line has another directive. */
static char *argument_of(char *line, const char *name)
{
    size_t size = strlen(name);

    line += 1 + strspn(line + 1, " \t");
    return strncmp(line, name, size) == 0 && isspace((unsigned char)line[size])
               ? ls_text_trim(line + size)
               : NULL;
}

/* MariaDB's programs ignore an unknown directive, and take "~/" for the home directory. */
static enum ls_rc read_directive(const struct reader *r, char *line, int depth)
{
    const char *dir = argument_of(line, "includedir");
    const char *named = dir != NULL ? dir : argument_of(line, "include");

    if (named == NULL) {
        return LS_OK;
    }
    LS_AUTO char *home = strncmp(named, "~/", 2) == 0 ? ls_user_home() : NULL;
    bool at_home = home != NULL;
    LS_AUTO char *path = ls_ctl_format("%s%s", at_home ? home : "", named + at_home);
    return dir != NULL ? include_dir(r, path, depth + 1) : read_file(r, path, false, depth + 1);
}

static enum ls_rc read_line(const struct reader *r, struct ls_ctl_setting *s, char *line, int depth)
{
    char *mark;

    if (*line == '!') {
        return read_directive(r, line, depth);
    }
    if (*line == '[') {
        mark = strchr(line, ']');
        if (mark == NULL) {
            return ls_error_set(r->err, LS_E_CORRUPT,
                                "%.300s, line %d: the group name lacks its ']'", s->path, s->line);
        }
        *mark = '\0';
        s->group = lower_case(line + 1);
        return LS_OK;
    }
    if (s->group == NULL) {
        return ls_error_set(r->err, LS_E_CORRUPT,
                            "%.300s, line %d: an option stands before the first group. Put a line "
                            "such as [client] above it",
                            s->path, s->line);
    }
    cut_comment(line);
    mark = strchr(line, '=');
    s->value = NULL;
    if (mark != NULL) {
        *mark = '\0';
        s->value = unescape(unquote(ls_text_trim(mark + 1)));
    }
    s->name = option_name(line);
    r->fn(s, r->ctx);
    return LS_OK;
}

/* A pipe on the command line, as in --defaults-extra-file=<(...), has its text only once, so that
 * is kept. A file is read again, since edits go by its line numbers. The copy is for free(). */
static enum ls_rc load(const char *path, char **text, size_t *size, struct ls_error *err)
{
    static json_t *loaded;
    const json_t *kept = json_object_get(loaded, path);
    enum ls_rc rc;

    if (kept != NULL) {
        *size = json_string_length(kept);
        *text = memcpy(ls_alloc(*size + 1), json_string_value(kept), *size);
        return LS_OK;
    }
    rc = ls_service_read_input(path, MAX_FILE_BYTES, text, size, err);
    if (rc == LS_OK && (path == ls_ctl_file_choice.only || path == ls_ctl_file_choice.extra) &&
        (strncmp(path, "/dev/", strlen("/dev/")) == 0 ||
         ls_file_refuse_pipe(path, NULL) != LS_OK)) {
        loaded = loaded != NULL ? loaded : json_object();
        json_object_set_new_nocheck(loaded, path, json_stringn_nocheck(*text, *size));
    }
    return rc;
}

/* Like MariaDB's programs, skips a file that it cannot open unless the user named it, and one that
 * every user can write to. */
static enum ls_rc read_file(const struct reader *r, const char *path, bool required, int depth)
{
    struct ls_ctl_setting s = {.path = path};
    char *text, *cursor, *line;
    size_t size;
    enum ls_rc rc;

    if (depth > MAX_DEPTH) {
        return ls_error_set(r->err, LS_E_INVAL, "%.300s: option files include each other in a loop",
                            path);
    }
    if (ls_service_is_world_writable(path)) {
        return !required ? LS_OK
                         : ls_error_set(r->err, LS_E_INVAL,
                                        "every user can write to the option file %.300s, so it is "
                                        "not trusted. Restrict it with chmod o-w",
                                        path);
    }
    rc = load(path, &text, &size, r->err);
    if (rc != LS_OK) {
        return required ? ls_error_wrap(r->err, rc, "cannot read the option file") : LS_OK;
    }
    if (ls_text_is_utf16(text, size)) {
        rc =
            ls_error_set(r->err, LS_E_INVAL, "%.300s is encoded in UTF-16: save it as UTF-8", path);
    }
    cursor = text;
    while (rc == LS_OK && (line = ls_text_next_line(&cursor)) != NULL) {
        s.line++;
        line = ls_text_trim(line);
        if (*line != '\0' && *line != '#' && *line != ';') {
            rc = read_line(r, &s, line, depth);
        }
    }
    free(text);
    /* They also go on after an included file with a syntax error. */
    return rc == LS_E_CORRUPT ? (depth > 0 ? LS_OK : LS_E_INVAL) : rc;
}

enum ls_rc ls_ctl_option_file_read(const char *path, ls_ctl_setting_fn *fn, void *ctx,
                                   struct ls_error *err)
{
    return read_file(&(struct reader){fn, ctx, err, NULL}, path, true, 0);
}

static void ignore_setting(const struct ls_ctl_setting *s, void *ctx)
{
}

void ls_ctl_option_file_dirs(const char *path, void (*fn)(const char *dir, void *ctx), void *ctx)
{
    (void)read_file(&(struct reader){ignore_setting, ctx, NULL, fn}, path, false, 0);
}

static enum ls_rc read_in(const struct reader *r, const char *dir, const char *name)
{
    char *path;
    enum ls_rc rc;

    if (dir == NULL) {
        return LS_OK;
    }
    path = ls_ctl_format("%s/%s", dir, name);
    rc = read_file(r, path, false, 0);
    free(path);
    return rc;
}

enum ls_rc ls_ctl_option_files_read(ls_ctl_setting_fn *fn, void *ctx, struct ls_error *err)
{
    const struct ls_ctl_file_choice *choice = &ls_ctl_file_choice;
    const char *home = getenv("MARIADB_HOME") != NULL ? "MARIADB_HOME" : "MYSQL_HOME";
    struct reader r = {fn, ctx, err, NULL};
    enum ls_rc rc;

    if (choice->none) {
        return LS_OK;
    }
    if (choice->only != NULL) {
        return read_file(&r, choice->only, true, 0);
    }
    rc = read_in(&r, "/etc", "my.cnf");
    rc = rc != LS_OK ? rc : read_in(&r, "/etc/mysql", "my.cnf");
    rc = rc != LS_OK ? rc : read_in(&r, getenv(home), "my.cnf");
    if (rc == LS_OK && choice->extra != NULL) {
        rc = read_file(&r, choice->extra, true, 0);
    }
    LS_AUTO char *own = ls_user_home();
    return rc != LS_OK ? rc : read_in(&r, own, ".my.cnf");
}

bool ls_ctl_group_is(const char *group, const char *name)
{
    const char *suffix = ls_ctl_file_choice.suffix;
    size_t size = strlen(name);

    suffix = suffix != NULL ? suffix : getenv("MYSQL_GROUP_SUFFIX");
    return strncmp(group, name, size) == 0 &&
           (group[size] == '\0' || (suffix != NULL && strcasecmp(group + size, suffix) == 0));
}

bool ls_ctl_is_server_group(const char *group)
{
    static const struct {
        const char *name;
        bool versioned;
    } groups[] = {{"mysqld", true},  {"mariadb", true},        {"mariadbd", true},
                  {"server", false}, {"client-server", false}, {"galera", false}};

    for (size_t i = 0; i < sizeof(groups) / sizeof(groups[0]); i++) {
        size_t size = strlen(groups[i].name);
        char name[32];

        if (ls_ctl_group_is(group, groups[i].name)) {
            return true;
        }
        if (groups[i].versioned && strncmp(group, groups[i].name, size) == 0 &&
            group[size] == '-' && isdigit((unsigned char)group[size + 1])) {
            snprintf(name, sizeof(name), "%s-%s", groups[i].name, ls_server_series());
            return ls_ctl_group_is(group, name);
        }
    }
    return false;
}

void ls_ctl_server_override(const char *option)
{
    LS_AUTO char *copy = ls_ctl_format("%s", option);
    char *mark = strchr(copy, '=');

    if (mark != NULL) {
        *mark = '\0';
    }
    overrides = overrides != NULL ? overrides : json_object();
    json_object_set_new_nocheck(overrides, option_name(copy),
                                json_string_nocheck(mark != NULL ? mark + 1 : ""));
}

struct search {
    const char *name;
    char *value;
};

static void keep_last(const struct ls_ctl_setting *s, void *ctx)
{
    struct search *search = ctx;

    if (ls_ctl_is_server_group(s->group) && strcmp(s->name, search->name) == 0) {
        free(search->value);
        search->value = ls_ctl_format("%s", s->value != NULL ? s->value : "");
    }
}

char *ls_ctl_server_setting(const char *name)
{
    LS_AUTO char *copy = ls_ctl_format("%s", name);
    struct search search = {.name = option_name(copy)};
    const char *given = json_string_value(json_object_get(overrides, search.name));

    if (given != NULL) {
        search.value = ls_ctl_format("%s", given);
    } else {
        (void)ls_ctl_option_files_read(keep_last, &search, NULL); /* main() has reported errors */
    }
    return search.value;
}

const char *ls_ctl_server_filter(void)
{
    static const char *const names[] = {"binlog_do_db",
                                        "binlog_ignore_db",
                                        "replicate_do_db",
                                        "replicate_ignore_db",
                                        "replicate_do_table",
                                        "replicate_ignore_table",
                                        "replicate_wild_do_table",
                                        "replicate_wild_ignore_table",
                                        "replicate_rewrite_db"};

    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        LS_AUTO char *value = ls_ctl_server_setting(names[i]);

        if (value != NULL) {
            return names[i];
        }
    }
    return NULL;
}

char *ls_ctl_provider_setting(const char *name)
{
    LS_AUTO char *variable = ls_ctl_format("wsrep-provider-%s", name);
    char *options, *value = NULL;
    struct ls_option_pair pair;
    const char *cursor;

    cursor = options = ls_ctl_server_setting("wsrep-provider-options");
    while (cursor != NULL && ls_options_next_pair(&cursor, &pair, NULL) == LS_OK) {
        if (strcmp(pair.name, name) == 0) {
            free(value);
            value = ls_ctl_format("%s", pair.value);
        }
    }
    for (char *dot = variable; (dot = strchr(dot, '.')) != NULL;) {
        *dot = '-';
    }
    value = value != NULL ? value : ls_ctl_server_setting(variable);
    free(options);
    return value;
}
