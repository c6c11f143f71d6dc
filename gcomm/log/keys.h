/* The key file of an encrypted log (log.key_file): one key a line, as "ID;64 hex digits". The key
 * with the highest ID encrypts; the other keys only open what was written before. */
#ifndef LS_LOG_KEYS_H
#define LS_LOG_KEYS_H

#include "gcomm/log/format.h"

#define LS_LOG_KEYS_MAX 32

struct ls_log_key {
    uint32_t id; /* from 1 */
    uint8_t bytes[LS_CIPHER_KEY_BYTES];
};

struct ls_log_keys {
    size_t count;
    uint32_t newest; /* 0: there are no keys */
    struct ls_log_key keys[LS_LOG_KEYS_MAX];
};

/* LS_E_INVAL for every failure, so that none is taken for corruption of the log. No error quotes
 * the file. A path of NULL or "" gives no keys. */
enum ls_rc ls_log_keys_read(const char *path, struct ls_log_keys *out, struct ls_error *err);
enum ls_rc ls_log_keys_parse(const char *text, size_t size, struct ls_log_keys *out,
                             struct ls_error *err);
/* NULL if there is none with this ID. */
const struct ls_log_key *ls_log_keys_find(const struct ls_log_keys *keys, uint32_t id);
/* Unwraps an encrypted header; LS_OK for a clear one. LS_E_INVAL: the key is missing or wrong. */
enum ls_rc ls_log_keys_unwrap(const struct ls_log_keys *keys, struct ls_segment_header *h,
                              const char *path, struct ls_error *err);

#endif
