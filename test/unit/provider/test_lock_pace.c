/* When a session in GET_LOCK() asks and withdraws, by docs/operating/transparent.md. */
#include "plugin/provider/transparent/rules/lock_pace.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#define OUTSIDE LS_LOCK_STAGE_OUTSIDE
#define UNANSWERED LS_LOCK_STAGE_UNANSWERED
#define QUEUED LS_LOCK_STAGE_QUEUED
#define GRANTED LS_LOCK_STAGE_GRANTED
#define MS INT64_C(1000)
#define MOMENTS_MAX 7

static const struct row {
    const char *what;
    const char *steps; /* one letter for each moment: Ask, Withdraw, or a dot to wait */
    struct ls_lock_pace_facts moments[MOMENTS_MAX];
} rows[] = {
    {"a node that has applied all asks at once",
     "A",
     {{.stage = OUTSIDE, .applied = 5, .needed = 5}}},
    {"a paused node asks when it has resumed",
     "..A",
     {{.stage = OUTSIDE, .is_paused = true},
      {.stage = OUTSIDE, .now_us = 9000 * MS, .is_paused = true},
      {.stage = OUTSIDE, .now_us = 9001 * MS}}},
    {"its table cannot tell that a request is in vain",
     ".",
     {{.stage = OUTSIDE, .is_paused = true, .is_in_vain = true}}},
    {"nor can a stale one", ".", {{.stage = OUTSIDE, .is_table_stale = true, .is_in_vain = true}}},
    {"a stalled node asks when it has caught up",
     "..A",
     {{.stage = OUTSIDE, .needed = 5},
      {.stage = OUTSIDE, .now_us = 9000 * MS, .needed = 5},
      {.stage = OUTSIDE, .now_us = 9001 * MS, .applied = 5, .needed = 5}}},
    {"it does ask for a refusal", "A", {{.stage = OUTSIDE, .is_in_vain = true, .needed = 5}}},
    {"a busy node that keeps up asks",
     ".A",
     {{.stage = OUTSIDE, .needed = 5},
      {.stage = OUTSIDE, .now_us = 2 * MS, .applied = 5, .needed = 9}}},
    {"one that is always a second behind does not",
     "...",
     {{.stage = OUTSIDE, .needed = 5},
      {.stage = OUTSIDE, .now_us = 1000 * MS, .applied = 5, .needed = 9},
      {.stage = OUTSIDE, .now_us = 2000 * MS, .applied = 9, .needed = 15}}},
    {"a pause ends each request",
     "WWW",
     {{.stage = UNANSWERED, .is_paused = true},
      {.stage = QUEUED, .is_paused = true},
      {.stage = GRANTED, .is_paused = true, .needed = 1}}},
    {"a waiter keeps its place while its node keeps up",
     "....",
     {{.stage = QUEUED, .needed = 5},
      {.stage = QUEUED, .now_us = 400 * MS, .applied = 5, .needed = 9},
      {.stage = QUEUED, .now_us = 800 * MS, .applied = 9, .needed = 9},
      {.stage = QUEUED, .now_us = 9000 * MS, .applied = 9, .needed = 10}}},
    {"and leaves it when the node lags",
     "..W",
     {{.stage = QUEUED, .needed = 5},
      {.stage = QUEUED, .now_us = 500 * MS, .needed = 7},
      {.stage = QUEUED, .now_us = 501 * MS, .needed = 9}}},
    {"a grant is kept for half a second",
     "..W",
     {{.stage = GRANTED, .needed = 5},
      {.stage = GRANTED, .now_us = 500 * MS, .needed = 5},
      {.stage = GRANTED, .now_us = 501 * MS, .needed = 5}}},
    {"and no longer if the node advances meanwhile",
     "...W",
     {{.stage = QUEUED, .needed = 5},
      {.stage = GRANTED, .now_us = 100 * MS, .needed = 9},
      {.stage = GRANTED, .now_us = 400 * MS, .applied = 6, .needed = 9},
      {.stage = GRANTED, .now_us = 601 * MS, .applied = 8, .needed = 9}}},
    {"a request without an answer is withdrawn, and the next one gets twice the time",
     "A.W.A.W",
     {{.stage = OUTSIDE},
      {.stage = UNANSWERED, .now_us = 1000 * MS},
      {.stage = UNANSWERED, .now_us = 1001 * MS},
      {.stage = OUTSIDE, .now_us = 1500 * MS, .is_table_stale = true},
      {.stage = OUTSIDE, .now_us = 2000 * MS},
      {.stage = UNANSWERED, .now_us = 4000 * MS},
      {.stage = UNANSWERED, .now_us = 4001 * MS}}},
};

static void each_moment_gets_its_step(void **state)
{
    static const char letters[] = {
        [LS_LOCK_STEP_WAIT] = '.', [LS_LOCK_STEP_ASK] = 'A', [LS_LOCK_STEP_WITHDRAW] = 'W'};

    for (const struct row *r = rows; r < rows + sizeof(rows) / sizeof(rows[0]); r++) {
        struct ls_lock_pace pace = {};

        for (size_t i = 0; r->steps[i] != '\0'; i++) {
            const char step = letters[ls_lock_pace_step(&pace, &r->moments[i])];

            if (step != r->steps[i]) {
                fail_msg("%s: moment %zu has '%c'", r->what, i, step);
            }
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(each_moment_gets_its_step)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
