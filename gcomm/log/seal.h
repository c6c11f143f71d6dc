/* Encrypts and decrypts segment headers and entries (format 3), in memory. The layout is at the top
 * of seal.c. */
#ifndef LS_LOG_SEAL_H
#define LS_LOG_SEAL_H

#include "gcomm/log/format.h"

/* Fills h->wrapped from h->data_key and h->base.chain, and the reverse. False from the second: it
 * is another key than the one that was used. */
bool ls_seal_wrap(struct ls_segment_header *h, const uint8_t key[LS_CIPHER_KEY_BYTES]);
bool ls_seal_unwrap(struct ls_segment_header *h, const uint8_t key[LS_CIPHER_KEY_BYTES]);

/* head has a clear header and an unused nonce. The payload goes through the run in between. key:
 * of the segment's checksums. */
struct ls_cipher_run ls_seal_begin(struct ls_cipher *cipher, struct ls_entry_head *head);
bool ls_seal_end(struct ls_cipher_run *run, struct ls_entry_head *head, uint64_t key);

/* Decrypts the hashes in the header only, which its checksum vouches for. */
bool ls_seal_open_header(struct ls_cipher *cipher, struct ls_entry_head *head);
/* Decrypts and authenticates the header and the payload, from `in` to `out`. */
bool ls_seal_open(struct ls_cipher *cipher, struct ls_entry_head *head, const void *in, void *out);
/* The same in steps: the payload goes through the run, and ls_cipher_end() takes head->tag. */
struct ls_cipher_run ls_seal_open_begin(struct ls_cipher *cipher, struct ls_entry_head *head);

#endif
