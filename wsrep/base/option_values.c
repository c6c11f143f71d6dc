/* The parsers of option values. Text comes from users: nothing here asserts on it. */
#include "wsrep/base/options.h"

#include <ctype.h>
#include <errno.h>
#include <math.h>
#include <stdckdint.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

static bool is_one_of(const char *text, const char *const *words)
{
    for (; *words != NULL; words++) {
        if (strcasecmp(text, *words) == 0) {
            return true;
        }
    }
    return false;
}

bool ls_option_parse_bool(const char *text, bool *out)
{
    /* The words that Galera takes. */
    static const char *const yes[] = {"yes", "true", "on", "1", "y", "yep", "yeah", "sure", NULL};
    static const char *const no[] = {"no", "false", "off", "0", "n", "nope", "none", NULL};

    if (!is_one_of(text, yes) && !is_one_of(text, no)) {
        return false;
    }
    *out = is_one_of(text, yes);
    return true;
}

/* A leading zero does not mean octal, as it does for some options of Galera. */
bool ls_option_parse_int(const char *text, int64_t *out)
{
    static const char units[] = "KMGT";
    const char *digits = text + (text[0] == '-' || text[0] == '+');
    bool hex = digits[0] == '0' && (digits[1] == 'x' || digits[1] == 'X');
    int64_t factor = 1;
    char *end = NULL;
    long long v;

    if (hex ? !isxdigit((unsigned char)digits[2]) : !isdigit((unsigned char)digits[0])) {
        return false;
    }
    errno = 0;
    v = strtoll(text, &end, hex ? 16 : 10);
    if (errno != 0) {
        return false;
    }
    if (*end != '\0') {
        const char *unit = strchr(units, toupper((unsigned char)*end));
        if (unit == NULL || end[1] != '\0') {
            return false;
        }
        factor <<= 10 * (unit - units + 1);
    }
    if (ckd_mul(&v, v, factor)) {
        return false;
    }
    *out = v;
    return true;
}

bool ls_option_parse_size(const char *text, int64_t *out)
{
    int64_t v;

    if (!ls_option_parse_int(text, &v) || v < 0) {
        return false;
    }
    *out = v;
    return true;
}

bool ls_option_parse_double(const char *text, double *out)
{
    const char *digits = text + (text[0] == '-' || text[0] == '+');
    char *end = NULL;

    /* strtod would also take blanks, nan and infinity */
    if (!isdigit((unsigned char)digits[0]) && digits[0] != '.') {
        return false;
    }
    *out = strtod(text, &end);
    return end != text && *end == '\0' && isfinite(*out);
}

/* "12.5" to microseconds times unit_s, added to *us. */
static bool add_component(const char *number, size_t len, double unit_s, double *us)
{
    char buf[32];
    double v;

    if (len == 0 || len >= sizeof(buf) || strspn(number, "0123456789.") < len) {
        return false;
    }
    memcpy(buf, number, len);
    buf[len] = '\0';
    if (!ls_option_parse_double(buf, &v) || v < 0) {
        return false;
    }
    *us += v * unit_s * 1e6;
    return true;
}

/* P [nY] [nM] [nW] [nD] [T] [nH] [nM] [nS], each unit at most once and in this order. A year is 365
 * days, a month 30. As in Galera the T may be missing (P30S), and so may all units (zero). An M is
 * months wherever it can be. */
static bool parse_iso_period(const char *p, double *us)
{
    static const struct {
        char unit;
        bool time; /* comes after the T */
        double seconds;
    } parts[] = {{'Y', false, 365 * 86400.0},
                 {'M', false, 30 * 86400.0},
                 {'W', false, 7 * 86400.0},
                 {'D', false, 86400.0},
                 {'H', true, 3600.0},
                 {'M', true, 60.0},
                 {'S', true, 1.0}};
    const size_t count = sizeof(parts) / sizeof(parts[0]);
    size_t next = 0;
    bool time = false;

    while (*p != '\0') {
        size_t len = strspn(p, "0123456789."), i = next;

        if (toupper((unsigned char)*p) == 'T' && !time) {
            time = true;
            p++;
            continue;
        }
        while (i < count &&
               ((time && !parts[i].time) || parts[i].unit != toupper((unsigned char)p[len]))) {
            i++;
        }
        if (i == count || !add_component(p, len, parts[i].seconds, us)) {
            return false;
        }
        next = i + 1;
        p += len + 1;
        time = parts[i].time;
    }
    return true;
}

bool ls_option_parse_period_us(const char *text, int64_t *out)
{
    double us = 0;

    if (toupper((unsigned char)text[0]) == 'P') {
        if (!parse_iso_period(text + 1, &us)) {
            return false;
        }
    } else if (!add_component(text, strlen(text), 1.0, &us)) {
        return false;
    }
    if (us > 1e16) { /* beyond Galera's three centuries; also keeps the conversion defined */
        return false;
    }
    *out = (int64_t)(us + 0.5);
    return true;
}
