/* See mapping.h. The handler takes no lock: it walks a list whose nodes are reused, never freed. */
#include "wsrep/os/mapping.h"

#include <errno.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

struct range {
    struct range *next;
    _Atomic uintptr_t start; /* 0: unused */
    _Atomic size_t size;
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct range *_Atomic ranges;
static size_t guarded;
static bool installed;
static uintptr_t page_bytes;
static struct sigaction former;

static bool is_guarded(uintptr_t address)
{
    for (struct range *r = ranges; r != NULL; r = r->next) {
        uintptr_t start = r->start;

        if (start != 0 && address - start < r->size && r->start == start) {
            return true;
        }
    }
    return false;
}

static void on_fault(int signal, siginfo_t *info, void *context)
{
    int saved = errno;
    uintptr_t address = (uintptr_t)info->si_addr;

    (void)context;
    if (info->si_code <= 0 || !is_guarded(address) ||
        mmap((char *)info->si_addr - address % page_bytes, page_bytes, PROT_READ,
             MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED, -1, 0) == MAP_FAILED) {
        /* A fault is raised again by its instruction; a signal from a process is not. */
        sigaction(signal, &former, NULL);
        if (info->si_code <= 0) {
            (void)raise(signal);
        }
    }
    errno = saved;
}

static void install(void)
{
    struct sigaction action = {.sa_sigaction = on_fault, .sa_flags = SA_SIGINFO | SA_ONSTACK};

    page_bytes = (uintptr_t)sysconf(_SC_PAGESIZE);
    installed = sigaction(SIGBUS, &action, &former) == 0;
}

/* The library may be unloaded next. A handler that another has installed since stays. */
static void uninstall(void)
{
    struct sigaction now;

    if (sigaction(SIGBUS, NULL, &now) == 0 && now.sa_sigaction == on_fault) {
        sigaction(SIGBUS, &former, NULL);
    }
    installed = false;
}

static struct range *find(uintptr_t start)
{
    struct range *r = ranges;

    while (r != NULL && r->start != start) {
        r = r->next;
    }
    return r;
}

bool ls_mapping_guard(const void *map, size_t size)
{
    pthread_mutex_lock(&lock);
    struct range *r = find(0);
    if (r == NULL && (r = calloc(1, sizeof(*r))) != NULL) {
        r->next = ranges;
        ranges = r;
    }
    if (r != NULL) {
        r->size = size;
        r->start = (uintptr_t)map;
        guarded++;
    }
    if (r != NULL && !installed) {
        install();
    }
    pthread_mutex_unlock(&lock);
    return r != NULL;
}

void ls_mapping_release(const void *map)
{
    pthread_mutex_lock(&lock);
    struct range *r = find((uintptr_t)map);
    if (r != NULL) {
        r->start = 0;
        if (--guarded == 0) {
            uninstall();
        }
    }
    pthread_mutex_unlock(&lock);
}
