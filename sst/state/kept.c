/* Takes the database's files out of the data directory, and puts them back. Each step is durable
 * before the next one begins. */
#include "sst/state/kept.h"

#include "sst/state/files.h"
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
#define SEALED LS_KEPT_DIR "/sealed"
#define LOCK LS_KEPT_DIR "/lock"
#define STAGING_DIR ".sst" /* the script receives the copy there */
#define PROGRESS_FILE "sst_in_progress"
#define HASH_CHARS 17 /* with the end of the line */
#define STAMP_BYTES_MAX 65536
#define DEPTH_MAX 8

#define PATH(dir, name) join(dir, name, (char[PATH_MAX]){})

/* A path that is too long becomes the empty one, for which every call fails. */
static const char *join(const char *dir, const char *name, char out[PATH_MAX])
{
    return snprintf(out, PATH_MAX, "%s/%s", dir, name) < PATH_MAX ? out : "";
}

static enum ls_rc make_dir_like(const char *path, const char *like, struct ls_error *err)
{
    unsigned mode = 0;
    enum ls_rc rc = ls_tree_mode(like, &mode, err);

    return rc == LS_OK && ls_tree_make_dir(path, mode, err) == LS_OK ? LS_OK : LS_E_IO;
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

/* Names at the top that are no part of the database. */
static bool is_left_alone(const char *name)
{
    const struct ls_state_file *file = ls_state_file_find(name);

    if (file != NULL) {
        return file->at_sst != LS_FATE_WITH_DATABASE;
    }
    return name[0] == '.' || ends(name, ".sst") || strcmp(name, "lost+found") == 0 ||
           ends(name, ".pid");
}

/* Schemas, and the storage engines' files at the top: what must all be of one moment. The script
 * deletes all of them. */
static bool is_data(const char *name, bool is_dir)
{
    if (is_left_alone(name) || ends(name, ".pem") || ends(name, ".err") || ends(name, ".log")) {
        return false;
    }
    return is_dir || begins(name, "ibdata") || begins(name, "undo") || begins(name, "ib_logfile") ||
           begins(name, "aria_log");
}

/* The database's entries at the top of dir: its schemas, or else its files. */
static enum ls_rc list_data(const char *dir, bool schemas, struct ls_file_list *out,
                            struct ls_error *err)
{
    enum ls_rc rc = ls_file_list_dir(dir, "", "", out, err);
    size_t count = 0;

    for (size_t i = 0; i < out->count; i++) {
        char *name = out->names[i];
        enum ls_tree_kind kind = is_left_alone(name) ? LS_TREE_FILE : ls_tree_kind(PATH(dir, name));
        if (kind == LS_TREE_UNKNOWN) {
            rc = ls_error_set(err, LS_E_IO, "cannot read %s", PATH(dir, name));
        }
        if ((kind == LS_TREE_DIR) == schemas && is_data(name, schemas)) {
            out->names[count++] = name;
        } else {
            free(name);
        }
    }
    out->count = count;
    return rc;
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
    bool fits = strstr(options, "--cpat") == NULL;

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
    struct ls_file_list list = {};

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
    enum ls_rc rc = make_dir_like(to, from, err);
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

/* Moves the database's entries to the directory `to`; NULL: deletes them. The schemas go last, so
 * that what is left after a crash still counts as a database. */
static enum ls_rc clear_data(const char *data_dir, const char *to, struct ls_error *err)
{
    enum ls_rc rc = LS_OK;

    for (int schemas = 0; rc == LS_OK && schemas <= 1; schemas++) {
        struct ls_file_list list = {};
        rc = list_data(data_dir, schemas, &list, err);
        for (size_t i = 0; rc == LS_OK && i < list.count; i++) {
            const char *from = PATH(data_dir, list.names[i]);
            rc = to != NULL ? ls_file_rename(from, PATH(to, list.names[i]), err)
                            : ls_tree_remove(from, err);
        }
        ls_file_list_free(&list);
        rc = rc == LS_OK ? ls_file_sync_all(data_dir, err) : rc;
    }
    return rc;
}

static enum ls_rc change_stage(const char *data_dir, const char *from, const char *to,
                               struct ls_error *err)
{
    enum ls_rc rc = ls_file_rename(PATH(data_dir, from), PATH(data_dir, to), err);

