/* FORMAT 3, an encrypted segment, is format 2 (log.c) with these changes. All of it is AES-256-GCM.
 *
 * Every segment has a random data key of its own, which its header holds wrapped by a key of the
 * key file. Rotation therefore rewrites one sector of each segment, and no entry:
 *
 *     offset size
 *     56     16   zero, in place of the chain hash
 *    104      4   ID of the key that wraps the data key
 *    108     12   nonce, random
 *    120     48   encrypted: the data key (32) and the chain hash before the first entry (16)
 *    168     16   tag; it covers the segment's number, log key and base index as well
 *    184      -   context
 *
 * An entry, and an end mark too, is encrypted with the data key:
 *
 *      0      8   checksum as in format 2, of the bytes as stored; its seed is the XXH3-64 of the
 *                 bytes 112 to 143, seeded with the segment's key
 *      8      4   "LSE2"
 *     72     24   encrypted: payload hash and chain hash, which could confirm a guess of the
 * payload 112     12   nonce 124     16   tag; it covers the bytes 8 to 110 as well 140      4 zero
 *    144      -   payload, encrypted in one message with the hashes
 *
 * A nonce is never derived from an index or an offset, since both repeat: after a truncation, after
 * a crash, and in a copy of the files. Each batch starts at 96 fresh random bits and counts up. */
#include "gcomm/log/seal.h"

#include <string.h>

#define HASHES_AT offsetof(struct ls_entry_header, payload_hash)
constexpr size_t HASHES_BYTES = sizeof(uint64_t) + sizeof(struct ls_hash128);
#define CHAIN_AT LS_CIPHER_KEY_BYTES /* in what is wrapped */

static_assert(offsetof(struct ls_entry_header, chain) == HASHES_AT + 8, "the hashes are adjacent");

static bool crypt_key(struct ls_segment_header *h, const uint8_t key[LS_CIPHER_KEY_BYTES],
                      bool encrypt, const void *in, void *out)
{
    const uint64_t clear[] = {h->number, h->log_key, h->base.index};
    struct ls_cipher *cipher = ls_cipher_create(key);

    if (cipher == NULL) {
        return false;
    }
    struct ls_cipher_run run =
        ls_cipher_begin(cipher, encrypt, h->wrapped.nonce, clear, sizeof(clear));
    ls_cipher_update(&run, in, out, sizeof(h->wrapped.secret));
    bool ok = ls_cipher_end(&run, h->wrapped.tag);
    ls_cipher_destroy(cipher);
    return ok;
}

bool ls_seal_wrap(struct ls_segment_header *h, const uint8_t key[LS_CIPHER_KEY_BYTES])
{
    uint8_t *secret = h->wrapped.secret;

    memcpy(secret, h->data_key, sizeof(h->data_key));
    memcpy(secret + CHAIN_AT, &h->base.chain, sizeof(h->base.chain));
    ls_cipher_random(h->wrapped.nonce, sizeof(h->wrapped.nonce));
    return crypt_key(h, key, true, secret, secret);
}

bool ls_seal_unwrap(struct ls_segment_header *h, const uint8_t key[LS_CIPHER_KEY_BYTES])
{
    uint8_t secret[sizeof(h->wrapped.secret)];
    bool ok = crypt_key(h, key, false, h->wrapped.secret, secret);

    if (ok) {
        memcpy(h->data_key, secret, sizeof(h->data_key));
        memcpy(&h->base.chain, secret + CHAIN_AT, sizeof(h->base.chain));
    }
    ls_cipher_wipe(secret, sizeof(secret));
    return ok;
}

/* Starts the message, and passes the hashes through it in place. */
static struct ls_cipher_run begin(struct ls_cipher *cipher, struct ls_entry_head *head,
                                  bool encrypt)
{
    struct ls_entry_header clear = head->h;
    uint8_t *hashes = (uint8_t *)&head->h + HASHES_AT;

    clear.checksum = 0;
    clear.verdict = 0;
    memset((uint8_t *)&clear + HASHES_AT, 0, HASHES_BYTES);
    struct ls_cipher_run run = ls_cipher_begin(cipher, encrypt, head->nonce, &clear, sizeof(clear));
    ls_cipher_update(&run, hashes, hashes, HASHES_BYTES);
    return run;
}

struct ls_cipher_run ls_seal_begin(struct ls_cipher *cipher, struct ls_entry_head *head)
{
    head->h.magic = LS_LOG_SEALED_MAGIC;
    head->zero = 0;
    return begin(cipher, head, true);
}

bool ls_seal_end(struct ls_cipher_run *run, struct ls_entry_head *head, uint64_t key)
{
    bool ok = ls_cipher_end(run, head->tag);

    head->h.checksum = ls_entry_head_checksum(head, key);
    return ok;
}

bool ls_seal_open_header(struct ls_cipher *cipher, struct ls_entry_head *head)
{
    struct ls_cipher_run run = begin(cipher, head, false);

    return ls_cipher_end(&run, NULL);
}

bool ls_seal_open(struct ls_cipher *cipher, struct ls_entry_head *head, const void *in, void *out)
{
    struct ls_cipher_run run = begin(cipher, head, false);

    ls_cipher_update(&run, in, out, head->h.size);
    return ls_cipher_end(&run, head->tag);
}

struct ls_cipher_run ls_seal_open_begin(struct ls_cipher *cipher, struct ls_entry_head *head)
{
    return begin(cipher, head, false);
}
