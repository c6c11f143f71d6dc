/* See batch_trial.h. */
#include "gcomm/core/batch_trial.h"

constexpr int64_t SETTLE_US = 20'000; /* a change of the period first fills or empties the queues */
constexpr int64_t STARVED_US = 100;
constexpr int64_t WAKEUP_MAX_US = 1000; /* so that one stall of the machine is soon forgotten */
#define PERIOD_WAKEUPS 36 /* a transaction waits for a CPU about so often in any case */
constexpr int64_t PERIOD_PER_OPEN_US = 500;
#define DEEP_SHARE 8  /* one entry in so many */
#define GAIN_MIN 0.05 /* at a tie, no write-set waits */
#define GAIN_MAX 0.5  /* that one trial can show */
#define GAP_MIN 2     /* windows between two trials */
#define GAP_MAX 32
#define TRIALS_MAX 4               /* a new one weighs at least as one of so many */
constexpr double OTHER_LOAD = 1.5; /* a factor beyond the noise of the windows */

static int64_t clamp(int64_t n, int64_t least, int64_t most)
{
    return n < least ? least : n > most ? most : n;
}

/* Updates is_starved. It ends below where it begins, since beats shorten the waits. */
static void note_wakeups(struct ls_batch_trial *t, const struct ls_batch_totals *end)
{
    const uint64_t count = end->wakeups - t->begin.wakeups;
    const int64_t mean_us =
        count > 0 ? (int64_t)((end->wakeup_us - t->begin.wakeup_us) / count) : 0;

    t->wakeup_us += (clamp(mean_us, 0, WAKEUP_MAX_US) - t->wakeup_us) / 4;
    t->is_starved = t->wakeup_us >= (t->is_starved ? STARVED_US * 2 / 3 : STARVED_US);
}

static bool is_deep(const struct ls_batch_totals *begin, const struct ls_batch_totals *end)
{
    const uint64_t deep = end->ordered_deep - begin->ordered_deep;

    return deep > 0 && deep * DEEP_SHARE >= end->ordered - begin->ordered;
}

/* The mean number of open transactions on this node; 0: its clients have not written. */
static double open_of(const struct ls_batch_totals *begin, const struct ls_batch_totals *end)
{
    const uint64_t open = end->open_transactions - begin->open_transactions;

    return open > 0 ? (double)open / (double)(end->submitted - begin->submitted) : 0;
}

/* The period grows with the wait for a CPU. Few clients get a shorter one, because they would soon
 * all be waiting. */
static int64_t period_of(const struct ls_batch_trial *t, const struct ls_batch_totals *end)
{
    const int64_t by_clients_us = (int64_t)(open_of(&t->begin, end) * PERIOD_PER_OPEN_US);
    const int64_t by_wakeups_us = t->wakeup_us * PERIOD_WAKEUPS;

    return clamp(by_clients_us > 0 && by_clients_us < by_wakeups_us ? by_clients_us : by_wakeups_us,
                 LS_BATCH_PERIOD_MIN_US, LS_BATCH_PERIOD_MAX_US);
}

static struct ls_batch_load load_of(const struct ls_batch_totals *begin,
                                    const struct ls_batch_totals *end)
{
    return (struct ls_batch_load){.rate = (double)(end->ordered - begin->ordered) /
                                          (double)(end->now_us - begin->now_us),
                                  .open = open_of(begin, end)};
}

/* Rates a window: the cluster's throughput, divided by the time that a local transaction is open.
 * The first shows a gain if clients never pause, and the second if they keep their own pace. By
 * Little's law, that time is proportional to the open transactions over the throughput. */
static double merit_of(const struct ls_batch_load *load)
{
    return load->rate * load->rate / (load->open > 0 ? load->open : 1);
}

static bool beats_pay(const struct ls_batch_trial *t)
{
    return t->gain > GAIN_MIN;
}

/* Adds a trial's result to the gain, and plans the next trial. */
static void judge(struct ls_batch_trial *t, const struct ls_batch_load *load)
{
    const double merit = merit_of(load);
    const bool paid = beats_pay(t);
    const double with = paid ? t->merit_before : merit, without = paid ? merit : t->merit_before;
    double gain = 2 * (with - without) / (with + without);

    gain = gain > GAIN_MAX ? GAIN_MAX : gain < -GAIN_MAX ? -GAIN_MAX : gain;
    t->trials += t->trials < TRIALS_MAX;
    t->gain += (gain - t->gain) / t->trials;
    if (beats_pay(t) != paid) {
        t->judged = t->load = *load; /* the other way is no other load */
    } else if (t->trials == 1) {
        t->judged = t->load;
    }
    const int64_t gap = t->gap;
    t->gap = (uint32_t)clamp((gain > GAIN_MIN) == paid ? gap * 4 : gap / 4, GAP_MIN, GAP_MAX);
}

static bool differs(double a, double b)
{
    return a > b * OTHER_LOAD || b > a * OTHER_LOAD;
}

/* Follows the load. Returns whether it has just become another than that of the trials. */
static bool note_load(struct ls_batch_trial *t, const struct ls_batch_load *load)
{
    t->load.rate += (load->rate - t->load.rate) / 2;
    t->load.open += (load->open - t->load.open) / 2;
    return t->trials > 0 &&
           (differs(t->load.rate, t->judged.rate) || differs(t->load.open + 1, t->judged.open + 1));
}

static void end_window(struct ls_batch_trial *t, const struct ls_batch_totals *end)
{
    note_wakeups(t, end);
    const bool is_candidate = t->is_starved && is_deep(&t->begin, end);
    const struct ls_batch_load load = load_of(&t->begin, end);
    const bool has_changed = !t->is_trying && note_load(t, &load);

    if (has_changed) {
        t->trials = t->gap = 0;
        t->load = load;
    } else if (t->is_trying && is_candidate) {
        judge(t, &load);
    }
    /* A window counts if it had the period that a candidate gets, so not the first of a load. */
    const bool is_baseline =
        is_candidate && !t->is_trying && !has_changed && (t->period_us != 0) == beats_pay(t);
    t->windows = t->is_trying ? 0 : t->windows + is_baseline;
    t->is_trying = is_baseline && t->windows > t->gap;
    t->merit_before = merit_of(&load);
    t->period_us = is_candidate && beats_pay(t) != t->is_trying ? period_of(t, end) : 0;
}

void ls_batch_trial_step(struct ls_batch_trial *t, const struct ls_batch_totals *totals)
{
    if (totals->now_us - t->begin.now_us <
        (t->is_settled ? LS_BATCH_WINDOW_US - SETTLE_US : SETTLE_US)) {
        return;
    }
    if (t->is_settled) {
        end_window(t, totals);
    }
    t->is_settled = !t->is_settled;
    t->begin = *totals;
}
