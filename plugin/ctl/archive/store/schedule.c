/* See schedule.h. */
#include "plugin/ctl/archive/store/schedule.h"

#include "plugin/ctl/cli/arguments.h"
#include "plugin/ctl/os/date.h"

#include <ctype.h>
#include <stdlib.h>

constexpr int64_t SECOND_US = 1'000'000;
constexpr int DAY_S = 86'400;

struct ls_plan ls_plan = {.every_us = -1, .full_every_us = -1, .test_every_us = -1, .keep_us = -1};

/* Seconds since midnight; -1 if it is no time of day. */
static int64_t parse_time_of_day(const char *text)
{
    char *end;
    long hour = strtol(text, &end, 10);

    if (!isdigit((unsigned char)text[0]) || *end != ':' || !isdigit((unsigned char)end[1])) {
        return -1;
    }
    long minute = strtol(end + 1, &end, 10);
    return *end == '\0' && hour < 24 && minute < 60 ? (hour * 60 + minute) * 60 : -1;
}

static void set_default(int64_t *us, int64_t days)
{
    *us = *us >= 0 ? *us : days * DAY_S * SECOND_US;
}

enum ls_rc ls_plan_read(struct ls_error *err)
{
    static const struct ls_ctl_option options[] = {LS_PLAN_OPTIONS, {0}};
    enum ls_rc rc = ls_ctl_options_from_files(options, err);

    set_default(&ls_plan.every_us, 1);
    set_default(&ls_plan.full_every_us, 7);
    set_default(&ls_plan.test_every_us, 7);
    ls_plan.at = ls_plan.at != NULL ? ls_plan.at : "02:00";
    if (rc == LS_OK && parse_time_of_day(ls_plan.at) < 0) {
        return ls_error_set(err, LS_E_INVAL,
                            "backup-at needs a time of day such as 02:00, not '%s'", ls_plan.at);
    }
    return rc == LS_OK && ls_plan.every_us < SECOND_US
               ? ls_error_set(err, LS_E_INVAL, "backup-every needs a time such as 6h or 1d")
               : rc;
}

int64_t ls_plan_proposed_s(void)
{
    return ls_plan.keep_us >= ls_plan.every_us ? ls_plan.keep_us / SECOND_US : 0;
}

int64_t ls_plan_last_due(int64_t now_s)
{
    int64_t first_s = parse_time_of_day(ls_plan.at) - ls_date_local(now_s).offset_s;

    return now_s - (now_s - first_s) % (ls_plan.every_us / SECOND_US);
}