    return rc == LS_OK ? ls_file_sync_dir(PATH(data_dir, LS_KEPT_DIR), err) : rc;
}

static enum ls_rc take_lock(const char *data_dir, int *fd, struct ls_error *err)
{
    enum ls_rc rc = ls_file_open(PATH(data_dir, LOCK), LS_FILE_WRITE | LS_FILE_CREATE, fd, err);

    return rc == LS_OK ? ls_file_lock(*fd, LOCK, err) : rc;
}

void ls_kept_drop(const char *data_dir, int lock_fd)
{
    struct ls_error err = {};

    ls_file_close(lock_fd);
    if (ls_tree_remove(PATH(data_dir, SEALED), &err) != LS_OK ||
        ls_tree_remove(PATH(data_dir, STAMP), &err) != LS_OK ||
        ls_file_sync_dir(PATH(data_dir, LS_KEPT_DIR), &err) != LS_OK ||
        ls_tree_remove(PATH(data_dir, LS_KEPT_DIR), &err) != LS_OK) {
        ls_warn("The files from before the SST still take disk space: %s. Delete %s/" LS_KEPT_DIR,
                err.text, data_dir);
    }
}

enum ls_rc ls_kept_make(const struct ls_kept_dirs *dirs, int *lock_fd, struct ls_error *err)
{
    enum ls_rc rc = make_dir_like(PATH(dirs->data, LS_KEPT_DIR), dirs->data, err);

    *lock_fd = -1;
    if (rc != LS_OK) {
        return rc;
    }
    rc = link_tree(dirs->data, PATH(dirs->data, FILES), 0, err);
    rc = rc == LS_OK ? take_lock(dirs->data, lock_fd, err) : rc;
    rc = rc == LS_OK ? ls_file_sync_all(dirs->data, err) : rc;
    if (rc == LS_OK) {
        ls_file_pass_on(*lock_fd);
    } else {
        ls_kept_drop(dirs->data, *lock_fd);
        *lock_fd = -1;
    }
    return rc;
}

enum ls_rc ls_kept_stamp(const struct ls_kept_dirs *dirs, struct ls_error *err)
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

enum ls_rc ls_kept_seal(const char *data_dir, struct ls_error *err)
{
    enum ls_rc rc = clear_data(data_dir, NULL, err);

    return rc == LS_OK ? change_stage(data_dir, STAMP, SEALED, err) : rc;
}

/* ---- the next start ---- */

struct found {
    struct ls_kept_evidence evidence;
    char *stamp; /* for free() */
    size_t stamp_size;
};

static bool has_name(const struct ls_file_list *list, const char *name)
{
    bool has = false;

    for (size_t i = 0; i < list->count; i++) {
        has = has || strcmp(list->names[i], name) == 0;
    }
    return has;
}

static enum ls_rc read_stage(const char *data_dir, enum ls_kept_stage *out, struct ls_error *err)
{
    struct ls_file_list list = {};
    enum ls_rc rc = ls_file_list_dir(PATH(data_dir, LS_KEPT_DIR), "", "", &list, err);

    *out = rc != LS_OK                 ? LS_KEPT_ABSENT
           : has_name(&list, "stamp")  ? LS_KEPT_SHARED
           : has_name(&list, "sealed") ? LS_KEPT_SEALED
                                       : LS_KEPT_SPARE;
    ls_file_list_free(&list);
    return rc == LS_E_NOTFOUND ? LS_OK : rc;
}

static enum ls_rc read_grastate(const char *dir, struct ls_kept_evidence *e, struct ls_error *err)
{
    struct ls_grastate s;
    struct ls_error why = {};
    char *text = NULL;
    size_t size;
    enum ls_rc rc =
        ls_file_read_small(PATH(dir, "grastate.dat"), STAMP_BYTES_MAX, &text, &size, err);

