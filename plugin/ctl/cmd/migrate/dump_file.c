/* See dump_file.h. zlib passes on what is not gzip. */
#include "plugin/ctl/cmd/migrate/dump_file.h"

#include <errno.h>
#include <string.h>

#define ZSTD_MAGIC "\x28\xb5\x2f\xfd"
#define ZSTD_SKIPPED "\x50\x2a\x4d\x18" /* pzstd begins with such a frame */

static enum ls_rc fill(struct ls_dump_file *f, struct ls_error *err)
{
    const int got = gzread(f->file, f->bytes, sizeof(f->bytes));
    int code = Z_OK;
    const char *why = gzerror(f->file, &code);

    f->in = (ZSTD_inBuffer){.src = f->bytes, .size = got > 0 ? (size_t)got : 0};
    return code == Z_OK ? LS_OK : ls_error_set(err, LS_E_IO, "Cannot read %.400s", why);
}

enum ls_rc ls_dump_file_open(struct ls_dump_file *f, const char *path, struct ls_error *err)
{
    const bool is_input = strcmp(path, "-") == 0;

    f->name = is_input ? "standard input" : path;
    f->file = is_input ? gzdopen(0, "rb") : gzopen(path, "rbe");
    if (f->file == NULL) {
        return ls_error_errno(err, errno, "Cannot open %.300s", f->name);
    }
    LS_TRY(fill(f, err));
    if (memcmp(f->bytes, ZSTD_MAGIC, strlen(ZSTD_MAGIC)) == 0 ||
        memcmp(f->bytes, ZSTD_SKIPPED, strlen(ZSTD_SKIPPED)) == 0) {
        f->zstd = ZSTD_createDCtx();
    }
    return LS_OK;
}

static enum ls_rc unpack(struct ls_dump_file *f, ZSTD_outBuffer *out, struct ls_error *err)
{
    const size_t result = ZSTD_decompressStream(f->zstd, out, &f->in);

    if (ZSTD_isError(result) || (f->in.size == 0 && out->pos == 0 && f->is_in_frame)) {
        return ls_error_set(err, LS_E_IO, "Cannot read %.300s: %s", f->name,
                            ZSTD_isError(result) ? ZSTD_getErrorName(result)
                                                 : "unexpected end of file");
    }
    f->is_in_frame = result != 0 && (f->in.size > 0 || f->is_in_frame);
    return LS_OK;
}

enum ls_rc ls_dump_file_read(struct ls_dump_file *f, char *out, size_t capacity, size_t *got,
                             struct ls_error *err)
{
    ZSTD_outBuffer text = {.dst = out, .size = capacity};

    do {
        LS_TRY(f->in.pos < f->in.size ? LS_OK : fill(f, err));
        if (f->zstd != NULL) {
            LS_TRY(unpack(f, &text, err));
        } else {
            text.pos = f->in.size - f->in.pos < capacity ? f->in.size - f->in.pos : capacity;
            memcpy(out, f->bytes + f->in.pos, text.pos);
            f->in.pos += text.pos;
        }
    } while (text.pos == 0 && f->in.size > 0);
    *got = text.pos;
    return LS_OK;
}

void ls_dump_file_close(struct ls_dump_file *f)
{
    ZSTD_freeDCtx(f->zstd);
    if (f->file != NULL) {
        gzclose(f->file);
    }
}
