/* The series of MariaDB that are patched by default. The provider has a row for each in series.h,
 * and lockstepctl tells by this list what a server will do before it runs. */
#ifndef LS_RECORDS_TESTED_SERIES_H
#define LS_RECORDS_TESTED_SERIES_H

#define LS_SERIES_NAMES "10.11, 11.4, 11.8 or 12.3" /* for messages */

/* number: 1011 for 10.11. */
[[nodiscard]] static inline bool ls_series_is_tested(long number)
{
    return number == 1011 || number == 1104 || number == 1108 || number == 1203;
}

#endif
