/* lockstep-identity.sst: two slots of 512 bytes, at 0 and at 4096, little endian.
 *
 *     offset size
 *      0      8   "LOCKSTID"
 *      8      8   XXH3-64 of the bytes 16 to 511
 *     16      2   format
 *     18      2   lowest format version that a reader must know
 *     20      4   zero
 *     24      8   sequence: the slot with the higher one counts
 *     32     16   member uuid
 *     48      8   incarnation
 *     56      8   term
 *     64     16   vote
 *     80     16   group
 *     96      8   epoch
 *    104     16   epoch id
 *    120     40   boot id, zero-padded
 *    160      8   durable index
 *    168      8   seqno of a database that a power cut left ahead of the log
 *    176     32   home: name, address, file, cluster address
 *    208      8   seqno at which the provider is paused
 *    216      8   seqno of a commit that a cluster lacked
 *    224      8   home: machine
 *    232    128   hashes of the addresses at which members were met, 4 bytes each
 *    360      8   rank of a takeover that has left this node behind
 *    368     64   when the database was found ahead: term, epoch id, and the index, term, seqno
 *                 and chain hash of the log's end
 *    432      1   1 if the database may have early commits
 *    433      8   home: hardware
 *    441          zeros
 *
 * 4fc6e78 ignores the bytes from 176 on and writes zeros, 0a71a58 those from 200 on,
 * 983d4120 those from 224 on, 9404e66b those from 368 on, and e467087f those from 433 on.
 *
 * Formats 1 to 10 have the same layout. The file's format is one less than the cluster's, so that a
 * release which cannot read the log beside it refuses to start and leaves that log alone.
 *
 * A slot lies in one sector of common disks, and in one page: a killed process never leaves part of
 * one. The file is reserved as a whole at its creation, so a full disk cannot forbid a vote.
 */
#include "gcomm/log/identity.h"

#include "gcomm/log/names.h"
#include "wsrep/base/cursor.h"
#include "wsrep/base/hash.h"
#include "wsrep/os/file.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define MAGIC "LOCKSTID"
#define FORMAT_LOWEST 1
#define FORMAT (LS_RECORD_FORMAT - 1)
constexpr size_t SLOT_BYTES = 512;
#define SLOT_DISTANCE 4096
constexpr size_t FILE_BYTES = 2 * SLOT_DISTANCE;
#define CHECKED_AT 16
#define OPEN_TRIES 100

struct ls_identity_file {
    int fd;
    char *path;
    char *dir;
    uint64_t sequence; /* of the newest slot written */
    bool dir_synced;
    bool wipe; /* remains of a damaged identity are there: clear them with the next write */
    struct ls_error failure; /* code LS_OK: none */
};

enum slot_state { SLOT_EMPTY, SLOT_DAMAGED, SLOT_NEWER_FORMAT, SLOT_GOOD };

struct slot {
    enum slot_state state;
    uint64_t sequence;
    struct ls_identity id;
};

static void put_ahead(struct ls_writer *w, const struct ls_ahead *a)
{
    ls_put_u64(w, a->term);
    ls_put_bytes(w, a->epoch_id.b, sizeof(a->epoch_id.b));
    ls_put_u64(w, a->last.index);
    ls_put_u64(w, a->last.term);
    ls_put_i64(w, a->last.seqno);
    ls_put_u64(w, a->last.chain.lo);
    ls_put_u64(w, a->last.chain.hi);
}

static void get_ahead(struct ls_reader *r, struct ls_ahead *a)
{
    a->term = ls_get_u64(r);
    ls_get_bytes(r, a->epoch_id.b, sizeof(a->epoch_id.b));
    a->last.index = ls_get_u64(r);
    a->last.term = ls_get_u64(r);
    a->last.seqno = ls_get_i64(r);
    a->last.chain.lo = ls_get_u64(r);
    a->last.chain.hi = ls_get_u64(r);
}

