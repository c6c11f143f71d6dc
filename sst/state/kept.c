/* Links the database's files, checks that they are unchanged, and links them back. */
#include "sst/state/kept.h"

#include "sst/state/grastate.h"
#include "wsrep/base/hash.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/file.h"
#include "wsrep/os/link.h"
#include "wsrep/os/tree.h"

#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define FILES LS_KEPT_DIR "/files"
#define STAMP LS_KEPT_DIR "/stamp"
#define LOCK LS_KEPT_DIR "/lock"
#define STAGING_DIR ".sst" /* the script creates it just before it deletes the database */
#define HASH_CHARS 17      /* with the end of the line */
#define STAMP_BYTES_MAX 65536
#define DEPTH_MAX 8

#define PATH(dir, name) join(dir, name, (char[PATH_MAX]){0})

/* A path that is too long becomes the empty one, for which every call fails. */
static const char *join(const char *dir, const char *name, char out[PATH_MAX])
{
    return snprintf(out, PATH_MAX, "%s/%s", dir, name) < PATH_MAX ? out : "";
}

static bool begins(const char *name, const char *prefix)
{
    return strncmp(name, prefix, strlen(prefix)) == 0;
}

static bool ends(const char *name, const char *suffix)
{
    size_t size = strlen(name), suffix_size = strlen(suffix);

    return size >= suffix_size && strcmp(name + size - suffix_size, suffix) == 0;
}

/* Names at the top that are no part of the database. Our marks, lockstep-*.dat, describe it. */
static bool is_left_alone(const char *name)
{
    return name[0] == '.' || ends(name, ".sst") || strcmp(name, "lost+found") == 0 ||
           strcmp(name, "grastate.dat") == 0 || ends(name, ".pid") ||
           (begins(name, "lockstep-") && !ends(name, ".dat"));
}

/* Schemas, and the storage engines' files at the top: what must all be of one moment. */
static bool is_data(const char *name, bool is_dir)
{
    return !is_left_alone(name) && (is_dir || begins(name, "ibdata") || begins(name, "undo") ||
                                    begins(name, "ib_logfile") || begins(name, "aria_log"));
}

static bool is_data_at(const char *dir, const char *name)
{
    return is_data(name, ls_tree_kind(PATH(dir, name)) == LS_TREE_DIR);
}

/* Of "=ibdata1:12M;ibdata2:12M:autoextend", up to the end of the line. */
static bool names_only_ibdata(const char *value)
{
    bool only = *value == '=';

    while (only && (*value == '=' || *value == ';')) {
        only = begins(value + 1, "ibdata");
        value += 1 + strcspn(value + 1, ";/\n");
    }
    return only && *value != '/';
}

/* The server accepts any beginning of an option's name that is unique. */
bool ls_kept_fits_options(const char *options)
{
    static const char *const dirs[] = {"innodb-data-h", "innodb-log-g",  "innodb-undo-d",
                                       "aria-log-d",    "rocksdb-datad", "rocksdb-wal-d"};
    bool fits = true;

    for (size_t i = 0; i < sizeof(dirs) / sizeof(dirs[0]); i++) {
        fits = fits && strstr(options, dirs[i]) == NULL;
    }
    for (const char *at = options; fits && (at = strstr(at, "innodb-data-file-p")) != NULL; at++) {
        fits = names_only_ibdata(at + strcspn(at, "=\n"));
    }
    return fits;
}

static bool add_to_hash(void *ctx, const struct ls_tree_entry *e)
{
    bool counts = e->depth > 0 || is_data(e->name, e->is_dir);

    if (counts) {
        const uint64_t facts[] = {ls_hash64(e->name, strlen(e->name)), e->is_dir ? 0 : e->size,
                                  e->is_dir ? 0 : (uint64_t)e->written_ms};
        *(uint64_t *)ctx += ls_hash64(facts, sizeof(facts));
    }
    return counts;
}

