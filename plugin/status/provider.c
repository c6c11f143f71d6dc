/* Finds the provider that the server has loaded, and reads its status. */
#include "plugin/status/provider.h"

#include <dlfcn.h>
#include <link.h>
#include <stdlib.h>
#include <string.h>

/* Paths of what is loaded, one behind the other, each with its NUL. */
struct paths {
    char text[32768];
    size_t used;
};

/* Inside of the loader's lock: nothing may be opened here. */
static int note_path(struct dl_phdr_info *info, size_t size, void *arg)
{
    struct paths *p = arg;
    size_t n = info->dlpi_name != NULL ? strlen(info->dlpi_name) + 1 : 0;

    (void)size;
    if (n > 1 && n <= sizeof(p->text) - p->used) {
        memcpy(p->text + p->used, info->dlpi_name, n);
        p->used += n;
    }
    return 0;
}

/* Asks the one that has the symbol. Held open meanwhile, so that the server cannot unload it. */
static int ask_one(const char *path, const char *symbol, int (*use)(void *fn, void *ctx), void *ctx)
{
    void *handle = dlopen(path, RTLD_LAZY | RTLD_NOLOAD);
    int rc = -1;

    if (handle == NULL) {
        return -1;
    }
    void *fn = dlsym(handle, symbol);
    if (fn != NULL) {
        rc = use(fn, ctx);
    }
    dlclose(handle);
    return rc;
}

static int ask(const char *symbol, int (*use)(void *fn, void *ctx), void *ctx)
{
    struct paths *paths = malloc(sizeof(*paths));
    int rc = -1;

    if (paths == NULL) {
        return -1;
    }
    paths->used = 0;
    dl_iterate_phdr(note_path, paths);
    for (size_t at = 0; at < paths->used && rc != 0; at += strlen(paths->text + at) + 1) {
        rc = ask_one(paths->text + at, symbol, use, ctx);
    }
    free(paths);
    return rc;
}

struct each {
    void (*fn)(void *ctx, const char *name, const char *value);
    void *ctx;
    enum lockstep_rows which;
};

static int use_status(void *fn, void *ctx)
{
    const struct each *each = ctx;
    struct lockstep_status *status = calloc(1, sizeof(*status));
    lockstep_status_fn read = NULL;

    memcpy(&read, &fn, sizeof(fn));
    const int rc = status != NULL ? read(status) : -1;
    for (size_t i = 0; rc == 0 && i < status->count; i++) {
        each->fn(each->ctx, status->vars[i].name, status->vars[i].value);
    }
    free(status);
    return rc;
}

int status_each_value(void (*fn)(void *ctx, const char *name, const char *value), void *ctx)
{
    struct each each = {.fn = fn, .ctx = ctx};

    return ask(LOCKSTEP_STATUS_SYMBOL, use_status, &each);
}

int status_each_further_value(void (*fn)(void *ctx, const char *name, const char *value), void *ctx)
{
    struct each each = {.fn = fn, .ctx = ctx};

    return ask(LOCKSTEP_MORE_STATUS_SYMBOL, use_status, &each);
}

static int use_variables(void *fn, void *ctx)
{
    const struct each *each = ctx;
    lockstep_variables_fn read = NULL;

    memcpy(&read, &fn, sizeof(fn));
    return read(each->fn, each->ctx);
}

int status_each_variable(void (*fn)(void *ctx, const char *name, const char *value), void *ctx)
{
    struct each each = {.fn = fn, .ctx = ctx};

    return ask(LOCKSTEP_VARIABLES_SYMBOL, use_variables, &each);
}

static int use_rows(void *fn, void *ctx)
{
    const struct each *each = ctx;
    lockstep_rows_fn read = NULL;

    memcpy(&read, &fn, sizeof(fn));
    return read(each->which, each->fn, each->ctx);
}

int status_each_row(enum lockstep_rows which,
                    void (*fn)(void *ctx, const char *name, const char *value), void *ctx)
{
    struct each each = {.fn = fn, .ctx = ctx, .which = which};

    return ask(LOCKSTEP_ROWS_SYMBOL, use_rows, &each);
}

static int use_health_port(void *fn, void *ctx)
{
    lockstep_health_port_fn announce = NULL;

    memcpy(&announce, &fn, sizeof(fn));
    return announce(*(const unsigned *)ctx);
}

static int use_proxy_check(void *fn, void *ctx)
{
    lockstep_proxy_check_fn note = NULL;

    (void)ctx;
    memcpy(&note, &fn, sizeof(fn));
    return note();
}

static int use_proxies(void *fn, void *ctx)
{
    lockstep_proxies_fn note = NULL;

    memcpy(&note, &fn, sizeof(fn));
    return note(*(const char **)ctx);
}

int status_note_proxy_check(const char *addresses)
{
    (void)ask(LOCKSTEP_PROXIES_SYMBOL, use_proxies, (void *)&addresses);
    return ask(LOCKSTEP_PROXY_CHECK_SYMBOL, use_proxy_check, NULL);
}

int status_announce_health_port(unsigned port)
{
    return ask(LOCKSTEP_HEALTH_PORT_SYMBOL, use_health_port, &port);
}

static int use_guard(void *fn, void *ctx)
{
    lockstep_guard_fn begin = NULL;

    memcpy(&begin, &fn, sizeof(fn));
    *(const struct lockstep_guard **)ctx = begin();
    return *(const struct lockstep_guard **)ctx != NULL ? 0 : -1;
}

const struct lockstep_guard *status_begin_guard(void)
{
    const struct lockstep_guard *guard = NULL;

    (void)ask(LOCKSTEP_GUARD_SYMBOL, use_guard, (void *)&guard);
    return guard;
}

static int keep_function(void *fn, void *ctx)
{
    memcpy(ctx, &fn, sizeof(fn));
    return 0;
}

lockstep_guard_text_fn status_find_guard_text(void)
{
    lockstep_guard_text_fn fn = NULL;

    (void)ask(LOCKSTEP_GUARD_TEXT_SYMBOL, keep_function, (void *)&fn);
    return fn;
}

lockstep_guard_query_fn status_find_guard_query(void)
{
    lockstep_guard_query_fn fn = NULL;

    (void)ask(LOCKSTEP_GUARD_QUERY_SYMBOL, keep_function, (void *)&fn);
    return fn;
}
