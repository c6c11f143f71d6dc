/* Keeps several requests in flight, each on a thread and a connection of its own, where it is also
 * compressed and encrypted. Results come back in the order of the requests. */
#ifndef LS_CTL_ARCHIVE_BUCKET_RELAY_H
#define LS_CTL_ARCHIVE_BUCKET_RELAY_H

#include "plugin/ctl/archive/bucket/bucket.h"

enum ls_relay_verb { LS_RELAY_PUT, LS_RELAY_GET, LS_RELAY_DELETE };

struct ls_relay;

struct ls_relay *ls_relay_create(const struct ls_bucket *b);
/* Cancels what is in flight. r may be NULL. */
void ls_relay_destroy(struct ls_relay *r);

size_t ls_relay_in_flight(const struct ls_relay *r);
bool ls_relay_is_full(const struct ls_relay *r);
/* Only while it is not full. Takes the name. A PUT exchanges data for an empty buffer; for the
 * other verbs it is NULL. */
void ls_relay_start(struct ls_relay *r, enum ls_relay_verb verb, char *name,
                    struct ls_ctl_buf *data);
/* Whether the oldest request has ended, after waiting this long at most. */
bool ls_relay_await(struct ls_relay *r, int64_t us);
/* Waits for the oldest request. A GET exchanges data for the object; otherwise it is NULL. */
enum ls_rc ls_relay_finish(struct ls_relay *r, struct ls_ctl_buf *data, struct ls_error *err);
/* Waits for all, or until the first error. */
enum ls_rc ls_relay_drain(struct ls_relay *r, struct ls_error *err);
/* Of the finished PUTs, in the store. */
uint64_t ls_relay_stored_bytes(const struct ls_relay *r);

/* Deletes the objects below a folder whose names do not exceed `last`; NULL: all. */
enum ls_rc ls_relay_delete_all(struct ls_bucket *b, const char *folder, const char *last,
                               struct ls_error *err);

#endif
