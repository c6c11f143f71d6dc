/* Reports unknown and repeated option names, and decides which invalid values a start survives. */
#include "gcomm/options/mistakes.h"

#include "wsrep/base/logger.h"

#include <string.h>
#include <strings.h>

void ls_option_describe_unknown(const struct ls_options *o, const char *name, struct ls_error *err)
{
    const char *nearest = ls_options_nearest(o, name);

    if (nearest != NULL) {
        (void)ls_error_set(err, LS_E_NOTFOUND, "there is no option '%.100s'; did you mean '%s'?",
                           name, nearest);
    } else {
        (void)ls_error_set(err, LS_E_NOTFOUND, "there is no option '%.100s'; correct or remove it",
                           name);
    }
}

void ls_option_warn_if_repeated(const struct ls_options *o, const struct ls_option_pair *pair,
                                const char *rest)
{
    const struct ls_option_def *def = ls_options_find(o, pair->name);
    struct ls_option_pair later;

    if (def == NULL || (def->flags & LS_OPT_TRIGGER) != 0) {
        return; /* each setting of a trigger takes effect */
    }
    /* Parsing the rest once for each pair is quadratic, and scripts set all options at once. A
     * known name has nothing to escape, so a repetition of it appears literally. */
    while (strstr(rest, def->name) != NULL && ls_options_next_pair(&rest, &later, NULL) == LS_OK) {
        if (strcmp(later.name, pair->name) != 0) {
            continue;
        }
        if (strcmp(later.value, pair->value) != 0) {
            ls_warn("option %s is given more than once: '%.100s' overrides '%.100s'. Remove one "
                    "of them",
                    def->name, later.value, pair->value);
        }
        return;
    }
}

/* What a template leaves of a variable without a value, or a user writes for "none". */
static bool means_unset(const char *value)
{
    int64_t whole;
    double real;

    return value[0] == '\0' || strcasecmp(value, "nan") == 0 ||
           (ls_option_parse_int(value, &whole) && whole <= 0) ||
           (ls_option_parse_double(value, &real) && real <= 0) ||
           (ls_option_parse_period_us(value, &whole) && whole == 0);
}

bool ls_option_is_forgiven(const struct ls_option_def *def, const char *value)
{
    return (def->flags & LS_OPT_LAX) != 0 ||
           ((def->flags & LS_OPT_UNSETTABLE) != 0 && means_unset(value));
}