static void slot_encode(const struct ls_identity *id, uint64_t sequence, uint8_t buf[SLOT_BYTES])
{
    struct ls_writer w = ls_writer_init(buf, SLOT_BYTES);
    const struct ls_uuid *member = ls_uuid_is_zero(&id->stored_id) ? &id->id : &id->stored_id;
    uint16_t format = id->raised_to != 0 ? (uint16_t)(id->raised_to - 1) : FORMAT_LOWEST;

    memset(buf, 0, SLOT_BYTES);
    ls_put_bytes(&w, MAGIC, 8);
    ls_put_u64(&w, 0);
    ls_put_u16(&w, format);
    ls_put_u16(&w, format);
    ls_put_u32(&w, 0);
    ls_put_u64(&w, sequence);
    ls_put_bytes(&w, member->b, sizeof(member->b));
    ls_put_u64(&w, id->incarnation);
    ls_put_u64(&w, id->term);
    ls_put_bytes(&w, id->vote.b, sizeof(id->vote.b));
    ls_put_bytes(&w, id->group.b, sizeof(id->group.b));
    ls_put_u64(&w, id->epoch);
    ls_put_bytes(&w, id->epoch_id.b, sizeof(id->epoch_id.b));
    ls_put_bytes(&w, id->boot_id, sizeof(id->boot_id));
    ls_put_u64(&w, id->durable_index);
    ls_put_i64(&w, id->ahead_seqno);
    ls_put_u64(&w, id->home.name);
    ls_put_u64(&w, id->home.address);
    ls_put_u64(&w, id->home.file);
    ls_put_u64(&w, id->home.peers);
    ls_put_i64(&w, id->paused_seqno);
    ls_put_i64(&w, id->refused_seqno);
    ls_put_u64(&w, id->home.machine);
    for (size_t i = 0; i < LS_MAX_MEMBERS; i++) {
        ls_put_u32(&w, id->met.addresses[i]);
    }
    ls_put_u64(&w, id->superseded_by);
    put_ahead(&w, &id->ahead);
    ls_put_u8(&w, id->commits_early);
    ls_put_u64(&w, id->home.hardware);

    w = ls_writer_init(buf + 8, sizeof(uint64_t));
    ls_put_u64(&w, ls_hash64(buf + CHECKED_AT, SLOT_BYTES - CHECKED_AT));
}

static void slot_decode(const uint8_t buf[SLOT_BYTES], struct slot *out)
{
    static const uint8_t zeros[SLOT_BYTES];
    struct ls_reader r = ls_reader_init(buf, SLOT_BYTES);
    const uint8_t *magic = ls_get_view(&r, 8);
    uint64_t checksum = ls_get_u64(&r);
    uint16_t needs;

    memset(out, 0, sizeof(*out));
    if (memcmp(buf, zeros, SLOT_BYTES) == 0) {
        out->state = SLOT_EMPTY;
        return;
    }
    (void)ls_get_u16(&r);
    needs = ls_get_u16(&r);
    (void)ls_get_u32(&r);
    out->sequence = ls_get_u64(&r);
    ls_get_bytes(&r, out->id.id.b, sizeof(out->id.id.b));
    out->id.incarnation = ls_get_u64(&r);
    out->id.term = ls_get_u64(&r);
    ls_get_bytes(&r, out->id.vote.b, sizeof(out->id.vote.b));
    ls_get_bytes(&r, out->id.group.b, sizeof(out->id.group.b));
    out->id.epoch = ls_get_u64(&r);
    ls_get_bytes(&r, out->id.epoch_id.b, sizeof(out->id.epoch_id.b));
    ls_get_bytes(&r, out->id.boot_id, sizeof(out->id.boot_id));
    out->id.durable_index = ls_get_u64(&r);
    out->id.ahead_seqno = ls_get_i64(&r);
    out->id.home.name = ls_get_u64(&r);
    out->id.home.address = ls_get_u64(&r);
    out->id.home.file = ls_get_u64(&r);
    out->id.home.peers = ls_get_u64(&r);
    out->id.paused_seqno = ls_get_i64(&r);
    out->id.refused_seqno = ls_get_i64(&r);
    out->id.home.machine = ls_get_u64(&r);
    for (size_t i = 0; i < LS_MAX_MEMBERS; i++) {
        out->id.met.addresses[i] = ls_get_u32(&r);
    }
    out->id.superseded_by = ls_get_u64(&r);
    get_ahead(&r, &out->id.ahead);
    out->id.commits_early = ls_get_u8(&r) != 0;
    out->id.home.hardware = ls_get_u64(&r);

    if (memcmp(magic, MAGIC, 8) != 0 ||
        checksum != ls_hash64(buf + CHECKED_AT, SLOT_BYTES - CHECKED_AT) ||
        out->id.term > (uint64_t)LS_COUNT_MAX || out->id.epoch > (uint64_t)LS_COUNT_MAX) {
        out->state = SLOT_DAMAGED;
    } else if (needs > FORMAT) {
        out->state = SLOT_NEWER_FORMAT;
    } else {
        out->id.boot_id[sizeof(out->id.boot_id) - 1] = '\0';
        out->id.raised_to = needs > FORMAT_LOWEST ? (uint16_t)(needs + 1) : 0;
        out->state = SLOT_GOOD;
    }
}

