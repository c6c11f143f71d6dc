/* Compresses and decompresses a connection's bytes; see compress.h. */
#include "gcomm/wire/compress.h"

#include <stdlib.h>
#include <zstd.h>

#define LEVEL 1
#define WINDOW_LOG 18

static_assert(ZSTD_COMPRESSBOUND(LS_COMPRESS_BLOCK) <= LS_COMPRESS_BOUND, "a block fits");

struct ls_compressor {
    ZSTD_CCtx *zstd;
};

struct ls_decompressor {
    ZSTD_DCtx *zstd;
    size_t magic_checked; /* bytes */
};

struct ls_compressor *ls_compressor_create(void)
{
    struct ls_compressor *z = calloc(1, sizeof(*z));

    if (z == NULL || (z->zstd = ZSTD_createCCtx()) == NULL) {
        free(z);
        return NULL;
    }
    ZSTD_CCtx_setParameter(z->zstd, ZSTD_c_compressionLevel, LEVEL);
    ZSTD_CCtx_setParameter(z->zstd, ZSTD_c_windowLog, WINDOW_LOG);
    return z;
}

void ls_compressor_destroy(struct ls_compressor *z)
{
    if (z != NULL) {
        ZSTD_freeCCtx(z->zstd);
        free(z);
    }
}

struct ls_decompressor *ls_decompressor_create(void)
{
    struct ls_decompressor *z = calloc(1, sizeof(*z));

    if (z == NULL || (z->zstd = ZSTD_createDCtx()) == NULL) {
        free(z);
        return NULL;
    }
    ZSTD_DCtx_setParameter(z->zstd, ZSTD_d_windowLogMax, WINDOW_LOG);
    return z;
}

void ls_decompressor_destroy(struct ls_decompressor *z)
{
    if (z != NULL) {
        ZSTD_freeDCtx(z->zstd);
        free(z);
    }
}

size_t ls_decompressor_memory(const struct ls_decompressor *z)
{
    return ZSTD_sizeof_DCtx(z->zstd);
}

static enum ls_rc feed(struct ls_compressor *z, ZSTD_outBuffer *to, ZSTD_inBuffer from,
                       ZSTD_EndDirective end, struct ls_error *err)
{
    size_t left = ZSTD_compressStream2(z->zstd, to, &from, end);

    if (ZSTD_isError(left) || from.pos < from.size || (end == ZSTD_e_flush && left > 0)) {
        return ls_error_set(err, LS_E_NOMEM, "compression has failed: %s",
                            ZSTD_isError(left) ? ZSTD_getErrorName(left) : "a block is too large");
    }
    return LS_OK;
}

enum ls_rc ls_compress(struct ls_compressor *z, const struct ls_piece *pieces, size_t count,
                       size_t skip, size_t *taken, uint8_t out[LS_COMPRESS_BOUND], size_t *size,
                       struct ls_error *err)
{
    ZSTD_outBuffer to = {.size = LS_COMPRESS_BOUND};
    enum ls_rc rc = LS_OK;

    to.dst = out;
    *taken = 0;
    for (size_t i = 0; rc == LS_OK && i < count && *taken < LS_COMPRESS_BLOCK; i++) {
        if (skip >= pieces[i].len) {
            skip -= pieces[i].len;
            continue;
        }
        size_t left = pieces[i].len - skip, space = LS_COMPRESS_BLOCK - *taken;
        ZSTD_inBuffer from = {(const uint8_t *)pieces[i].data + skip, left < space ? left : space,
                              0};

        rc = feed(z, &to, from, ZSTD_e_continue, err);
        *taken += from.size;
        skip = 0;
    }
    if (rc == LS_OK && *taken > 0) {
        rc = feed(z, &to, (ZSTD_inBuffer){}, ZSTD_e_flush, err);
    }
    *size = to.pos;
    return rc;
}

/* The library also decodes its early formats, and ignores the limit on the window for those. */
static bool has_magic(struct ls_decompressor *z, const struct ls_piece *in)
{
    const uint8_t *bytes = in->data;

    for (size_t i = 0; i < in->len && z->magic_checked < sizeof(uint32_t); i++) {
        if (bytes[i] != (uint8_t)(ZSTD_MAGICNUMBER >> (8 * z->magic_checked++))) {
            return false;
        }
    }
    return true;
}

enum ls_rc ls_decompress(struct ls_decompressor *z, struct ls_piece *in, void *out, size_t size,
                         size_t *got, struct ls_error *err)
{
    ZSTD_inBuffer from = {in->data, in->len, 0};
    ZSTD_outBuffer to = {out, size, 0};

    *got = 0;
    if (!has_magic(z, in)) {
        return ls_error_set(err, LS_E_PROTO, "the compressed stream is not in zstd's format");
    }
    size_t more = ZSTD_decompressStream(z->zstd, &to, &from);
    if (ZSTD_isError(more) || more == 0) {
        return ls_error_set(err, LS_E_PROTO, "the compressed stream is corrupt: %s",
                            more == 0 ? "it has an end" : ZSTD_getErrorName(more));
    }
    if (from.pos > 0) {
        *in = (struct ls_piece){.data = (const uint8_t *)in->data + from.pos,
                                .len = in->len - from.pos};
    }
    *got = to.pos;
    return LS_OK;
}
