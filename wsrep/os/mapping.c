/* See mapping.h. The handler takes no lock: it walks a list whose nodes are reused, never freed. */
#include "wsrep/os/mapping.h"

#include <errno.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/uio.h>
#include <unistd.h>

constexpr size_t BROUGHT_IN_BYTES = 1 << 20; /* more than the kernel copies in one step */

struct range {
    struct range *next;
    _Atomic uintptr_t start; /* 0: unused */
    _Atomic size_t size;
    enum ls_fault kind;
    ls_fault_server *serve; /* NULL: it is only guarded */
    void *ctx;
};

static struct handler {
    int signal;
    _Atomic size_t ranges;
    bool installed;
    struct sigaction former;
    atomic_bool former_has_run;
} handlers[LS_FAULT_KINDS] = {[LS_FAULT_OF_FILE] = {.signal = SIGBUS},
                              [LS_FAULT_OF_ACCESS] = {.signal = SIGSEGV}};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct range *_Atomic ranges;
static uintptr_t page_bytes;

static const struct range *range_of(uintptr_t address)
{
    for (struct range *r = ranges; r != NULL; r = r->next) {
        uintptr_t start = r->start;

        if (start != 0 && address - start < r->size && r->start == start) {
            return r;
        }
    }
    return NULL;
}

static bool provide_page(enum ls_fault kind, char *at)
{
    const struct range *r = range_of((uintptr_t)at);

    if (r == NULL || r->kind != kind) {
        return false;
    }
    if (r->serve != NULL) {
        r->serve(r->ctx, (uintptr_t)at - r->start);
        return true;
    }
    return mmap(at - (uintptr_t)at % page_bytes, page_bytes, PROT_READ,
                MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED, -1, 0) != MAP_FAILED;
}

/* Calls the former handler as the kernel would. Ours stays installed, because other threads go on
 * using their mappings while the server prints its stack. */
static void call_former(const struct handler *h, siginfo_t *info, void *context)
{
    sigset_t own;

    sigemptyset(&own);
    sigaddset(&own, h->signal);
    if ((h->former.sa_flags & SA_NODEFER) != 0) {
        pthread_sigmask(SIG_UNBLOCK, &own, NULL);
    }
    pthread_sigmask(SIG_BLOCK, &h->former.sa_mask, NULL);
    if ((h->former.sa_flags & SA_SIGINFO) != 0) {
        h->former.sa_sigaction(h->signal, info, context);
    } else {
        h->former.sa_handler(h->signal);
    }
}

/* Gives a signal that is not ours the effect that it would have without our handler. */
static void pass_on(struct handler *h, siginfo_t *info, void *context)
{
    const bool is_sent = info->si_code <= 0;
    const bool runs_once = ((unsigned)h->former.sa_flags & SA_RESETHAND) != 0;

    if (h->former.sa_handler == SIG_IGN && is_sent) {
        return;
    }
    if (h->former.sa_handler != SIG_DFL && h->former.sa_handler != SIG_IGN &&
        !(runs_once && atomic_exchange(&h->former_has_run, true))) {
        call_former(h, info, context);
        return;
    }
    /* A fault is raised again by its instruction; a signal from a process is not. */
    sigaction(h->signal, &(struct sigaction){.sa_handler = SIG_DFL}, NULL);
    if (is_sent) {
        (void)raise(h->signal);
    }
}

static void on_fault(int signal, siginfo_t *info, void *context)
{
    const enum ls_fault kind = signal == SIGBUS ? LS_FAULT_OF_FILE : LS_FAULT_OF_ACCESS;
    int saved = errno;

    if (info->si_code <= 0 || !provide_page(kind, info->si_addr)) {
        pass_on(&handlers[kind], info, context);
    }
    errno = saved;
}

static void install(struct handler *h)
{
    struct sigaction action = {.sa_sigaction = on_fault, .sa_flags = SA_SIGINFO | SA_ONSTACK};

    if (page_bytes == 0) {
        page_bytes = (uintptr_t)sysconf(_SC_PAGESIZE);
    }
    h->former_has_run = false;
    h->installed = sigaction(h->signal, &action, &h->former) == 0;
}

/* The library may be unloaded next. A handler that another has installed since stays. */
static void uninstall(struct handler *h)
{
    struct sigaction now;

    if (sigaction(h->signal, NULL, &now) == 0 && now.sa_sigaction == on_fault) {
        sigaction(h->signal, &h->former, NULL);
    }
    h->installed = false;
}

static struct range *find(uintptr_t start)
{
    struct range *r = ranges;

    while (r != NULL && r->start != start) {
        r = r->next;
    }
    return r;
}

bool ls_mapping_serve(const void *map, size_t size, enum ls_fault kind, ls_fault_server *serve,
                      void *ctx)
{
    pthread_mutex_lock(&lock);
    struct range *r = find(0);
    if (r == NULL && (r = calloc(1, sizeof(*r))) != NULL) {
        r->next = ranges;
        ranges = r;
    }
    if (r != NULL) {
        r->kind = kind;
        r->serve = serve;
        r->ctx = ctx;
        r->size = size;
        r->start = (uintptr_t)map;
        handlers[kind].ranges++;
    }
    if (r != NULL && !handlers[kind].installed) {
        install(&handlers[kind]);
    }
    pthread_mutex_unlock(&lock);
    return r != NULL;
}

bool ls_mapping_guard(const void *map, size_t size)
{
    return ls_mapping_serve(map, size, LS_FAULT_OF_FILE, NULL, NULL);
}

void ls_mapping_release(const void *map)
{
    pthread_mutex_lock(&lock);
    struct range *r = find((uintptr_t)map);
    if (r != NULL) {
        r->start = 0;
        if (--handlers[r->kind].ranges == 0) {
            uninstall(&handlers[r->kind]);
        }
    }
    pthread_mutex_unlock(&lock);
}

bool ls_mapping_is_paged(const void *address)
{
    const struct range *r =
        handlers[LS_FAULT_OF_ACCESS].ranges > 0 ? range_of((uintptr_t)address) : NULL;

    return r != NULL && r->kind == LS_FAULT_OF_ACCESS;
}

static void touch_pages(volatile uint8_t *at, size_t size, bool for_writing)
{
    for (size_t i = 0; i < size; i += page_bytes - (uintptr_t)(at + i) % page_bytes) {
        const uint8_t byte = at[i];

        if (for_writing) {
            at[i] = byte;
        }
    }
}

bool ls_mapping_bring_in(const struct iovec *buffers, size_t count, bool for_writing)
{
    size_t left = errno == EFAULT ? BROUGHT_IN_BYTES : 0;
    bool any = false;

    for (size_t i = 0; i < count && left > 0; i++) {
        const struct range *r = range_of((uintptr_t)buffers[i].iov_base);
        const size_t size = buffers[i].iov_len < left ? buffers[i].iov_len : left;

        if (r != NULL && r->serve != NULL) {
            touch_pages(buffers[i].iov_base, size, for_writing);
            left -= size;
            any = true;
        }
    }
    return any;
}