/* A torn slot comes from a power failure, never from a killed process. So if the machine has not
 * rebooted since the good slot was written, the corrupt one may have held a newer vote, and the
 * good one must not be trusted. */
static bool damage_is_torn_write(const struct slot *good)
{
    char boot_id[LS_BOOT_ID_SIZE];

    return ls_file_read_boot_id(boot_id, NULL) != LS_OK || strcmp(boot_id, good->id.boot_id) != 0;
}

/* The number may wrap: the two slots are never far apart. */
static bool is_newer(const struct slot *a, const struct slot *b)
{
    return (int64_t)(a->sequence - b->sequence) > 0;
}

static enum ls_rc choose(struct ls_identity_file *f, const struct slot slots[2],
                         struct ls_identity *out, enum ls_rc *state, struct ls_error *err)
{
    const struct slot *best = NULL;
    bool damaged = false;

    for (int i = 0; i < 2; i++) {
        if (slots[i].state == SLOT_NEWER_FORMAT) {
            return ls_error_set(err, LS_E_VERSION,
                                "%s was written by a newer version: start that version, or remove "
                                "grastate.dat to join as a new member",
                                f->path);
        }
        bool good = slots[i].state == SLOT_GOOD && (slots[i].sequence & 1) == (uint64_t)i;
        damaged |= slots[i].state != SLOT_EMPTY && !good;
        if (good && (best == NULL || is_newer(&slots[i], best))) {
            best = &slots[i];
        }
    }
    if (best != NULL) {
        f->sequence = best->sequence;
    }
    if (best != NULL && (!damaged || damage_is_torn_write(best))) {
        *out = best->id;
        *state = LS_OK;
    } else {
        *state = damaged ? LS_E_CORRUPT : LS_E_NOTFOUND;
        f->wipe = damaged;
    }
    return LS_OK;
}

static enum ls_rc load(struct ls_identity_file *f, bool reserve, struct ls_identity *out,
                       enum ls_rc *state, struct ls_error *err)
{
    uint8_t buf[SLOT_BYTES];
    struct slot slots[2];
    uint64_t size = 0;
    size_t got;
    enum ls_rc rc = ls_file_size(f->fd, &size, f->path, err);

    for (int i = 0; i < 2 && rc == LS_OK; i++) {
        memset(buf, 0, sizeof(buf));
        rc = ls_file_read_at(f->fd, buf, sizeof(buf), (uint64_t)i * SLOT_DISTANCE, &got, f->path,
                             err);
        slot_decode(buf, &slots[i]);
    }
    if (rc == LS_OK) {
        rc = choose(f, slots, out, state, err);
    }
    if (rc == LS_OK && reserve && size < FILE_BYTES) {
        rc = ls_file_allocate(f->fd, size, FILE_BYTES, f->path, err);
    }
    return rc;
}

