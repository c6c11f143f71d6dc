/* Keeps several requests in flight, each on a thread and a connection of its own, where it is also
 * compressed and encrypted. Results come back in the order of the requests. */
#ifndef LS_CTL_ARCHIVE_BUCKET_REQUEST_POOL_H
#define LS_CTL_ARCHIVE_BUCKET_REQUEST_POOL_H

#include "plugin/ctl/archive/bucket/bucket.h"

enum ls_pool_verb { LS_POOL_PUT, LS_POOL_GET, LS_POOL_DELETE };

struct ls_pool;

struct ls_pool *ls_pool_create(const struct ls_bucket *b);
/* Cancels what is in flight. r may be NULL. */
void ls_pool_destroy(struct ls_pool *r);

size_t ls_pool_in_flight(const struct ls_pool *r);
bool ls_pool_is_full(const struct ls_pool *r);
/* Only while it is not full. Takes the name. A PUT exchanges data for an empty buffer; for the
 * other verbs it is NULL. */
void ls_pool_start(struct ls_pool *r, enum ls_pool_verb verb, char *name, struct ls_ctl_buf *data);
/* Whether the oldest request has ended, after waiting this long at most. */
bool ls_pool_await(struct ls_pool *r, int64_t us);
/* Waits for the oldest request. A GET exchanges data for the object; otherwise it is NULL. */
enum ls_rc ls_pool_finish(struct ls_pool *r, struct ls_ctl_buf *data, struct ls_error *err);
/* Waits for all, or until the first error. */
enum ls_rc ls_pool_drain(struct ls_pool *r, struct ls_error *err);
/* Of the finished PUTs, in the store. */
uint64_t ls_pool_stored_bytes(const struct ls_pool *r);

/* Deletes the objects below a folder whose names do not exceed `last`; NULL: all. */
enum ls_rc ls_pool_delete_all(struct ls_bucket *b, const char *folder, const char *last,
                              struct ls_error *err);

#endif
