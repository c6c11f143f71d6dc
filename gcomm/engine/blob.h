/* Payloads in the engine's own memory. References are counted on the loop thread. */
#ifndef LS_ENGINE_BLOB_H
#define LS_ENGINE_BLOB_H

#include "gcomm/engine/internal.h"

/* Any thread; NULL: no memory. Until the loop knows the blob, free() releases it. */
struct blob *engine_blob_new(size_t size);
/* As realloc(), for a blob with one reference. */
struct blob *engine_blob_resize(struct blob *old, size_t size);
void engine_blob_fill(struct blob *b, const struct ls_piece *pieces, size_t count);
struct blob *engine_blob_create(const struct ls_piece *pieces, size_t count, size_t size);
/* b may be NULL. */
void engine_blob_unref(struct ls_engine *e, struct blob *b);
/* Turns a reference into a loan for the log. */
struct ls_log_loan engine_blob_lend(struct ls_engine *e, struct blob *b);
/* The same for a large entry in the message that is being handled. False: it must be copied. */
bool engine_blob_lend_received(struct ls_engine *e, const struct ls_entry *entry,
                               struct ls_log_loan *out);

#endif
