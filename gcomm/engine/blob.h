/* Payloads that the engine owns; large ones are in files (wsrep/os/spill.h). References are counted
 * on the loop thread. */
#ifndef LS_ENGINE_BLOB_H
#define LS_ENGINE_BLOB_H

#include "gcomm/engine/internal.h"

/* Makes an empty blob for a submission that may still be refused. Any thread. */
enum ls_rc engine_blob_reserve(size_t size, struct blob **out);
/* Releases a blob that the loop does not know yet. b may be NULL. */
void engine_blob_free(struct blob *b);
/* Resizes a blob with one reference, as realloc() does. */
struct blob *engine_blob_resize(struct blob *old, size_t size);
/* Copies the pieces into a blob that has exactly their size. */
void engine_blob_fill(struct blob *b, const struct ls_piece *pieces, size_t count);
/* Makes a blob with a copy of the pieces. Returns NULL if there is no memory. */
struct blob *engine_blob_create(const struct ls_piece *pieces, size_t count, size_t size);
/* Drops a reference, and frees the blob with the last one. b may be NULL. */
void engine_blob_unref(struct ls_engine *e, struct blob *b);
/* Turns a reference into a loan for the log. */
struct ls_log_loan engine_blob_lend(struct ls_engine *e, struct blob *b);
/* Lends the log a large entry of the message that is being handled. Returns false if the entry must
 * be copied instead. */
bool engine_blob_lend_received(struct ls_engine *e, const struct ls_entry *entry,
                               struct ls_log_loan *out);

#endif