/* Opens and locks the file. Retries if another process removed it between the two. */
static enum ls_rc open_locked(const char *path, unsigned flags, int *fd, struct ls_error *err)
{
    for (int i = 0; i < OPEN_TRIES; i++) {
        enum ls_rc rc = ls_file_open(path, flags, fd, err);
        if (rc != LS_OK) {
            return rc;
        }
        rc = ls_file_lock(*fd, path, err);
        if (rc == LS_OK && ls_file_is_at(*fd, path)) {
            return LS_OK;
        }
        ls_file_close(*fd);
        *fd = -1;
        if (rc != LS_OK) {
            return rc;
        }
    }
    return ls_error_set(
        err, LS_E_BUSY,
        "%s keeps being removed and recreated: check for another process that uses this directory",
        path);
}

/* Locks the file by the name that it has, so that no server uses dir, and migrates the names. */
static enum ls_rc open_migrated(const char *dir, const char *path, unsigned flags, int *fd,
                                struct ls_error *err)
{
    char found[PATH_MAX];
    const char *name;
    enum ls_rc rc = ls_names_find_identity(dir, &name, err);

    snprintf(found, sizeof(found), "%s/%s", dir, name);
    rc = rc == LS_OK ? open_locked(found, flags, fd, err) : rc;
    if (rc != LS_OK) {
        return rc;
    }
    rc = ls_names_migrate(dir, err);
    if (rc == LS_OK && ls_file_is_at(*fd, path)) {
        return LS_OK;
    }
    ls_file_close(*fd);
    *fd = -1;
    return rc == LS_OK ? open_locked(path, flags, fd, err) : rc;
}

enum ls_rc ls_identity_open(const char *dir, struct ls_identity_file **file,
                            struct ls_identity *out, enum ls_rc *state, struct ls_error *err)
{
    struct ls_identity_file *f = calloc(1, sizeof(*f));
    enum ls_rc rc;

    *file = NULL;
    *state = LS_E_NOTFOUND;
    memset(out, 0, sizeof(*out));
    if (f == NULL) {
        return ls_error_set(err, LS_E_NOMEM, "no memory to open the identity file");
    }
    f->fd = -1;
    f->dir = strdup(dir);
    if (f->dir == NULL || asprintf(&f->path, "%s/" LS_IDENTITY_NAME, dir) < 0) {
        f->path = NULL;
        rc = ls_error_set(err, LS_E_NOMEM, "no memory to open the identity file");
    } else {
        rc = open_migrated(dir, f->path, LS_FILE_WRITE | LS_FILE_CREATE, &f->fd, err);
    }
    if (rc == LS_OK) {
        rc = ls_names_link(f->path, err);
    }
    if (rc == LS_OK) {
        rc = load(f, true, out, state, err);
    }
    if (rc != LS_OK) {
        ls_identity_close(f);
        return rc;
    }
    *file = f;
    return LS_OK;
}

enum ls_rc ls_identity_peek(const char *dir, struct ls_identity *out, enum ls_rc *state,
                            bool *in_use, struct ls_error *err)
{
    struct ls_identity_file f = {.fd = -1};
    const char *name;
    enum ls_rc rc = ls_names_find_identity(dir, &name, err);

    *state = LS_E_NOTFOUND;
    *in_use = false;
    memset(out, 0, sizeof(*out));
    if (asprintf(&f.path, "%s/%s", dir, name) < 0) {
        return ls_error_set(err, LS_E_NOMEM, "no memory for a path");
    }
    rc = rc == LS_OK ? ls_file_open(f.path, LS_FILE_READ, &f.fd, err) : rc;
    if (rc == LS_OK) {
        rc = ls_file_lock_shared(f.fd, f.path, err);
        *in_use = rc == LS_E_BUSY;
        rc = rc == LS_OK || *in_use ? load(&f, false, out, state, err) : rc;
    }
    ls_file_close(f.fd);
    free(f.path);
    return rc == LS_E_NOTFOUND ? LS_OK : rc;
}

enum ls_rc ls_identity_write(struct ls_identity_file *file, const struct ls_identity *id,
                             struct ls_error *err)
{
    static const uint8_t zeros[SLOT_BYTES];
    uint8_t buf[SLOT_BYTES];
    uint64_t sequence = file->sequence + 1;
    uint64_t offset = (sequence & 1) * SLOT_DISTANCE;
    struct ls_error why;
    enum ls_rc rc;

