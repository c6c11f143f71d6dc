/* Keeps the writer off the disk when it reads for another node (rule 43). Internal to the log;
 * ls_log_prepare() and its companions are declared in log.h.
 *
 * What was written within the last one or two seconds is *fresh*, and read through the mapping.
 * Everything older, and every large payload, is read by a thread into a batch (batch.h). Batches
 * stay while they are used, within a limit. All state here is the writer's own. */
#ifndef LS_LOG_PREFETCH_H
#define LS_LOG_PREFETCH_H

#include "gcomm/log/batch.h"
#include "wsrep/os/thread.h"

/* Runs one read of batch.h at a time for the writer. */
struct ls_read_thread {
    struct ls_log *log;
    void (*finished)(void *ctx); /* `written` of struct ls_log_options */
    void *finished_ctx;
    ls_thread thread;
    bool started;
    bool busy; /* from read_thread_start() until read_thread_take() */
    atomic_bool cancel;

    ls_mutex mutex;
    ls_cond changed;
    bool reading; /* `read` is the thread's */
    bool stop;
    struct ls_batch_read read;
    struct ls_batch *garbage;
};

#define LS_PREFETCH_WANTS 64
#define LS_PREFETCH_FAILURES 8

#define LS_PREFETCH_UNWRITTEN 16

struct ls_prefetch {
    /* Prepared payloads of the backlog, until the next ls_log_collect(). Their write may end before
     * they are lent. */
    struct {
        uint64_t index;
        struct ls_log_loan loan;
    } unwritten[LS_PREFETCH_UNWRITTEN];
    size_t unwritten_count;

    struct ls_log_pos aged;  /* the fresh entries follow this position, */
    struct ls_log_pos aging; /* and this one after the next ls_log_age() */
    uint64_t delivered;
    struct ls_batch *batches; /* the most recently used first */

    struct ls_batch_want wants[LS_PREFETCH_WANTS]; /* not started yet, oldest first */
    size_t want_count;
    /* The second reads large payloads, so that no lookup waits behind one. */
    struct ls_read_thread threads[2];
    uint64_t delivered_at_start[2];

    struct ls_prefetch_failure {
        struct ls_batch_want want;
        bool corrupt;
        int64_t retry_us;
    } failures[LS_PREFETCH_FAILURES]; /* a ring */
    size_t failure_count;
};

void ls_prefetch_init(struct ls_log *log, const struct ls_log_options *opt);
/* The position that the fresh entries follow; if `later`, after the next ls_log_age(). */
const struct ls_log_pos *ls_prefetch_before_fresh(const struct ls_log *log, bool later);
/* An entry from a batch, valid until ls_prefetch_trim(). False: no batch has it. */
bool ls_prefetch_get(struct ls_log *log, uint64_t index, bool peek, struct ls_entry *out);
bool ls_prefetch_find_seqno(struct ls_log *log, int64_t seqno, struct ls_log_pos *out);
/* Reads a batch on this thread. False: the log does not hold the entry, or cannot read it. */
bool ls_prefetch_read_now(struct ls_log *log, const struct ls_batch_want *want);
/* The entries up to here are not fresh, whatever their age. */
void ls_prefetch_evicted(struct ls_log *log, const struct ls_log_pos *end);
/* Frees the batches that are idle or beyond the limit. */
void ls_prefetch_trim(struct ls_log *log);
/* Before the log changes so that it ends at `last`: cancels the reads, and drops the batches. */
void ls_prefetch_forget(struct ls_log *log, const struct ls_log_pos *last);
void ls_prefetch_free(struct ls_log *log);

#endif