static void hash_files(const char *data_dir, char out[HASH_CHARS + 1])
{
    uint64_t hash = 0;

    ls_tree_walk(PATH(data_dir, FILES), DEPTH_MAX, add_to_hash, &hash);
    snprintf(out, HASH_CHARS + 1, "%016" PRIx64 "\n", hash);
}

/* Gives `from`, and everything below it, the second name `to`. */
/* NOLINTNEXTLINE(misc-no-recursion): DEPTH_MAX bounds it */
static enum ls_rc link_tree(const char *from, const char *to, unsigned depth, struct ls_error *err)
{
    enum ls_tree_kind kind = ls_tree_kind(from);
    struct ls_file_list list = {0};

    if (kind == LS_TREE_SPECIAL) {
        return LS_OK; /* the server's socket */
    }
    if (kind == LS_TREE_FILE && !ends(from, ".isl")) {
        return ls_link_hard(from, to, err);
    }
    if (kind != LS_TREE_DIR || depth > DEPTH_MAX) {
        return ls_error_set(err, LS_E_INVAL, "%s leads out of the data directory, or is unreadable",
                            from);
    }
    enum ls_rc rc = ls_tree_make_dir(to, from, err);
    if (rc == LS_OK) {
        rc = ls_file_list_dir(from, "", "", &list, err);
    }
    for (size_t i = 0; rc == LS_OK && i < list.count; i++) {
        const char *name = list.names[i];
        if (!ls_tree_is_dots(name) && (depth > 0 || !is_left_alone(name))) {
            rc = link_tree(PATH(from, name), PATH(to, name), depth + 1, err);
        }
    }
    ls_file_list_free(&list);
    return rc;
}

/* Every part of the database in `a` is the same file in `b`. */
/* NOLINTNEXTLINE(misc-no-recursion): DEPTH_MAX bounds it */
static bool is_linked(const char *a, const char *b, unsigned depth)
{
    struct ls_file_list list = {0};

    if (ls_tree_kind(a) != LS_TREE_DIR) {
        return ls_file_is_same(a, b);
    }
    bool linked = depth <= DEPTH_MAX && ls_file_list_dir(a, "", "", &list, NULL) == LS_OK;
    for (size_t i = 0; linked && i < list.count; i++) {
        const char *name = list.names[i];
        linked = ls_tree_is_dots(name) || (depth == 0 && !is_data_at(a, name)) ||
                 is_linked(PATH(a, name), PATH(b, name), depth + 1);
    }
    ls_file_list_free(&list);
    return linked;
}

void ls_kept_drop(const char *data_dir, int lock_fd)
{
    struct ls_error err = {0};

    ls_file_close(lock_fd);
    if (ls_file_unlink(PATH(data_dir, STAMP), NULL) == LS_OK) {
        (void)ls_file_sync_dir(PATH(data_dir, LS_KEPT_DIR), NULL);
    }
    if (ls_tree_remove(PATH(data_dir, LS_KEPT_DIR), &err) != LS_OK) {
        ls_warn("The files from before the SST still take disk space: %s. Delete %s/" LS_KEPT_DIR,
                err.text, data_dir);
    }
}

static enum ls_rc write_stamp(const struct ls_kept_dirs *dirs, struct ls_error *err)
{
    char *state = NULL;
    size_t size = 0;
    enum ls_rc rc = ls_file_read_small(PATH(dirs->state, "grastate.dat"),
                                       STAMP_BYTES_MAX - HASH_CHARS, &state, &size, err);
    char *stamp = rc == LS_OK ? malloc(HASH_CHARS + size + 1) : NULL;

    if (stamp != NULL) {
        hash_files(dirs->data, stamp);
        memcpy(stamp + HASH_CHARS, state, size);
        rc = ls_file_replace(PATH(dirs->data, STAMP), stamp, HASH_CHARS + size, err);
    } else if (rc == LS_OK) {
        rc = ls_error_set(err, LS_E_NOMEM, "no memory");
    }
    free(stamp);
    free(state);
    return rc;
}

enum ls_rc ls_kept_make(const struct ls_kept_dirs *dirs, int *lock_fd, struct ls_error *err)
{
    enum ls_rc rc = ls_tree_make_dir(PATH(dirs->data, LS_KEPT_DIR), dirs->data, err);

