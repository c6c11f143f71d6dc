/* Times and seqnos as people type them. */
#ifndef LS_CTL_CLI_MOMENT_H
#define LS_CTL_CLI_MOMENT_H

#include "plugin/ctl/cli/text.h"
#include "wsrep/base/error.h"

#define LS_MOMENT_HELP                                                                             \
    "A TIME is `14:05`, `yesterday 9:30pm`, `2026-03-01 14:05:30`, the same with `Z` or "          \
    "`+01:00`, `10 minutes ago`, `2h` or `@UNIXTIME`. A time without a zone is in this machine's " \
    "zone. A transaction's time is that at which its last statement began, in whole seconds by "   \
    "its origin's clock."

int64_t ls_moment_now(void);
/* A local time that a change of daylight saving time skips or repeats is an error. */
enum ls_rc ls_moment_parse(const char *text, int64_t now_s, int64_t *out, struct ls_error *err);
/* "2026-03-01 14:05:30+01:00", which the above reads. */
struct ls_ctl_short ls_moment_text(int64_t time_s);

/* "7", "7-9", "7..9" or "7-". *last is INT64_MAX for the last form. */
bool ls_seqnos_parse(const char *text, int64_t *first, int64_t *last);

#endif
