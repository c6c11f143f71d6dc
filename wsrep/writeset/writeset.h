/* Write-sets: what one transaction, fragment or TOI statement sends to all nodes.
 *
 * The layout (version 1, little endian) is specified in format.h: a header (version, flags,
 * last_seen, transaction and connection id, pa_range, counts and sizes), the keys as 128-bit hashes
 * with type and depth, then the ordered data as one buffer, then the unordered data. The source
 * (node UUID) is the log entry's origin. The decoder gets bytes from peers: it checks everything
 * and never asserts.
 *
 * A key of parts p1..pn gives n index entries, one for every prefix, each a cumulative hash.
 * Prefixes shorter than the full key are REFERENCE; the full key has the given type. An empty key
 * (no parts) conflicts with everything: each write-set also has the zero-part "server" entry, of
 * type REFERENCE, or of the given type for an explicit empty key. If an entry is added twice, the
 * stronger type counts (contract 3.3), also where a write-set has it twice. */
#ifndef LS_WRITESET_WRITESET_H
#define LS_WRITESET_WRITESET_H

#include "wsrep/base/error.h"
#include "wsrep/base/hash.h"

#include <stddef.h>
#include <stdint.h>

/* Numbers of the wsrep API. */
enum ls_key_type {
    LS_KEY_SHARED = 0,
    LS_KEY_REFERENCE = 1,
    LS_KEY_UPDATE = 2,
    LS_KEY_EXCLUSIVE = 3
};

enum ls_ws_flag {
    LS_WS_TRX_END = 0x1,
    LS_WS_ROLLBACK = 0x2,
    LS_WS_ISOLATION = 0x4,
    LS_WS_PA_UNSAFE = 0x8,
    LS_WS_COMMUTATIVE = 0x10,
    LS_WS_NATIVE = 0x20,
    LS_WS_TRX_START = 0x40,
    LS_WS_TRX_PREPARE = 0x80,
    LS_WS_SNAPSHOT = 0x100,
    LS_WS_IMPLICIT_DEPS = 0x200,
    LS_WS_SERVER_FLAGS = 0x3ff,
    /* Our own, from cluster format 3 on; the server never sees them. */
    /* A TOI statement that waits for its clearance (rule 29, held statements). */
    LS_WS_HELD = 0x10000,
    LS_WS_STRICT_ON = 0x20000,  /* innodb_strict_mode of the origin's session */
    LS_WS_STRICT_OFF = 0x40000, /* neither: the applier's own counts */
    LS_WS_CONFIRMS = 0x800000,  /* cluster format 4, with HELD: its origin confirms it first */
    /* Format 4: a record of a schema change (rule 39, schema changes on each node). */
    LS_WS_CHANGE = 0x1000000,
    LS_WS_PROMPT = 0x2000000, /* format 5: a TOI statement whose origin tells of its delays */
    LS_WS_BUILT = 0x4000000,  /* format 7, with HELD: it finishes the build whose seqno is trx_id */
    /* Format 8: it writes a table whose ids no index keeps unique, with cluster.transparent off or
     * on (rule 65, the switch). */
    LS_WS_IDS_OFF = 0x10000000,
    LS_WS_IDS_ON = 0x20000000,
    LS_WS_HOLDER = 0x40000000, /* format 8: its session holds a named lock (rule 66, named locks) */
    LS_WS_FLAGS_ALL = LS_WS_HOLDER | LS_WS_IDS_OFF | LS_WS_IDS_ON | LS_WS_SERVER_FLAGS |
                      LS_WS_BUILT | LS_WS_PROMPT | LS_WS_CHANGE | LS_WS_CONFIRMS | LS_WS_HELD |
                      LS_WS_STRICT_ON | LS_WS_STRICT_OFF,
};

/* Whether a write-set with these flags is only a part of its transaction. */
static inline bool ls_ws_is_fragment(uint32_t flags)
{
    return (flags & LS_WS_TRX_START) == 0 || (flags & LS_WS_TRX_END) == 0;
}

/* last_seen of a node that has committed nothing yet (LS_SEQNO_UNDEFINED). */
#define LS_WS_NOTHING_SEEN ((int64_t)-1)
/* No write-set is larger, whatever is configured. It is also the maximum of repl.max_ws_size. */
#define LS_WS_MAX_SIZE 0x7fffffffu
/* What pa_range normally is: no limit beyond the dependencies that the keys show. */
#define LS_WS_PA_RANGE_MAX 0xffffu

/* One entry for the certification index, also its wire form (20 bytes: hash, type, depth, 2 zero).
 */
