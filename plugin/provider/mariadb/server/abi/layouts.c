/* Lets one connection of the provider time out on a lock of another. That leaves a status in its
 * MDL_wait, and raises an error through its Internal_error_handler. */
#include "plugin/provider/mariadb/server/abi/layouts.h"

#include "plugin/provider/mariadb/server/abi/connection_fields.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/locks/table_locks.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/provider/mariadb/server/sql/nested_sql.h"
#include "plugin/server/constants.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/thread.h"

#include <string.h>

#define SAMPLE "#lockstep-layouts"
constexpr int64_t WAIT_US = 1000;
#define SPARE_WORDS 8

/* An Internal_error_handler, with space for fields that the server might have added. */
struct handler {
    const void *functions;
    void *outer;
    void *spare[SPARE_WORDS];
    bool has_seen_timeout;
};

static bool note(struct handler *h, void *thd, unsigned code, const char *state, const int *level)
{
    h->has_seen_timeout |= thd == ls_symbols.current() && code == LS_ER_LOCK_WAIT_TIMEOUT &&
                           *level == LS_WARN_LEVEL_ERROR;
    return true;
}

static bool ignore(struct handler *h, void *thd, unsigned code, const char *state, const int *level)
{
    return true;
}

/* The adapter's handlers have handle_condition() in each of the first three slots. */
static typeof(note) *const functions[] = {note, note, note, ignore, ignore, ignore, ignore, ignore};

static bool is_as_expected(bool is, const char *type)
{
    if (!is) {
        ls_warn("The layout of %s in this server is unknown, so Lockstep does not use it. See "
                "lockstep_server_missing for what is lost, and use a supported MariaDB release",
                type);
    }
    return is;
}

static bool is_plain_handler(const struct handler *h)
{
    static void *const untouched[SPARE_WORDS];

    return h->has_seen_timeout &&
           memcmp((const void *)h->spare, (const void *)untouched, sizeof(untouched)) == 0;
}

static void wait_in_vain(void)
{
    (void)ls_table_locks_take(SAMPLE, SAMPLE, LS_TABLE_LOCK_WRITE, WAIT_US);
    ls_table_locks_release(SAMPLE, SAMPLE, LS_TABLE_LOCK_WRITE);
}

/* MariaDB 12.3 clears the status after each wait, and not before it. So it clears one that we have
 * put in the right place. */
static bool is_cleared_by_wait(volatile int *status)
{
    *status = LS_MDL_WAIT_TIMEOUT;
    wait_in_vain();
    const bool is_cleared = *status == 0;
    *status = 0;
    return is_cleared;
}

/* Zeroes are an MDL_wait without a status, so the server shows on them where it keeps that. */
static bool begins_with_timed_out_wait(int *context)
{
    alignas(max_align_t) int wait[LS_MDL_WAIT_INTS_MAX] = {};
    size_t i = 0;

    (void)ls_symbols.end_wait(wait, LS_MDL_WAIT_TIMEOUT);
    while (i < LS_MDL_WAIT_INTS_MAX && wait[i] != LS_MDL_WAIT_TIMEOUT) {
        i++;
    }
    return i < LS_MDL_WAIT_INTS_MAX && (context[i] == LS_MDL_WAIT_TIMEOUT ||
                                        (context[i] == 0 && is_cleared_by_wait(&context[i])));
}

static void time_out(void *connection)
{
    struct ls_symbols *s = &ls_symbols;
    struct handler h = {.functions = (const void *)functions};
    const bool has_handlers = s->push_handler != NULL && s->pop_handler != NULL;

    if (has_handlers) {
        s->push_handler(connection, &h);
    }
    wait_in_vain();
    if (has_handlers && !is_as_expected(s->pop_handler(connection) == &h && is_plain_handler(&h),
                                        "Internal_error_handler")) {
        s->push_handler = NULL;
    }
    if (s->end_wait != NULL &&
        !is_as_expected(begins_with_timed_out_wait(s->lock_context(connection)), "MDL_context")) {
        s->end_wait = NULL;
    }
}

struct job {
    void (*run)(void *connection);
};

static void *attach_and_run(void *job)
{
    struct ls_own_connection c;

    if (ls_table_locks_attach(&c)) {
        ((struct job *)job)->run(c.connection);
    }
    ls_own_connection_detach(&c);
    return NULL;
}

/* A thread has only one connection. */
static void run_in_new_connection(void (*run)(void *connection))
{
    struct job job = {run};
    ls_thread thread;

    if (ls_thread_start(&thread, "ls-layouts", attach_and_run, &job)) {
        ls_thread_join(thread);
    }
}

static void verify(void *connection)
{
    struct ls_symbols *s = &ls_symbols;

    ls_connection_fields_find(connection);
    if (s->begin_runnable != NULL && s->begin_statement != NULL && s->end_statement != NULL &&
        !is_as_expected(ls_nested_objects_fit(), "Prepared_statement")) {
        s->begin_statement = NULL;
    }
    if (ls_table_locks_take(SAMPLE, SAMPLE, LS_TABLE_LOCK_NO_WRITE, 0)) {
        run_in_new_connection(time_out);
        ls_table_locks_release(SAMPLE, SAMPLE, LS_TABLE_LOCK_NO_WRITE);
    }
}

void ls_layouts_verify(void)
{
    if (ls_table_locks_known()) {
        run_in_new_connection(verify);
    } else {
        ls_connection_fields_find(ls_server_connection());
    }
}
