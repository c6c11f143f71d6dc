/* Dates for users, in the machine's time zone. */
#ifndef LS_CTL_OS_DATE_H
#define LS_CTL_OS_DATE_H

#include <stdint.h>

struct ls_date {
    int year, month, day, hour, minute, second;
    int offset_s; /* east of UTC */
};

struct ls_date ls_date_local(int64_t unix_s);
struct ls_date ls_date_utc(int64_t unix_s);
/* Reads the text at *at by a format of strptime(), sets the fields that the format names, and moves
 * *at on. False, with nothing changed: the text does not fit, or a further digit follows. */
bool ls_date_take(const char **at, const char *format, struct ls_date *d);
/* False: there is no such date. */
bool ls_date_to_unix(const struct ls_date *d, int64_t *unix_s);

#endif
