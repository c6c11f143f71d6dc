/* See keyring.h. */
#include "gcomm/log/keyring.h"

#include "gcomm/log/seal.h"
#include "wsrep/os/spill.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

/* The IDs in the log's files, rising; 0 stands for clear segments. */
struct id_set {
    size_t count;
    uint32_t ids[LS_LOG_KEYS_MAX + 1];
};

static void add_id(struct id_set *set, uint32_t id)
{
    size_t at = 0;

    while (at < set->count && set->ids[at] < id) {
        at++;
    }
    if ((at < set->count && set->ids[at] == id) || set->count == LS_LOG_KEYS_MAX + 1) {
        return;
    }
    memmove(set->ids + at + 1, set->ids + at, (set->count - at) * sizeof(id));
    set->ids[at] = id;
    set->count++;
}

/* Under the lock. */
static struct id_set ids_in_use(const struct ls_log *log)
{
    struct id_set set = {};

    for (size_t i = 0; i < log->archive.count; i++) {
        add_id(&set, log->archive.segments[i].key_id);
    }
    for (size_t i = 0; i < log->segment_count; i++) {
        add_id(&set, log->segments[i]->key_id);
    }
    add_id(&set, atomic_load(&log->write_key)); /* a segment may be in the making */
    return set;
}

void ls_log_describe_keys(struct ls_log *log, char *out, size_t size)
{
    size_t at = 0;

    ls_mutex_lock(&log->lock);
    struct id_set set = ids_in_use(log);
    ls_mutex_unlock(&log->lock);
    for (size_t i = 0; i < set.count && at < size; i++) {
        int n = set.ids[i] == 0
                    ? snprintf(out + at, size - at, "none")
                    : snprintf(out + at, size - at, "%s%" PRIu32, i > 0 ? "," : "", set.ids[i]);
        at += (size_t)n;
    }
}

/* Under the lock. The next start must be able to open the log with these keys. */
static enum ls_rc check_keys(const struct ls_log *log, const struct ls_log_keys *keys,
                             struct ls_error *err)
{
    struct id_set set = ids_in_use(log);

    for (size_t i = 0; i < set.count; i++) {
        const struct ls_log_key *old = ls_log_keys_find(&log->keys, set.ids[i]);
        const struct ls_log_key *new = ls_log_keys_find(keys, set.ids[i]);

        if (old != NULL &&
            (new == NULL || memcmp(old->bytes, new->bytes, sizeof(old->bytes)) != 0)) {
            return ls_error_set(err, LS_E_INVAL,
                                "the write-set log still uses key %" PRIu32
                                ", but %s. The keys in force are unchanged. Restore that key "
                                "before the next start, and give a new key a higher ID",
                                old->id,
                                keys->count == 0 ? "log.key_file would be empty"
                                : new == NULL    ? "the key file has no key with this ID"
                                                 : "the key file has another key under this ID");
        }
    }
    return LS_OK;
}

enum ls_rc ls_log_set_keys(struct ls_log *log, const char *key_file, bool decrypt_only,
                           struct ls_error *err)
{
    struct ls_log_keys keys;
    enum ls_rc rc = ls_log_keys_read(key_file, &keys, err);

    if (rc != LS_OK) {
        return rc;
    }
    ls_mutex_lock(&log->lock);
    rc = check_keys(log, &keys, err);
    if (rc == LS_OK) {
        log->keys = keys;
        atomic_store(&log->write_key, decrypt_only ? 0 : keys.newest);
        atomic_store(&log->rotating, keys.newest != 0);
        ls_spill_set_place(log->dir, keys.newest != 0);
    }
    ls_mutex_unlock(&log->lock);
    ls_cipher_wipe(&keys, sizeof(keys));
    return rc;
}

/* The key for new segments, or the newest one. Its ID is 0 if there is none. */
static struct ls_log_key copy_key(struct ls_log *log, bool to_write)
{
    struct ls_log_key copy = {};

    ls_mutex_lock(&log->lock);
    const struct ls_log_key *key =
        ls_log_keys_find(&log->keys, to_write ? atomic_load(&log->write_key) : log->keys.newest);
    if (key != NULL) {
        copy = *key;
    }
    ls_mutex_unlock(&log->lock);
    return copy;
}

/* Wipes the key. */
static enum ls_rc wrap(struct ls_segment_header *h, struct ls_log_key *key, struct ls_error *err)
{
    bool ok = key->id != 0 && ls_seal_wrap(h, key->bytes);

    h->key_id = key->id;
    ls_cipher_wipe(key, sizeof(*key));
    return ok ? LS_OK : ls_error_set(err, LS_E_NOMEM, "OpenSSL cannot encrypt with AES-256-GCM");
}

enum ls_rc ls_keyring_prepare(struct ls_log *log, struct ls_segment_header *h, struct ls_error *err)
{
    struct ls_log_key key = copy_key(log, true);

    h->format = h->needs = key.id != 0 ? LS_LOG_FORMAT_ENCRYPTED : LS_LOG_FORMAT_CURRENT;
    if (key.id == 0) {
        return LS_OK;
    }
    ls_cipher_random(h->data_key, sizeof(h->data_key));
    return wrap(h, &key, err);
}

enum ls_rc ls_keyring_unwrap(struct ls_log *log, struct ls_segment_header *h, const char *path,
                             struct ls_error *err)
{
    ls_mutex_lock(&log->lock);
    enum ls_rc rc = ls_log_keys_unwrap(&log->keys, h, path, err);
    ls_mutex_unlock(&log->lock);
    return rc;
}

enum ls_rc ls_keyring_rewrap(struct ls_log *log, struct ls_segment_header *h, struct ls_error *err)
{
    struct ls_log_key key = copy_key(log, false);

    return wrap(h, &key, err);
}
