/* See moment.h. */
#include "plugin/ctl/cli/moment.h"

#include "plugin/ctl/os/date.h"
#include "wsrep/os/clock.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

constexpr int DAY_S = 86'400;

int64_t ls_moment_now(void)
{
    return ls_clock_wall_ms() / 1000;
}

struct ls_ctl_short ls_moment_text(int64_t time_s)
{
    struct ls_date d = ls_date_local(time_s);
    unsigned minutes = (unsigned)abs(d.offset_s) / 60;
    struct ls_ctl_short out;

    snprintf(out.text, sizeof(out.text), "%04u-%02u-%02u %02u:%02u:%02u%c%02u:%02u",
             (unsigned)d.year % 10000, (unsigned)d.month % 100, (unsigned)d.day % 100,
             (unsigned)d.hour % 100, (unsigned)d.minute % 100, (unsigned)d.second % 100,
             d.offset_s < 0 ? '-' : '+', minutes / 60 % 100, minutes % 60);
    return out;
}

static void skip_spaces(const char **at)
{
    while (isspace((unsigned char)**at)) {
        (*at)++;
    }
}

static bool take(const char **at, const char *word)
{
    size_t size = strlen(word);

    skip_spaces(at);
    if (strncasecmp(*at, word, size) != 0) {
        return false;
    }
    *at += size;
    return true;
}

static bool is_end(const char **at)
{
    skip_spaces(at);
    return **at == '\0';
}

static bool take_number(const char **at, int digits, int64_t *out)
{
    skip_spaces(at);
    const char *start = *at;
    for (*out = 0; isdigit((unsigned char)**at) && *at - start < digits; (*at)++) {
        *out = *out * 10 + (**at - '0');
    }
    return *at > start;
}

/* Any beginning of a unit's name, and "mins", "secs" and "hrs". */
static int64_t take_unit(const char **at)
{
    static const struct {
        const char *name;
        int64_t s;
    } units[] = {{"seconds", 1},  {"secs", 1},   {"minutes", 60}, {"mins", 60},
                 {"hours", 3600}, {"hrs", 3600}, {"days", DAY_S}, {"weeks", 7 * DAY_S}};
    size_t size = 0;

    skip_spaces(at);
    while (isalpha((unsigned char)(*at)[size])) {
        size++;
    }
    for (size_t i = 0; size > 0 && i < sizeof(units) / sizeof(units[0]); i++) {
        if (strncasecmp(*at, units[i].name, size) == 0) {
            *at += size;
            return units[i].s;
        }
    }
    return 0;
}

static bool parse_age(const char *at, int64_t *age_s)
{
    int64_t count, unit = 0;

    take(&at, "-");
    for (*age_s = 0; take_number(&at, 7, &count) && *age_s < INT32_MAX; *age_s += count * unit) {
        if ((unit = take_unit(&at)) == 0) {
            return false;
        }
    }
    take(&at, "ago");
    return unit != 0 && is_end(&at);
}

static bool take_day(const char **at, int64_t now_s, struct ls_date *d)
{
    int64_t noon_s;

    *d = ls_date_local(now_s);
    if (take(at, "yesterday")) {
        ls_date_to_unix(
            &(struct ls_date){.year = d->year, .month = d->month, .day = d->day, .hour = 12},
            &noon_s);
        *d = ls_date_utc(noon_s - DAY_S);
        return true;
    }
    if (ls_date_take(at, " %Y - %m - %d", d) || ls_date_take(at, " %Y / %m / %d", d)) {
        take(at, "T");
        return true;
    }
    return take(at, "today");
}

/* A fraction of a second is dropped: the log has none. */
static bool take_clock(const char **at, struct ls_date *d)
{
    const bool has_minutes =
        ls_date_take(at, " %H : %M : %S", d) || ls_date_take(at, " %H : %M", d);
    int64_t fraction;

    if ((!has_minutes && !ls_date_take(at, " %H", d)) ||
        (take(at, ".") && !take_number(at, 9, &fraction))) {
        return false;
    }
    bool am = take(at, "am"), pm = !am && take(at, "pm");
    if (!am && !pm) {
        return has_minutes;
    }
    bool valid = d->hour >= 1 && d->hour <= 12;
    d->hour = d->hour % 12 + (pm ? 12 : 0);
    return valid;
}

static bool take_zone(const char **at, int *offset_s)
{
    bool named = take(at, "Z") || take(at, "UTC") || take(at, "GMT");
    int sign = take(at, "+") ? 1 : take(at, "-") ? -1 : 0;
    int64_t hours = 0, minutes = 0;

    if (sign != 0 && !take_number(at, 2, &hours)) {
        return false;
    }
    if (sign != 0) {
        take(at, ":");
        take_number(at, 2, &minutes);
    }
    *offset_s = sign * (int)(hours * 3600 + minutes * 60);
    return (named || sign != 0) && hours <= 14 && minutes < 60;
}

/* Tries the zone's offsets of the day before and the day after. */
static enum ls_rc resolve_local(const char *text, int64_t as_utc_s, int64_t *out,
                                struct ls_error *err)
{
    int before = ls_date_local(as_utc_s - DAY_S).offset_s;
    int after = ls_date_local(as_utc_s + DAY_S).offset_s;
    bool by_before = ls_date_local(as_utc_s - before).offset_s == before;
    bool by_after = ls_date_local(as_utc_s - after).offset_s == after;

    if (before != after && by_before == by_after) {
        return ls_error_set(err, LS_E_INVAL,
                            "'%.100s' occurs twice or never in this time zone. Add the offset from "
                            "UTC, as in +01:00",
                            text);
    }
    *out = as_utc_s - (by_before ? before : after);
    return LS_OK;
}

enum ls_rc ls_moment_parse(const char *text, int64_t now_s, int64_t *out, struct ls_error *err)
{
    const char *at = text;
    struct ls_date d;
    int64_t age_s = 0;

    if ((take(&at, "now") && is_end(&at)) || parse_age(text, &age_s)) {
        *out = now_s - age_s;
        return LS_OK;
    }
    at = text;
    if (take(&at, "@") && take_number(&at, 11, out) && is_end(&at)) {
        return LS_OK;
    }
    at = text;
    bool has_day = take_day(&at, now_s, &d);
    d.hour = d.minute = d.second = d.offset_s = 0;
    bool valid = (has_day && is_end(&at)) || take_clock(&at, &d);
    bool local = is_end(&at);
    if (!valid || d.year < 1970 || (!local && !take_zone(&at, &d.offset_s)) || !is_end(&at) ||
        !ls_date_to_unix(&d, out)) {
        return ls_error_set(err, LS_E_INVAL,
                            "'%.100s' is not a valid time. Write it like 14:05, 2026-03-01 "
                            "14:05:30+01:00 or 10 minutes ago",
                            text);
    }
    return local ? resolve_local(text, *out, out, err) : LS_OK;
}

bool ls_seqnos_parse(const char *text, int64_t *first, int64_t *last)
{
    if (!take_number(&text, 18, first) || *first == 0) {
        return false;
    }
    *last = *first;
    if ((take(&text, "-") || take(&text, "..")) && !take_number(&text, 18, last)) {
        *last = INT64_MAX;
    }
    return is_end(&text) && *last >= *first;
}
