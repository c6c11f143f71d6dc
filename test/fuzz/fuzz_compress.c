/* The compressed bytes of a peer in another site. The input is decoded as it is, as the blocks of
 * a valid header, and compressed first, in which case it must come back unchanged. */
#include "gcomm/wire/compress.h"
#include "wsrep/base/assert.h"

#include <stdlib.h>
#include <string.h>

#define MEMORY_MAX ((size_t)1 << 20)
#define OUTPUT_MAX ((size_t)16 << 20) /* a few bytes can stand for much more */

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* Returns the number of decoded bytes, which must be those of `expected` unless that is NULL. */
static size_t decode(struct ls_decompressor *z, struct ls_piece in, size_t step,
                     const uint8_t *expected, bool *failed)
{
    uint8_t *out = malloc(step);
    size_t got = step, total = 0;

    while (!*failed && (in.len > 0 || got == step) && total < OUTPUT_MAX) {
        struct ls_error err = {};
        size_t before = in.len;

        *failed = ls_decompress(z, &in, out, step, &got, &err) != LS_OK;
        LS_ASSERT(!*failed || (expected == NULL && err.code == LS_E_PROTO && got == 0));
        LS_ASSERT(*failed || before == 0 || got > 0 || in.len < before);
        LS_ASSERT(got <= step && ls_decompressor_memory(z) <= MEMORY_MAX);
        LS_ASSERT(expected == NULL || memcmp(out, expected + total, got) == 0);
        total += got;
    }
    free(out);
    return total;
}

static void decode_after(struct ls_piece header, const uint8_t *data, size_t size)
{
    struct ls_decompressor *z = ls_decompressor_create();
    bool failed = false;

    decode(z, header, 4096, NULL, &failed);
    decode(z, (struct ls_piece){.data = data, .len = size}, 4096, NULL, &failed);
    ls_decompressor_destroy(z);
}

/* Each block is whole at once. At the offset `flip`, if there is one, a bit is changed. */
static void round_trip(const uint8_t *data, size_t size, size_t flip)
{
    struct ls_compressor *packer = ls_compressor_create();
    struct ls_decompressor *z = ls_decompressor_create();
    const struct ls_piece pieces[] = {{data, size / 3}, {data + size / 3, size - size / 3}};
    uint8_t block[LS_COMPRESS_BOUND];
    bool failed = false, intact = true;

    for (size_t done = 0, taken, packed; done < size; done += taken) {
        LS_ASSERT(ls_compress(packer, pieces, done < size / 3 ? 1 : 2, done, &taken, block, &packed,
                              NULL) == LS_OK);
        if (flip < packed) {
            block[flip] ^= (uint8_t)(1u << size % 8);
            intact = false;
        }
        size_t got = decode(z, (struct ls_piece){.data = block, .len = packed}, 1u + data[0],
                            intact ? data + done : NULL, &failed);
        LS_ASSERT(taken > 0 && (!intact || got == taken));
    }
    ls_decompressor_destroy(z);
    ls_compressor_destroy(packer);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const uint8_t header[] = {0x28, 0xb5, 0x2f, 0xfd, 0x00, 0x40}; /* a window of 256 KiB */

    if (size == 0) {
        return 0;
    }
    decode_after((struct ls_piece){.data = header, .len = 0}, data, size);
    decode_after((struct ls_piece){.data = header, .len = 4}, data, size);
    decode_after((struct ls_piece){.data = header, .len = sizeof(header)}, data, size);
    round_trip(data, size, SIZE_MAX);
    round_trip(data, size, data[size - 1]);
    return 0;
}
