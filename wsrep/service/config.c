/* Reads the "option = value" files of the arbitrator and the health daemon. */
#include "wsrep/service/config.h"

#include "wsrep/base/assert.h"
#include "wsrep/base/options.h"
#include "wsrep/base/text.h"
#include "wsrep/os/file.h"

#include <ctype.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

#define CONFIG_MAX ((size_t)64 * 1024)
#define OPTIONS_MAX 32

struct reader {
    const struct ls_service_config *config;
    unsigned line;
    unsigned seen_at[OPTIONS_MAX]; /* line numbers, by the index of the option */
};

/* A # begins a comment outside of quotes. A quote that is never closed is an ordinary character. */
static void cut_comment(char *line)
{
    for (char *p = line; *p != '\0'; p++) {
        char *closing = *p == '"' || *p == '\'' ? strchr(p + 1, *p) : NULL;

        if (closing != NULL) {
            p = closing;
        } else if (*p == '#') {
            *p = '\0';
            return;
        }
    }
}

static bool is_name_of(const char *typed, const struct argp_option *option)
{
    const char *name = option->name;

    typed += strncmp(typed, "--", 2) == 0 ? 2 : 0;
    for (; *typed != '\0' && *name != '\0'; typed++, name++) {
        if ((*typed == '_' ? '-' : tolower((unsigned char)*typed)) != *name) {
            return false;
        }
    }
    return *typed == *name;
}

/* NULL: there is none; then *nearest is a name to offer, or NULL. */
static const struct argp_option *find_option(const struct ls_service_config *config,
                                             const char *name, const char **nearest)
{
    *nearest = NULL;
    for (const struct argp_option *o = config->options; o->name != NULL; o++) {
        if (o->key <= CHAR_MAX && strchr(config->not_in_file, o->key) != NULL) {
            continue;
        }
        if (is_name_of(name, o)) {
            return o;
        }
        *nearest = ls_text_nearer(name, *nearest, o->name);
    }
    return NULL;
}

static bool may_stand_alone(const struct argp_option *option)
{
    return option != NULL && (option->arg == NULL || (option->flags & OPTION_ARG_OPTIONAL) != 0);
}

static enum ls_rc take_line(struct reader *r, char *line, struct ls_error *err)
{
    struct ls_service_setting setting = {.value = "yes", .line = r->line};
    const char *nearest;
    char *equals;
    size_t index;

    cut_comment(line);
    line = ls_text_trim(line);
    if (line[0] == '\0' || line[0] == ';' || (line[0] == '[' && line[strlen(line) - 1] == ']')) {
        return LS_OK;
    }
    equals = strchr(line, '=');
    if (equals != NULL) {
        *equals = '\0';
        setting.value = ls_text_unquote(ls_text_trim(equals + 1));
        line = ls_text_trim(line);
    }
    setting.option = find_option(r->config, line, &nearest);
    if (equals == NULL && !may_stand_alone(setting.option)) {
        return ls_error_set(err, LS_E_INVAL, "'%.80s' is not \"option = value\"", line);
    }
    if (setting.option == NULL && nearest != NULL) {
        return ls_error_set(err, LS_E_INVAL, "there is no option '%.80s'; did you mean '%s'?", line,
                            nearest);
    }
    if (setting.option == NULL) {
        return ls_error_set(err, LS_E_INVAL, "there is no option '%.80s' for this file; see --help",
                            line);
    }
    index = (size_t)(setting.option - r->config->options);
    LS_ASSERT(index < OPTIONS_MAX);
    setting.earlier_line = r->seen_at[index];
    r->seen_at[index] = r->line;
    return r->config->take(r->config->ctx, &setting, err);
}

enum ls_rc ls_service_config_text(char *text, const struct ls_service_config *config,
                                  struct ls_error *err)
{
    struct reader r = {.config = config};

    for (char *line; (line = ls_text_next_line(&text)) != NULL;) {
        r.line++;
        if (take_line(&r, line, err) != LS_OK) {
            return ls_error_wrap(err, LS_E_INVAL, "line %u", r.line);
        }
    }
    return LS_OK;
}

enum ls_rc ls_service_config_file(const char *path, const struct ls_service_config *config,
                                  struct ls_error *err)
{
    char *text;
    size_t size;
    enum ls_rc rc = ls_file_read_small(path, CONFIG_MAX, &text, &size, err);

    if (rc != LS_OK) {
        return ls_error_wrap(err, rc, "cannot read the configuration file");
    }
    if (ls_text_is_utf16(text, size)) {
        rc = ls_error_set(err, LS_E_INVAL, "'%.200s' is encoded in UTF-16: save it as UTF-8", path);
    } else if (strlen(text) != size) {
        rc = ls_error_set(err, LS_E_INVAL, "'%.200s' is not a text file: it contains NUL bytes",
                          path);
    } else if (ls_service_config_text(text, config, err) != LS_OK) {
        rc = ls_error_wrap(err, LS_E_INVAL, "%.200s", path);
    }
    free(text);
    return rc;
}

enum ls_rc ls_service_config_flag(const char *what, const char *value, bool *out,
                                  struct ls_error *err)
{
    if (!ls_option_parse_bool(value, out)) {
        return ls_error_set(err, LS_E_INVAL, "%s = '%.40s' is invalid: give yes or no", what,
                            value);
    }
    return LS_OK;
}
