/* See login_memory.h. */
#include "plugin/ctl/cluster/login_memory.h"

#include "plugin/ctl/cli/text.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/thread.h"

#include <sys/param.h>

#define FIRST_PAUSE_US INT64_C(4000000)
#define LONGEST_PAUSE_US INT64_C(300000000)

static ls_mutex lock = LS_MUTEX_STATIC; /* guards the rest */
static json_t *accepted, *refusals;     /* by address; refusals is NULL without the back-off */

void ls_login_memory_accepted(const char *address, const char *account)
{
    ls_mutex_lock(&lock);
    accepted = accepted != NULL ? accepted : json_object();
    json_object_set_new_nocheck(accepted, address, json_string_nocheck(account));
    json_object_del(refusals, address);
    ls_mutex_unlock(&lock);
}

bool ls_login_memory_prefers(const char *address, const char *account)
{
    ls_mutex_lock(&lock);
    const bool prefers = ls_ctl_json_is(accepted, address, account);
    ls_mutex_unlock(&lock);
    return prefers;
}

void ls_login_memory_back_off(void)
{
    ls_mutex_lock(&lock);
    refusals = refusals != NULL ? refusals : json_object();
    ls_mutex_unlock(&lock);
}

void ls_login_memory_refused(const char *address, unsigned number, const char *error)
{
    ls_mutex_lock(&lock);
    const int64_t last_us = ls_ctl_json_number(json_object_get(refusals, address), "pause", 0);
    const int64_t pause_us = MIN(MAX(2 * last_us, FIRST_PAUSE_US), LONGEST_PAUSE_US);

    if (refusals != NULL) {
        json_object_set_new_nocheck(refusals, address,
                                    json_pack("{s:I, s:I, s:I, s:o}", "pause", (json_int_t)pause_us,
                                              "until", (json_int_t)(ls_clock_us() + pause_us),
                                              "number", (json_int_t)number, "error",
                                              ls_ctl_json_text(error)));
    }
    ls_mutex_unlock(&lock);
}

unsigned ls_login_memory_refusal(const char *address, char *error, size_t size)
{
    unsigned number = 0;

    ls_mutex_lock(&lock);
    const json_t *last = json_object_get(refusals, address);
    if (ls_clock_us() < ls_ctl_json_number(last, "until", 0)) {
        number = (unsigned)ls_ctl_json_number(last, "number", 0);
        ls_text_copy(error, size, ls_ctl_json_get(last, "error"));
    }
    ls_mutex_unlock(&lock);
    return number;
}

void ls_login_memory_retry(void)
{
    ls_mutex_lock(&lock);
    json_object_clear(refusals);
    ls_mutex_unlock(&lock);
}
