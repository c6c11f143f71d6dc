/* The stored form of an object. Without keys it is one zstd frame with a checksum. With keys:
 *
 *     "LSO1", the key's ID (32 bits, little endian), a random nonce, the encrypted frame, the tag
 *
 * The tag also covers those 20 bytes and the object's name, so no object can stand in for another.
 */
#ifndef LS_CTL_ARCHIVE_BUCKET_ENVELOPE_H
#define LS_CTL_ARCHIVE_BUCKET_ENVELOPE_H

#include "gcomm/log/keys.h"
#include "plugin/ctl/cli/text.h"

/* Both replace the content of out. */
enum ls_rc ls_envelope_wrap(const struct ls_log_keys *keys, const char *name, const void *data,
                            size_t size, struct ls_ctl_buf *out, struct ls_error *err);
/* Overwrites `stored`. LS_E_INVAL: its key is missing, or there are keys and it has none.
 * LS_E_CORRUPT: it is damaged, or its key's ID stands for another key. */
enum ls_rc ls_envelope_unwrap(const struct ls_log_keys *keys, const char *name,
                              struct ls_ctl_buf *stored, struct ls_ctl_buf *out,
                              struct ls_error *err);

#endif
