/* Only a series of checks counts, so that an operator's single request does not. */
#include "plugin/provider/stats/proxy_checks.h"

#include "wsrep/os/clock.h"

#include <stdatomic.h>

constexpr int64_t GAP_US = 3'000'000; /* a longer one ends a series */
constexpr int64_t SERIES_US = 900'000;

/* The server loads one provider at a time. */
static _Atomic int64_t first_us, last_us;

void ls_proxy_checks_note(void)
{
    int64_t now_us = ls_clock_us();

    if (now_us - atomic_load(&last_us) > GAP_US) {
        atomic_store(&first_us, now_us);
    }
    atomic_store(&last_us, now_us);
}

bool ls_proxy_checks_are_steady(void)
{
    int64_t last = atomic_load(&last_us);

    return ls_clock_us() - last <= GAP_US && last - atomic_load(&first_us) >= SERIES_US;
}
