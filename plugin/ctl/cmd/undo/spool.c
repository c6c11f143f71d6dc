/* See spool.h. A record's offset is its nonce. */
#include "plugin/ctl/cmd/undo/spool.h"

#include "plugin/ctl/os/folder.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/file.h"
#include "wsrep/service/service.h"

#include <stdlib.h>
#include <string.h>

#define WHAT "the temporary file (set TMPDIR)"

struct trailer {
    uint8_t tag[LS_CIPHER_TAG_BYTES];
    uint64_t size;
};

enum ls_rc ls_spool_open(struct ls_spool *s, struct ls_error *err)
{
    uint8_t key[LS_CIPHER_KEY_BYTES];
    LS_AUTO char *dir = NULL;

    *s = (struct ls_spool){.fd = -1};
    LS_TRY(ls_service_temp_dir(&dir, err));
    LS_AUTO char *path = ls_ctl_format("%s/rows", dir);
    enum ls_rc rc = ls_folder_create_file(path, &s->fd, err);
    (void)ls_folder_remove(dir, false, NULL);
    ls_cipher_random(key, sizeof(key));
    if (rc == LS_OK && (s->cipher = ls_cipher_create(key)) == NULL) {
        ls_file_close(s->fd);
        rc = ls_error_set(err, LS_E_NOMEM, "no memory for a cipher");
    }
    ls_cipher_wipe(key, sizeof(key));
    return rc;
}

void ls_spool_close(struct ls_spool *s)
{
    if (s->cipher != NULL) {
        ls_file_close(s->fd);
        ls_cipher_destroy(s->cipher);
        s->cipher = NULL;
    }
}

static enum ls_rc crypt_record(const struct ls_spool *s, bool encrypt, struct ls_ctl_buf *record,
                               struct trailer *t, struct ls_error *err)
{
    uint8_t nonce[LS_CIPHER_NONCE_BYTES] = {};

    memcpy(nonce, &s->size, sizeof(s->size));
    struct ls_cipher_run run =
        ls_cipher_begin(s->cipher, encrypt, nonce, &t->size, sizeof(t->size));
    ls_cipher_update(&run, record->text, record->text, record->size);
    return ls_cipher_end(&run, t->tag) ? LS_OK
                                       : ls_error_set(err, LS_E_CORRUPT, WHAT " is corrupt");
}

enum ls_rc ls_spool_push(struct ls_spool *s, struct ls_ctl_buf *record, struct ls_error *err)
{
    struct trailer t = {.size = record->size};
    enum ls_rc rc = crypt_record(s, true, record, &t, err);

    ls_ctl_buf_bytes(record, &t, sizeof(t));
    rc = rc != LS_OK ? rc : ls_file_write_at(s->fd, record->text, record->size, s->size, WHAT, err);
    s->size += record->size;
    record->size = 0;
    return rc;
}

enum ls_rc ls_spool_pop(struct ls_spool *s, struct ls_ctl_buf *record, struct ls_error *err)
{
    struct trailer t = {};
    size_t got;

    s->size -= sizeof(t);
    enum ls_rc rc = ls_file_read_at(s->fd, &t, sizeof(t), s->size, &got, WHAT, err);
    if (rc != LS_OK || t.size > s->size) {
        return rc != LS_OK ? rc : ls_error_set(err, LS_E_CORRUPT, WHAT " is corrupt");
    }
    s->size -= t.size;
    ls_ctl_buf_free(record);
    *record = (struct ls_ctl_buf){ls_alloc(t.size + 1), t.size, t.size + 1};
    LS_TRY(ls_file_read_at(s->fd, record->text, t.size, s->size, &got, WHAT, err));
    return crypt_record(s, false, record, &t, err);
}
