/* See date.h. */
#include "plugin/ctl/os/date.h"

#include <ctype.h>
#include <time.h>

static struct ls_date date_of(const struct tm *t)
{
    return (struct ls_date){t->tm_year + 1900, t->tm_mon + 1, t->tm_mday,       t->tm_hour,
                            t->tm_min,         t->tm_sec,     (int)t->tm_gmtoff};
}

struct ls_date ls_date_local(int64_t unix_s)
{
    struct tm t = {};

    localtime_r(&(time_t){unix_s}, &t);
    return date_of(&t);
}

struct ls_date ls_date_utc(int64_t unix_s)
{
    struct tm t = {};

    gmtime_r(&(time_t){unix_s}, &t);
    return date_of(&t);
}

static struct tm tm_of(const struct ls_date *d)
{
    return (struct tm){.tm_year = d->year - 1900,
                       .tm_mon = d->month - 1,
                       .tm_mday = d->day,
                       .tm_hour = d->hour,
                       .tm_min = d->minute,
                       .tm_sec = d->second};
}

bool ls_date_take(const char **at, const char *format, struct ls_date *d)
{
    struct tm t = tm_of(d);
    const char *end = strptime(*at, format, &t);

    if (end == NULL || isdigit((unsigned char)*end)) {
        return false;
    }
    *d = date_of(&t);
    *at = end;
    return true;
}

bool ls_date_to_unix(const struct ls_date *d, int64_t *unix_s)
{
    struct tm t = tm_of(d);

    *unix_s = timegm(&t) - d->offset_s;
    return t.tm_mon == d->month - 1 && t.tm_mday == d->day && t.tm_hour == d->hour &&
           t.tm_min == d->minute && t.tm_sec == d->second;
}