    if (rc == LS_OK && ls_grastate_parse(text, size, &s, &why) != LS_OK) {
        rc = ls_error_set(err, LS_E_CORRUPT, "grastate.dat is invalid: %s", why.text);
    } else if (rc == LS_OK) {
        e->no_position = ls_uuid_is_zero(&s.position.uuid) && ls_uuid_is_zero(&s.ddl.uuid);
        e->safe_to_bootstrap = s.safe_to_bootstrap;
    }
    free(text);
    return rc == LS_E_NOTFOUND ? LS_OK : rc;
}

static enum ls_rc read_sealed(const struct ls_kept_dirs *dirs, struct found *f,
                              struct ls_error *err)
{
    struct ls_kept_evidence *e = &f->evidence;
    struct ls_file_list all = {}, schemas = {};
    char hash[HASH_CHARS + 1];
    enum ls_rc rc = ls_file_read_small(PATH(dirs->data, SEALED), STAMP_BYTES_MAX, &f->stamp,
                                       &f->stamp_size, err);

    rc = rc == LS_OK ? read_grastate(dirs->state, e, err) : rc;
    rc = rc == LS_OK ? ls_file_list_dir(dirs->data, "", "", &all, err) : rc;
    rc = rc == LS_OK ? list_data(dirs->data, true, &schemas, err) : rc;
    if (rc == LS_OK) {
        hash_files(dirs->data, hash);
        e->tampered = f->stamp_size <= HASH_CHARS || memcmp(hash, f->stamp, HASH_CHARS) != 0;
        e->has_schemas = schemas.count > 0;
        e->has_script_files = has_name(&all, STAGING_DIR) || has_name(&all, PROGRESS_FILE);
    }
    ls_file_list_free(&all);
    ls_file_list_free(&schemas);
    return rc;
}

/* With lock_fd it takes the lock first, so that the evidence stays true. */
static enum ls_rc collect(const struct ls_kept_dirs *dirs, int *lock_fd, struct found *f,
                          struct ls_error *err)
{
    enum ls_rc rc = read_stage(dirs->data, &f->evidence.stage, err);

    if (f->evidence.stage == LS_KEPT_SEALED) {
        rc = lock_fd != NULL ? take_lock(dirs->data, lock_fd, err) : LS_OK;
        f->evidence.script_runs = rc == LS_E_BUSY;
        rc = rc == LS_OK ? read_sealed(dirs, f, err) : rc;
    }
    f->evidence.unreadable = rc != LS_OK;
    return rc;
}

bool ls_kept_is_pending(const struct ls_kept_dirs *dirs)
{
    struct found f = {};

    (void)collect(dirs, NULL, &f, NULL);
    free(f.stamp);
    return ls_kept_decide(&f.evidence) == LS_KEPT_PUT_BACK;
}

/* Creates the next free LS_KEPT_ASIDE_DIR. */
static enum ls_rc make_aside_dir(const char *data_dir, char out[PATH_MAX], struct ls_error *err)
{
    char name[NAME_MAX];
    unsigned number = 0;

    do {
        snprintf(name, sizeof(name), LS_KEPT_ASIDE_DIR, ++number);
    } while (ls_file_exists(join(data_dir, name, out)));
    return make_dir_like(out, data_dir, err);
}

static enum ls_rc set_aside(const char *data_dir, const struct ls_kept_evidence *e,
                            struct ls_error *err)
{
    char aside[PATH_MAX];
    enum ls_rc rc = make_aside_dir(data_dir, aside, err);

    rc = rc == LS_OK ? ls_file_rename(PATH(data_dir, LS_KEPT_DIR), aside, err) : rc;
    if (rc != LS_OK) {
        return rc;
    }
    ls_warn("The database from before the last SST is not put back, because %s. It is in %s/files. "
            "Delete that directory once this node has the right data",
            e->stage == LS_KEPT_SHARED ? "the server was interrupted while it moved the files, and "
                                         "another one may have written to a part of them"
            : e->tampered              ? "its files have been changed since"
                                       : "grastate.dat has changed since",
            aside);
    return ls_file_sync_dir(data_dir, err);
}

/* Schemas are the donor's copy, or a backup that an operator has put there: nothing tells which.
 * Files without a schema are what a server has created in the empty directory. */
static enum ls_rc make_way(const char *data_dir, bool has_schemas, struct ls_error *err)
{
    char aside[PATH_MAX];
    enum ls_rc rc = ls_tree_remove(PATH(data_dir, STAGING_DIR), err);

