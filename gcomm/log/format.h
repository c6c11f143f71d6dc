/* Layout of segment files. The specification is at the top of
 * log.c. Pure functions over memory: what comes from the disk is never trusted. */
#ifndef LS_LOG_FORMAT_H
#define LS_LOG_FORMAT_H

#include "gcomm/core/entry.h"
#include "wsrep/base/error.h"
#include "wsrep/os/cipher.h"

#include <stddef.h>
#include <stdint.h>

#define LS_LOG_FORMAT_LOWEST 2    /* oldest that we read */
#define LS_LOG_FORMAT_CURRENT 2   /* what we write without a key */
#define LS_LOG_FORMAT_ENCRYPTED 3 /* and with one, see seal.c */
#define LS_LOG_FORMAT_NEWEST 3    /* that we read */

#define LS_LOG_MAGIC "LOCKSTEP"
#define LS_LOG_ENTRY_MAGIC 0x3145534cu    /* "LSE1" */
#define LS_LOG_SEALED_MAGIC 0x3245534cu   /* "LSE2" */
#define LS_LOG_PAYLOAD_CAP 0x7fffffffu    /* the server's largest write-set */
#define LS_LOG_GENERATION_CAP 0x7fffffffu /* no log is truncated so often */
#define LS_LOG_ALIGN 8u

enum ls_segment_flag {
    LS_SEGMENT_RESET = 1, /* the log starts here: segments with lower numbers do not count */
};

#define LS_SEGMENT_HEADER_BYTES 96 /* without the key */
#define LS_SEGMENT_KEY_BYTES 8
#define LS_LOG_CONTEXT_CAP (1024u * 1024u - LS_SEGMENT_KEY_BYTES)
#define LS_SEGMENT_START_MAX (LS_LOG_CONTEXT_CAP + 256u) /* highest offset of a first entry */

struct ls_wrapped_key {
    uint8_t nonce[LS_CIPHER_NONCE_BYTES];
    uint8_t secret[LS_CIPHER_KEY_BYTES + sizeof(struct ls_hash128)];
    uint8_t tag[LS_CIPHER_TAG_BYTES];
};
static_assert(sizeof(struct ls_wrapped_key) == 76, "wrapped key layout");

struct ls_segment_header {
    uint16_t format;
    uint16_t needs; /* lowest version of a reader that can read it */
    uint32_t flags;
    uint64_t number;
    struct ls_log_pos base;
    uint32_t generation;
    uint32_t context_size;
    uint32_t data_start; /* offset of the first entry */
    uint64_t durable;
    uint64_t log_key; /* random, the same in all segments of a log */
    uint32_t begun_s; /* Unix time; 0: not stored */
    uint32_t key_id;  /* 0: not encrypted */
    struct ls_wrapped_key wrapped;
    uint8_t data_key[LS_CIPHER_KEY_BYTES]; /* this and base.chain: after ls_seal_unwrap() */
};

/* As stored on disk: naturally aligned, no padding, little endian (cursor.h refuses others). */
struct ls_entry_header {
    uint64_t checksum; /* XXH3-64 of the bytes from magic up to, not including, verdict; its seed is
                          the segment's key */
    uint32_t magic;
    uint32_t generation;
    uint64_t index;
    uint64_t term;
    int64_t seqno;
    struct ls_uuid origin;
    uint64_t incarnation;
    uint64_t id;
    uint64_t payload_hash;
    struct ls_hash128 chain;
    uint64_t durable;
    uint32_t size;
    uint8_t type; /* 0: end mark */
    uint8_t flags;
    uint8_t zero;
    uint8_t verdict; /* coded, see ls_log_verdict_code() */
};
static_assert(sizeof(struct ls_entry_header) == 112, "entry header layout");
constexpr size_t LS_ENTRY_HEADER_BYTES = sizeof(struct ls_entry_header);
#define LS_ENTRY_VERDICT_OFFSET 111

/* What precedes a payload. An entry in clear has only the header. */
struct ls_entry_head {
    struct ls_entry_header h;
    uint8_t nonce[LS_CIPHER_NONCE_BYTES];
    uint8_t tag[LS_CIPHER_TAG_BYTES];
    uint32_t zero;
};
static_assert(sizeof(struct ls_entry_head) == 144, "encrypted entry layout");

static inline size_t ls_log_head_bytes(bool encrypted)
{
    return encrypted ? sizeof(struct ls_entry_head) : LS_ENTRY_HEADER_BYTES;
}

/* Bytes that an entry in clear takes. */
static inline uint64_t ls_log_entry_stride(uint32_t size)
{
    return LS_ENTRY_HEADER_BYTES +
           (((uint64_t)size + LS_LOG_ALIGN - 1) & ~(uint64_t)(LS_LOG_ALIGN - 1));
}

static inline uint64_t ls_log_stride(bool encrypted, uint32_t size)
{
    return ls_log_entry_stride(size) - LS_ENTRY_HEADER_BYTES + ls_log_head_bytes(encrypted);
}

/* Offsets of the context and of the first entry. */
uint32_t ls_log_context_start(uint16_t format);
uint32_t ls_log_data_start(uint16_t format, uint32_t context_size);
/* The seed of a segment's entry checksums. It differs for each segment
 * number, so that the old content of a recycled file is never valid. */
uint64_t ls_log_segment_key(uint64_t log_key, uint64_t number);

/* buf has data_start bytes; the context is put in as well. */
void ls_segment_header_encode(const struct ls_segment_header *h, const void *context, uint8_t *buf);
/* LS_E_CORRUPT, or LS_E_VERSION when it is intact but of another version. */
enum ls_rc ls_segment_header_decode(const uint8_t *data, size_t size, struct ls_segment_header *out,
                                    struct ls_error *err);

/* key: of the entry's segment, here and below. */
void ls_entry_header_encode(const struct ls_entry *e, uint32_t generation, uint64_t durable,
                            uint64_t key, struct ls_entry_header *out);
/* The mark behind the last entry, after a truncation. */
void ls_end_mark_encode(const struct ls_log_pos *last, uint32_t generation, uint64_t durable,
                        uint64_t key, struct ls_entry_header *out);
uint64_t ls_entry_head_checksum(const struct ls_entry_head *head, uint64_t key);
/* Copies the head at `bytes`, as it is stored. False unless it has the magic of its kind, its
 * checksum, and a generation that can rise. */
bool ls_entry_head_read(const uint8_t *bytes, bool encrypted, uint64_t key,
                        struct ls_entry_head *out);
/* payload is set to NULL. */
void ls_entry_header_decode(const struct ls_entry_header *h, struct ls_entry *out);

uint8_t ls_log_verdict_code(uint8_t verdict);
uint8_t ls_log_verdict_decode(uint8_t code); /* anything unclear is unknown */

#endif