    if (file->failure.code != LS_OK) {
        /* After a failed sync the content on disk is unknown (rule 19). */
        return ls_error_set(err, file->failure.code, "%s", file->failure.text);
    }
    slot_encode(id, sequence, buf);
    rc = ls_file_write_at(file->fd, buf, sizeof(buf), offset, file->path, &why);
    if (rc == LS_OK && file->wipe) {
        rc = ls_file_write_at(file->fd, zeros, sizeof(zeros), SLOT_DISTANCE - offset, file->path,
                              &why);
    }
    if (rc == LS_OK) {
        rc = ls_file_sync_data(file->fd, file->path, &why);
    }
    if (rc == LS_OK && !file->dir_synced) {
        rc = ls_file_sync_dir(file->dir, &why);
        file->dir_synced = rc == LS_OK;
    }
    if (rc != LS_OK) {
        file->failure = why;
        return ls_error_set(err, rc, "%s", why.text);
    }
    file->sequence = sequence;
    file->wipe = false;
    return LS_OK;
}

uint64_t ls_identity_file_id(const struct ls_identity_file *file)
{
    return ls_file_fingerprint(file->fd);
}

bool ls_identity_is_disturbed(const struct ls_identity_file *file)
{
    uint64_t size;

    return ls_file_size(file->fd, &size, file->path, NULL) == LS_OK &&
           (size < FILE_BYTES || ls_file_has_lost_name(file->fd, file->path) ||
            (ls_file_is_at(file->fd, file->path) && !ls_names_is_linked(file->path)));
}

enum ls_rc ls_identity_restore(struct ls_identity_file *file, struct ls_identity *id,
                               struct ls_error *err)
{
    if (!ls_file_is_at(file->fd, file->path)) {
        int fd;
        enum ls_rc rc = open_locked(file->path, LS_FILE_WRITE | LS_FILE_CREATE, &fd, err);

        if (rc != LS_OK) {
            return rc;
        }
        bool original = id->home.file == ls_identity_file_id(file); /* a copy stays one */

        ls_file_close(file->fd);
        file->fd = fd;
        id->home.file = original ? ls_identity_file_id(file) : id->home.file;
    }
    enum ls_rc rc = ls_names_link(file->path, err);
    file->dir_synced = false;
    for (int slot = 0; slot < 2 && rc == LS_OK; slot++) {
        rc = ls_identity_write(file, id, err);
    }
    return rc == LS_OK ? ls_file_set_size(file->fd, FILE_BYTES, file->path, err) : rc;
}

void ls_identity_close(struct ls_identity_file *file)
{
    if (file == NULL) {
        return;
    }
    ls_file_close(file->fd);
    free(file->path);
    free(file->dir);
    free(file);
}

bool ls_identity_is_in(const char *dir)
{
    char path[PATH_MAX], old_path[PATH_MAX];

    snprintf(path, sizeof(path), "%s/" LS_IDENTITY_NAME, dir);
    snprintf(old_path, sizeof(old_path), "%s/" LS_IDENTITY_OLD_NAME, dir);
    return ls_file_exists(path) || ls_file_exists(old_path);
}

enum ls_rc ls_identity_remove(const char *dir, struct ls_error *err)
{
    char *path;
    enum ls_rc rc;
    int fd;

    if (asprintf(&path, "%s/" LS_IDENTITY_NAME, dir) < 0) {
        return ls_error_set(err, LS_E_NOMEM, "no memory for a path");
    }
    /* With the lock: a server that runs must not lose its identity. */
    rc = open_migrated(dir, path, LS_FILE_WRITE, &fd, err);
    if (rc == LS_OK) {
        rc = ls_names_remove(path, err);
        ls_file_close(fd);
        if (rc == LS_OK) {
            rc = ls_file_sync_dir(dir, err);
        }
    } else if (rc == LS_E_NOTFOUND) {
        rc = LS_OK;
    }
    free(path);
    return rc;
}