struct ls_ws_key {
    struct ls_hash128 hash;
    uint8_t type;  /* enum ls_key_type */
    uint8_t depth; /* number of key parts hashed, 0 for the server entry */
};

struct ls_ws_header {
    uint32_t flags; /* enum ls_ws_flag */
    int64_t last_seen;
    uint64_t trx_id;
    uint64_t conn_id;
    uint16_t pa_range;
};

/* ---- building: one builder per local transaction, not shared between threads ---- */
struct ls_ws_builder;

struct ls_ws_builder *ls_ws_builder_create(void);
void ls_ws_builder_destroy(struct ls_ws_builder *b);
/* Empties the builder, and keeps a bounded amount of memory for the next fragment or
 * transaction. */
void ls_ws_builder_reset(struct ls_ws_builder *b);

/* Adds a key of `count` parts, and keeps no reference to them. A key without parts conflicts with
 * everything. LS_E_TOOBIG: the write-set would exceed max_size. LS_E_NOSPC: the disk has no
 * space for it (wsrep/os/spill.h). LS_E_INVAL: an invalid type, or more than 255 parts. After an
 * error the write-set is incomplete: reset the builder. A TOI statement adds its keys as
 * LS_KEY_EXCLUSIVE. */
enum ls_rc ls_ws_add_key(struct ls_ws_builder *b, const struct ls_piece *parts, size_t count,
                         enum ls_key_type type);
/* Adds one entry as it is, without hashing and without prefixes. Fails like ls_ws_add_key(). */
enum ls_rc ls_ws_add_entry(struct ls_ws_builder *b, const struct ls_ws_key *key);
/* Appends to the ordered (apply) or unordered data; copies. */
enum ls_rc ls_ws_add_data(struct ls_ws_builder *b, const void *data, size_t len, bool ordered);
/* Limits the size of the write-set, including its header. The limit is kept across resets. */
void ls_ws_set_max_size(struct ls_ws_builder *b, uint64_t max_size);

/* Returns the number of index entries, including prefixes and the server entry; 0 before the first
 * key. */
size_t ls_ws_key_count(const struct ls_ws_builder *b);
/* Copies the entry with this hash to *out and returns its position, or -1 if there is none. In a
 * write-set of very many rows it finds only the first rows, but every schema and table
 * (keyset.h). */
int64_t ls_ws_find_key(const struct ls_ws_builder *b, const struct ls_hash128 *hash,
                       struct ls_ws_key *out);
/* Returns the encoded size of the keys. */
size_t ls_ws_keys_bytes(const struct ls_ws_builder *b);
/* Returns the size of the ordered and unordered data together. */
size_t ls_ws_data_bytes(const struct ls_ws_builder *b);
struct ls_piece ls_ws_ordered_data(const struct ls_ws_builder *b);
/* Leaves the builder without ordered data, and returns them for ls_spill_free(). */
void *ls_ws_take_ordered_data(struct ls_ws_builder *b, size_t *size);
/* Returns the size of the whole encoding. */
size_t ls_ws_size(const struct ls_ws_builder *b);

/* Encodes into pieces that point into the builder (valid until it changes): at most LS_WS_PIECES,
 * the count is returned, the first one is the header. Together they are the payload of the log
 * entry. */
#define LS_WS_PIECES 4
size_t ls_ws_encode(struct ls_ws_builder *b, const struct ls_ws_header *header,
                    struct ls_piece pieces[LS_WS_PIECES]);
/* Writes another last_seen into the header that ls_ws_encode() made: it is read when the bytes are
 * sent, and the pieces stay where they are. */
void ls_ws_patch_last_seen(struct ls_ws_builder *b, int64_t last_seen);

/* Frees the data, once the caller has copied the pieces of ls_ws_encode(). The sizes can still be
 * read; otherwise only a reset may follow. */
void ls_ws_drop_data(struct ls_ws_builder *b);

/* ---- reading ---- */
struct ls_ws_view {
    struct ls_ws_header header;
    const void *keys; /* key_count wire keys, use ls_ws_view_key() */
    uint32_t key_count;
    const void *data; /* ordered data, one buffer, NULL when data_size is 0 */
    uint32_t data_size;
    const void *unordered;
    uint32_t unordered_size;
};

/* Fills out with pointers into data. Checks version, flags, sizes and every key. LS_E_VERSION for
 * another version, LS_E_PROTO for everything that no builder writes. */
enum ls_rc ls_ws_view_init(struct ls_ws_view *out, const void *data, size_t size,
                           struct ls_error *err);
/* Copies the key at position i, which must be below key_count. */
void ls_ws_view_key(const struct ls_ws_view *v, uint32_t i, struct ls_ws_key *out);

#endif
