/* The compressed form of a connection's bytes (rule 51).
 *
 * After a COMPRESS frame, all bytes in that direction are one zstd frame (RFC 8878) that never
 * ends. Its content is the frames of frame.h, and its window is at most 256 KiB. Small messages
 * therefore compress against those before them. Each call of ls_compress() ends a zstd block, so
 * the receiver never waits for more input to decode a message. */
#ifndef LS_WIRE_COMPRESS_H
#define LS_WIRE_COMPRESS_H

#include "wsrep/base/error.h"
#include "wsrep/base/hash.h"

#include <stddef.h>
#include <stdint.h>

/* A block is decoded once all of it has arrived. This keeps that wait short on a slow link. */
#define LS_COMPRESS_BLOCK ((size_t)16 << 10)
#define LS_COMPRESS_BOUND (LS_COMPRESS_BLOCK + 512)

struct ls_compressor;
struct ls_decompressor;

/* NULL if memory is out. The destructors accept NULL. */
struct ls_compressor *ls_compressor_create(void);
void ls_compressor_destroy(struct ls_compressor *z);
struct ls_decompressor *ls_decompressor_create(void);
void ls_decompressor_destroy(struct ls_decompressor *z);
size_t ls_decompressor_memory(const struct ls_decompressor *z);

/* Compresses the pieces from offset `skip` on, but at most LS_COMPRESS_BLOCK bytes. *taken bytes
 * of them became *size bytes of out. After an error the stream cannot be continued. */
enum ls_rc ls_compress(struct ls_compressor *z, const struct ls_piece *pieces, size_t count,
                       size_t skip, size_t *taken, uint8_t out[LS_COMPRESS_BOUND], size_t *size,
                       struct ls_error *err);

/* Decodes until *in is used up or out is full, and advances *in. If out is full, call it again,
 * even without input. LS_E_PROTO with a reason: the stream is invalid and cannot be continued. */
enum ls_rc ls_decompress(struct ls_decompressor *z, struct ls_piece *in, void *out, size_t size,
                         size_t *got, struct ls_error *err);

#endif