    *lock_fd = -1;
    if (rc == LS_OK) {
        rc = link_tree(dirs->data, PATH(dirs->data, FILES), 0, err);
    }
    if (rc == LS_OK) {
        rc = ls_file_open(PATH(dirs->data, LOCK), LS_FILE_WRITE | LS_FILE_CREATE, lock_fd, err);
    }
    if (rc == LS_OK) {
        rc = ls_file_lock(*lock_fd, LOCK, err);
    }
    if (rc == LS_OK) {
        rc = ls_file_sync_all(dirs->data, err);
    }
    if (rc == LS_OK) {
        rc = write_stamp(dirs, err);
    }
    if (rc == LS_OK) {
        ls_file_pass_on(*lock_fd);
    } else {
        ls_kept_drop(dirs->data, *lock_fd);
        *lock_fd = -1;
    }
    return rc;
}

/* Anything else in grastate.dat, or its absence, is the SST's end or an operator's work. Setting
 * safe_to_bootstrap alone does not make a database of what the script has left. */
static enum ls_rc is_in_sst(const struct ls_kept_dirs *dirs, bool *out, struct ls_error *err)
{
    struct ls_grastate s;
    char *text = NULL;
    size_t size;
    enum ls_rc rc =
        ls_file_read_small(PATH(dirs->state, "grastate.dat"), STAMP_BYTES_MAX, &text, &size, err);

    *out = rc == LS_OK && ls_grastate_parse(text, size, &s, NULL) == LS_OK &&
           ls_uuid_is_zero(&s.position.uuid) && ls_uuid_is_zero(&s.ddl.uuid) &&
           (!s.safe_to_bootstrap || ls_file_exists(PATH(dirs->data, STAGING_DIR)) ||
            ls_grastate_sst_interrupted(dirs->data));
    free(text);
    return rc == LS_E_NOTFOUND ? LS_OK : rc;
}

/* One that cannot be read is not absent. */
static bool lacks_stamp(const char *data_dir)
{
    char *stamp = NULL;
    size_t size;
    enum ls_rc rc = ls_file_read_small(PATH(data_dir, STAMP), STAMP_BYTES_MAX, &stamp, &size, NULL);

    free(stamp);
    return rc == LS_E_NOTFOUND;
}

bool ls_kept_is_pending(const struct ls_kept_dirs *dirs)
{
    bool in_sst = false;

    return !lacks_stamp(dirs->data) && is_in_sst(dirs, &in_sst, NULL) == LS_OK && in_sst;
}

enum ls_rc ls_kept_set_aside(const char *data_dir, struct ls_error *err)
{
    char name[NAME_MAX];
    unsigned number = 0;

    if (lacks_stamp(data_dir) || is_linked(PATH(data_dir, FILES), data_dir, 0)) {
        ls_kept_drop(data_dir, -1);
        return LS_OK;
    }
    do {
        snprintf(name, sizeof(name), LS_KEPT_ASIDE_DIR, ++number);
    } while (ls_file_exists(PATH(data_dir, name)));
    enum ls_rc rc = ls_file_rename(PATH(data_dir, LS_KEPT_DIR), PATH(data_dir, name), err);
    if (rc != LS_OK) {
        return rc;
    }
    ls_warn("The database from before the last SST is not put back, because grastate.dat or the "
            "SST method has changed since. It is in %s/files. Delete that directory once this "
            "node has the right data",
            PATH(data_dir, name));
    return ls_file_sync_dir(data_dir, err);
}

/* A script that outlives its server goes no further unless it has begun to replace the files. */
static enum ls_rc check_script_ended(const char *data_dir, struct ls_error *err)
{
    int fd;

    if (!ls_file_exists(PATH(data_dir, STAGING_DIR))) {
        return LS_OK;
    }
    enum ls_rc rc = ls_file_open(PATH(data_dir, LOCK), LS_FILE_WRITE | LS_FILE_CREATE, &fd, err);
    if (rc == LS_OK) {
        rc = ls_file_lock(fd, LOCK, err);
    }
    ls_file_close(fd);
    return rc;
}

