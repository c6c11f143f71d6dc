/* See value.h. */
#include "plugin/ctl/cmd/set/value.h"

#include "gcomm/options/option_table.h"
#include "plugin/ctl/cli/arguments.h"
#include "plugin/ctl/cli/text.h"
#include "plugin/settings/rules.h"
#include "wsrep/base/alloc.h"

#include <ctype.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

constexpr double EXACT_MAX = 0x1p53;

/* Without zeros at its end. */
static char *decimal(double number)
{
    char *text = ls_ctl_format("%.6f", number), *end = text + strlen(text);

    while (end[-1] == '0') {
        end--;
    }
    end[end[-1] == '.' ? -1 : 0] = '\0';
    return text;
}

/* Returns what follows the number and any blanks; NULL if the text begins with no number. */
static const char *unit_of(const char *text)
{
    const char *end = text + strspn(text, "0123456789.");

    return isdigit((unsigned char)text[0]) ? end + strspn(end, " ") : NULL;
}

/* "64M", "64MB", "64 MiB" and "1.5G". As in an option file, all count in powers of 1024. */
static char *read_size(const char *text)
{
    static const char letters[] = "KMGT";
    const char *unit = unit_of(text);
    const char *letter =
        unit != NULL && *unit != '\0' ? strchr(letters, toupper((unsigned char)*unit)) : NULL;
    char *end;

    if (letter == NULL ||
        (unit[1] != '\0' && strcasecmp(unit + 1, "B") != 0 && strcasecmp(unit + 1, "iB") != 0)) {
        return NULL;
    }
    const double bytes = ldexp(strtod(text, &end), 10 * (int)(letter - letters + 1));
    return end + strspn(end, " ") == unit && bytes < EXACT_MAX ? decimal(floor(bytes)) : NULL;
}

/* Leaves *out alone unless the text is a time with a unit. */
static enum ls_rc read_time(const char *name, const char *text, double unit_us, char **out,
                            struct ls_error *err)
{
    const char *unit = unit_of(text);
    int64_t us;

    if (unit != NULL && *unit == '\0') {
        return LS_OK;
    }
    if (unit != NULL
            ? ls_ctl_parse_duration(text, &us)
            : toupper((unsigned char)text[0]) == 'P' && ls_option_parse_period_us(text, &us)) {
        *out = decimal((double)us / unit_us);
        return LS_OK;
    }
    LS_AUTO char *size = read_size(text);
    return unit == NULL
               ? LS_OK
               : ls_error_set(err, LS_E_INVAL,
                              "%s is a time, so '%.40s' is %s. Give a plain number such as 0.5, or "
                              "one with a single unit: ms, s, m, h or d",
                              name, text,
                              size != NULL
                                  ? "ambiguous: an option file reads K, M and G as powers of 1024"
                                  : "invalid");
}

static enum ls_rc read_option(const struct ls_option_def *def, const char *text, char **out,
                              struct ls_error *err)
{
    LS_AUTO char *seconds = NULL;
    int64_t number;

    if (def->type == LS_OPT_PERIOD && !ls_option_parse_period_us(text, &number)) {
        LS_TRY(read_time(def->name, text, 1e6, &seconds, err));
        *out = seconds != NULL ? ls_ctl_format("PT%sS", seconds) : NULL;
    } else if (def->type == LS_OPT_SIZE && !ls_option_parse_size(text, &number)) {
        *out = read_size(text);
    }
    return LS_OK;
}

/* A running server shows whether any other variable is a switch. */
static char *read_variable(const char *name, const char *text)
{
    struct ls_error err;
    int64_t number;
    bool on;

    if (ls_shared_kind_of(name) == LS_SHARED_AT_START &&
        ls_shared_check(name, "ON", &err) == LS_OK && ls_option_parse_bool(text, &on)) {
        return ls_strdup(on ? "ON" : "OFF");
    }
    return isdigit((unsigned char)text[0]) && ls_option_parse_int(text, &number)
               ? ls_ctl_format("%lld", (long long)number)
               : read_size(text);
}

enum ls_rc ls_set_read_value(const char *name, const char *text, char **out, struct ls_error *err)
{
    const struct ls_option_def *def = ls_provider_option_find(name);
    const double unit_us = ls_shared_time_unit_us(name);

    *out = NULL;
    if (def != NULL) {
        LS_TRY(read_option(def, text, out, err));
    } else if (unit_us > 0) {
        LS_TRY(read_time(name, text, unit_us, out, err));
    } else {
        *out = read_variable(name, text);
    }
    *out = *out != NULL ? *out : ls_strdup(text);
    return LS_OK;
}
