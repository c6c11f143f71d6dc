/* Payloads that the engine owns; large ones are in files (wsrep/os/spill.h). References are counted
 * on the loop thread. */
#ifndef LS_ENGINE_BLOB_H
#define LS_ENGINE_BLOB_H

#include "gcomm/engine/internal.h"

/* Makes an empty blob for a submission that may still be refused. Any thread. */
enum ls_rc engine_blob_reserve(size_t size, struct blob **out);
/* Releases a blob that the loop does not know yet. b may be NULL. */
void engine_blob_free(struct blob *b);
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
