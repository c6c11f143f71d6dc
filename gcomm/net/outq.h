/* A socket's send queue: a list of blocks, filled at the tail and written from the head. */
#ifndef LS_NET_OUTQ_H
#define LS_NET_OUTQ_H

#include "wsrep/base/hash.h"

#include <stddef.h>
#include <stdint.h>

struct ls_outq_block;

/* Zero-initialise. */
struct ls_outq {
    struct ls_outq_block *head;
    struct ls_outq_block *tail;
    struct ls_outq_block *spare; /* one emptied block, so that steady traffic allocates nothing */
    size_t bytes;
    size_t loans;
    size_t huge;      /* size of the huge message in the queue; 0: none */
    size_t huge_left; /* bytes from the head to that message's end */
};

/* Reserves `size` contiguous bytes at the tail; NULL if memory is out. ls_outq_commit() then gives
 * the number that were used. */
uint8_t *ls_outq_reserve(struct ls_outq *q, size_t size);
void ls_outq_commit(struct ls_outq *q, size_t used);
bool ls_outq_put(struct ls_outq *q, const void *data, size_t len);
/* Queues bytes that stay where they are, until release(ctx, data). False: no memory. */
bool ls_outq_lend(struct ls_outq *q, const void *data, size_t len,
                  void (*release)(void *ctx, const void *data), void *ctx);

/* Whether a message of `size` bytes fits into a queue of at most `limit` bytes. A huge message
 * (over half the limit) fits if the bytes before it are within the limit, and raises the limit by
 * its size until it is sent. So there is one at a time, and the queue never exceeds the limit plus
 * its size. An empty queue admits any message. */
bool ls_outq_admits(const struct ls_outq *q, size_t size, size_t limit);
/* Records that the last message had `size` bytes. Some of them may have been sent already. */
void ls_outq_note(struct ls_outq *q, size_t size, size_t limit);

/* The first max pieces; returns how many there are. They end with at most 1 MiB of a loan. */
size_t ls_outq_pieces(const struct ls_outq *q, struct ls_piece *pieces, size_t max);
/* Drops n bytes from the head. */
void ls_outq_consume(struct ls_outq *q, size_t n);
void ls_outq_clear(struct ls_outq *q);

#endif