    if (rc == LS_OK && has_schemas && (rc = make_aside_dir(data_dir, aside, err)) == LS_OK) {
        ls_warn("The data directory has files of another database, probably the donor's. They move "
                "to %s. Delete that directory unless you have put them there",
                aside);
    }
    return rc == LS_OK ? clear_data(data_dir, has_schemas ? aside : NULL, err) : rc;
}

static enum ls_rc link_back(const char *data_dir, struct ls_error *err)
{
    const char *files = PATH(data_dir, FILES);
    struct ls_file_list list = {};
    enum ls_rc rc = ls_file_list_dir(files, "", "", &list, err);

    for (size_t i = 0; rc == LS_OK && i < list.count; i++) {
        const char *from = PATH(files, list.names[i]), *to = PATH(data_dir, list.names[i]);
        if (is_data(list.names[i], ls_tree_kind(from) != LS_TREE_FILE) || !ls_file_exists(to)) {
            rc = link_tree(from, to, 1, err);
        }
    }
    ls_file_list_free(&list);
    return rc;
}

/* After a failure, as on a full disk. No server has run since the seal was broken, so the next
 * start may try again. Once grastate.dat has a position, the files must stay. */
static void seal_again(const struct ls_kept_dirs *dirs)
{
    struct ls_kept_evidence e = {};

    if (read_grastate(dirs->state, &e, NULL) == LS_OK && e.no_position) {
        (void)ls_kept_seal(dirs->data, NULL);
    }
}

static enum ls_rc put_back(const struct ls_kept_dirs *dirs, const struct found *f,
                           struct ls_error *err)
{
    enum ls_rc rc = make_way(dirs->data, f->evidence.has_schemas, err);

    if (rc != LS_OK) {
        return rc;
    }
    rc = change_stage(dirs->data, SEALED, STAMP, err);
    rc = rc == LS_OK ? link_back(dirs->data, err) : rc;
    rc = rc == LS_OK ? ls_tree_remove(PATH(dirs->data, PROGRESS_FILE), err) : rc;
    rc = rc == LS_OK ? ls_file_sync_all(dirs->data, err) : rc;
    if (rc == LS_OK) {
        rc = ls_file_replace(PATH(dirs->state, "grastate.dat"), f->stamp + HASH_CHARS,
                             f->stamp_size - HASH_CHARS, err);
    }
    if (rc != LS_OK) {
        seal_again(dirs);
    }
    return rc;
}

enum ls_rc ls_kept_settle(const struct ls_kept_dirs *dirs, bool storage_open,
                          enum ls_kept_action *out, struct ls_error *err)
{
    struct found f = {.evidence.storage_open = storage_open};
    int lock_fd = -1;
    enum ls_rc rc = collect(dirs, &lock_fd, &f, err);

    *out = ls_kept_decide(&f.evidence);
    if (*out == LS_KEPT_PUT_BACK) {
        rc = put_back(dirs, &f, err);
    } else if (*out == LS_KEPT_SET_ASIDE) {
        rc = set_aside(dirs->data, &f.evidence, err);
    } else if (*out == LS_KEPT_STOP && rc == LS_OK) {
        rc = ls_error_set(err, LS_E_INVAL,
                          "the storage engines are open already. Start once with "
                          "wsrep_sst_method=mariabackup");
    }
    ls_file_close(lock_fd);
    if (rc == LS_OK && (*out == LS_KEPT_PUT_BACK || *out == LS_KEPT_DROP)) {
        ls_kept_drop(dirs->data, -1);
    }
    free(f.stamp);
    return rc;
}
