/* Writes and reads lockstep-members.log. The SST scripts spare that name.
 *
 *   size
 *      8  hash of the rest
 *      2  version, 1
 *    2*8  the two incarnations
 *     16  member id
 *      8  term
 *    3*8  name, address and identity file of the home
 *      1  1 if its data were complete
 *         the latest configuration and the committed one, each behind its size (4) */
#include "gcomm/engine/last_members.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/cursor.h"
#include "wsrep/base/hash.h"
#include "wsrep/os/file.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

#define VERSION 1
constexpr size_t HASH_SIZE = 8;
#define FILE_MAX (128 + 2 * LS_CONFIG_MAX_BYTES)

static const char *path_in(const char *dir, char path[PATH_MAX])
{
    snprintf(path, PATH_MAX, "%s/lockstep-members.log", dir);
    return path;
}

/* The members' states are left out: they change with each SST, and say nothing after an outage. */
static void put_config(struct ls_writer *w, const struct ls_config *config)
{
    struct ls_config stateless = *config;
    struct ls_writer size = *w;

    for (uint32_t i = 0; i < stateless.count; i++) {
        stateless.members[i].state = LS_NODE_UNDEFINED;
    }
    ls_put_u32(w, 0);
    const uint8_t *begin = w->pos;
    if (config->count > 0) {
        (void)ls_config_encode(&stateless, w);
    }
    ls_put_u32(&size, (uint32_t)(w->pos - begin));
}

/* The file's bytes, for free(). */
static uint8_t *encode(const struct last_members *m, size_t *size)
{
    uint8_t *bytes = ls_alloc_raw(FILE_MAX);

    struct ls_writer head = ls_writer_init(bytes, HASH_SIZE);
    struct ls_writer w = ls_writer_init(bytes + HASH_SIZE, FILE_MAX - HASH_SIZE);
    ls_put_u16(&w, VERSION);
    ls_put_u64(&w, m->member_incarnation);
    ls_put_u64(&w, m->waiting_incarnation);
    ls_put_bytes(&w, m->id.b, sizeof(m->id.b));
    ls_put_u64(&w, m->term);
    ls_put_u64(&w, m->home.name);
    ls_put_u64(&w, m->home.address);
    ls_put_u64(&w, m->home.file);
    ls_put_u8(&w, m->full);
    put_config(&w, &m->latest);
    put_config(&w, &m->old);
    LS_ASSERT(!w.failed);
    *size = (size_t)(w.pos - bytes);
    ls_put_u64(&head, ls_hash64(bytes + HASH_SIZE, *size - HASH_SIZE));
    return bytes;
}

uint64_t last_members_fingerprint(const struct last_members *m)
{
    size_t size;
    uint8_t *bytes = encode(m, &size);
    uint64_t hash = ls_hash64(bytes, size);

    free(bytes);
    return hash;
}

enum ls_rc last_members_write(const char *dir, const struct last_members *m, struct ls_error *err)
{
    char path[PATH_MAX];
    size_t size;
    uint8_t *bytes = encode(m, &size);
    enum ls_rc rc = ls_file_replace(path_in(dir, path), bytes, size, err);

    free(bytes);
    return rc;
}

static bool get_config(struct ls_reader *r, struct ls_config *config)
{
    size_t size = ls_get_u32(r);
    const uint8_t *bytes = ls_get_view(r, size);

    *config = (struct ls_config){};
    return !r->failed && (size == 0 || ls_config_decode(bytes, size, config, NULL) == LS_OK);
}

static bool decode(const char *bytes, size_t size, struct last_members *m)
{
    struct ls_reader r = ls_reader_init(bytes, size);
    uint64_t hash = ls_get_u64(&r);

    if (r.failed || hash != ls_hash64(bytes + HASH_SIZE, size - HASH_SIZE) ||
        ls_get_u16(&r) != VERSION) {
        return false;
    }
    m->member_incarnation = ls_get_u64(&r);
    m->waiting_incarnation = ls_get_u64(&r);
    ls_get_bytes(&r, m->id.b, sizeof(m->id.b));
    m->term = ls_get_u64(&r);
    m->home = (struct ls_start_home){.name = ls_get_u64(&r)};
    m->home.address = ls_get_u64(&r);
    m->home.file = ls_get_u64(&r);
    m->full = ls_get_u8(&r) != 0;
    return get_config(&r, &m->latest) && get_config(&r, &m->old);
}

enum ls_rc last_members_read(const char *dir, struct last_members *m, struct ls_error *err)
{
    char path[PATH_MAX], *bytes;
    size_t size;
    enum ls_rc rc = ls_file_read_small(path_in(dir, path), FILE_MAX, &bytes, &size, err);

    if (rc != LS_OK) {
        return rc;
    }
    bool whole = decode(bytes, size, m);
    free(bytes);
    return whole ? LS_OK : ls_error_set(err, LS_E_CORRUPT, "%s is corrupt", path);
}

enum ls_rc last_members_remove(const char *dir, struct ls_error *err)
{
    char path[PATH_MAX];

    if (!ls_file_exists(path_in(dir, path))) {
        return LS_OK;
    }
    enum ls_rc rc = ls_file_unlink(path, err);
    return rc == LS_OK ? ls_file_sync_dir(dir, err) : rc;
}