/* Removes what the SST has left, and what a server has created in the empty directory since. */
static enum ls_rc remove_data(const char *data_dir, struct ls_error *err)
{
    struct ls_file_list list = {0};
    enum ls_rc rc = ls_file_list_dir(data_dir, "", "", &list, err);

    for (size_t i = 0; rc == LS_OK && i < list.count; i++) {
        const char *name = list.names[i];
        if (is_data_at(data_dir, name) || strcmp(name, STAGING_DIR) == 0 ||
            strcmp(name, "sst_in_progress") == 0) {
            rc = ls_tree_remove(PATH(data_dir, name), err);
        }
    }
    ls_file_list_free(&list);
    return rc;
}

static enum ls_rc link_back(const char *data_dir, struct ls_error *err)
{
    const char *files = PATH(data_dir, FILES);
    struct ls_file_list list = {0};
    enum ls_rc rc = ls_file_list_dir(files, "", "", &list, err);

    for (size_t i = 0; rc == LS_OK && i < list.count; i++) {
        const char *name = list.names[i];
        if (!ls_file_exists(PATH(data_dir, name))) {
            rc = link_tree(PATH(files, name), PATH(data_dir, name), 1, err);
        }
    }
    ls_file_list_free(&list);
    return rc == LS_OK ? ls_file_sync_all(data_dir, err) : rc;
}

/* A server may have opened the files since, as mariadbd --wsrep-recover does before each start.
 * That is harmless only if the script had deleted none of them. */
static enum ls_rc put_back(const struct ls_kept_dirs *dirs, const char *stamp, size_t size,
                           enum ls_kept_outcome *out, struct ls_error *err)
{
    const char *files = PATH(dirs->data, FILES);
    char hash[HASH_CHARS + 1];
    enum ls_rc rc = check_script_ended(dirs->data, err);

    if (rc != LS_OK) {
        return rc;
    }
    hash_files(dirs->data, hash);
    bool unchanged = size > HASH_CHARS && memcmp(hash, stamp, HASH_CHARS) == 0;
    if (!unchanged && (size <= HASH_CHARS || !is_linked(files, dirs->data, 0) ||
                       !is_linked(dirs->data, files, 0))) {
        *out = LS_KEPT_CHANGED;
        return LS_OK;
    }
    *out = LS_KEPT_PUT_BACK;
    rc = unchanged ? remove_data(dirs->data, err)
                   : ls_tree_remove(PATH(dirs->data, "sst_in_progress"), err);
    if (rc == LS_OK) {
        rc = link_back(dirs->data, err);
    }
    return rc != LS_OK ? rc
                       : ls_file_replace(PATH(dirs->state, "grastate.dat"), stamp + HASH_CHARS,
                                         size - HASH_CHARS, err);
}

enum ls_rc ls_kept_settle(const struct ls_kept_dirs *dirs, enum ls_kept_outcome *out,
                          struct ls_error *err)
{
    char *stamp = NULL;
    size_t size = 0;
    bool in_sst = false;

    *out = LS_KEPT_NONE;
    if (!ls_file_exists(PATH(dirs->data, LS_KEPT_DIR))) {
        return LS_OK;
    }
    *out = LS_KEPT_UNNEEDED;
    enum ls_rc rc =
        ls_file_read_small(PATH(dirs->data, STAMP), STAMP_BYTES_MAX, &stamp, &size, err);
    if (rc == LS_OK) {
        rc = is_in_sst(dirs, &in_sst, err);
    } else if (rc == LS_E_NOTFOUND) {
        rc = LS_OK;
    }
    if (rc == LS_OK && in_sst) {
        rc = put_back(dirs, stamp, size, out, err);
    } else if (rc == LS_OK) {
        rc = ls_kept_set_aside(dirs->data, err);
    }
    if (rc == LS_OK) {
        ls_kept_drop(dirs->data, -1);
    }
    free(stamp);
    return rc;
}
