/* See names.h.
 *
 * An older release treats a link as its file. It creates segments as plain files with old names;
 * when it removes a segment, the file stays behind without its link; and when it renames one, the
 * link leads to a file of another name. Each step of the migration therefore keeps this true: while
 * a segment exists that only an older release can have made, the old names are the whole log.
 * Otherwise the new names are. */
#include "gcomm/log/names.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/file.h"
#include "wsrep/os/link.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>

#define STALE_SUFFIX ".stale"
#define SEGMENT_MAGIC "LOCKSTEP"
constexpr size_t NAME_SIZE = 64;
#define DIGITS_LEAST 8 /* a host named lockstep-1 has a general log of the name lockstep-1.log */
#define DIGITS_MOST 18

enum kind { KIND_FOREIGN, KIND_SEGMENT, KIND_IDENTITY, KIND_SCRATCH };

/* One name in the directory. */
struct file {
    const char *dir;
    const char *name;
    enum kind kind;
    uint64_t number;    /* of a segment */
    const char *suffix; /* points into name */
    char path[PATH_MAX];
};

/* What a walk over the directory has learned. */
struct survey {
    bool old;            /* see ls_names_are_old() */
    bool has_old;        /* segments with old names */
    bool has_new;        /* and with new ones */
    uint64_t lowest_old; /* number */
    size_t stale;        /* files that were set aside */
    bool changed;        /* since the last sync */
};

typedef enum ls_rc (*visit_fn)(const struct file *f, struct survey *s, struct ls_error *err);

static struct file parse(const char *name)
{
    static const struct {
        const char *word;
        enum kind kind;
    } words[] = {{"identity", KIND_IDENTITY}, {"spare", KIND_SCRATCH}, {"temp", KIND_SCRATCH}};
    struct file f = {.name = name, .suffix = ""};

    if (strncmp(name, LS_LOG_PREFIX, strlen(LS_LOG_PREFIX)) != 0) {
        return f;
    }
    const char *stem = name + strlen(LS_LOG_PREFIX);
    size_t length = strcspn(stem, ".");

    f.suffix = stem + length;
    if (length >= DIGITS_LEAST && length <= DIGITS_MOST && strspn(stem, "0123456789") == length) {
        f.kind = KIND_SEGMENT;
        for (size_t i = 0; i < length; i++) {
            f.number = f.number * 10 + (uint64_t)(stem[i] - '0');
        }
    }
    for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
        if (strlen(words[i].word) == length && memcmp(stem, words[i].word, length) == 0) {
            f.kind = words[i].kind;
        }
    }
    return f;
}

static bool ends_in(const struct file *f, const char *suffix)
{
    return f->kind != KIND_FOREIGN && strcmp(f->suffix, suffix) == 0;
}

bool ls_names_is_segment(const char *name, const char *suffix, uint64_t *number)
{
    struct file f = parse(name);

    if (number != NULL) {
        *number = f.number;
    }
    return f.kind == KIND_SEGMENT && ends_in(&f, suffix);
}

bool ls_names_is_ours(const char *name)
{
    struct file f = parse(name);

    return ends_in(&f, LS_LOG_SUFFIX) || ends_in(&f, LS_LOG_OLD_SUFFIX) ||
           ends_in(&f, LS_LOG_HELD_SUFFIX) || ends_in(&f, LS_LOG_OLD_SUFFIX ".dropped") ||
           ends_in(&f, LS_LOG_SUFFIX STALE_SUFFIX);
}

/* The path that has `suffix` in place of the last ending of path. */
static const char *with_suffix(const char *path, const char *suffix, char out[PATH_MAX])
{
    snprintf(out, PATH_MAX, "%.*s%s", (int)(strrchr(path, '.') - path), path, suffix);
    return out;
}

static enum ls_rc walk(const char *dir, visit_fn visit, struct survey *s, struct ls_error *err)
{
    struct ls_file_list list;
    enum ls_rc rc = ls_file_list_dir(dir, LS_LOG_PREFIX, "", &list, err);

    if (rc != LS_OK) {
        return rc;
    }
    for (size_t i = 0; i < list.count && rc == LS_OK; i++) {
        struct file f = parse(list.names[i]);

        if (!ls_names_is_ours(f.name)) {
            continue;
        }
        f.dir = dir;
        if (snprintf(f.path, sizeof(f.path), "%s/%s", dir, f.name) > (int)(PATH_MAX - NAME_SIZE)) {
            rc = ls_error_set(err, LS_E_INVAL, "the path is too long: %.100s", dir);
        } else {
            rc = visit(&f, s, err);
        }
    }
    ls_file_list_free(&list);
    if (rc == LS_OK && s->changed) {
        s->changed = false;
        rc = ls_file_sync_dir(dir, err);
    }
    return rc;
}

/* ---- which names count ---- */

/* The path is a link that this file has made, to the name in target. */
static bool read_link(const char *path, char target[NAME_SIZE])
{
    if (!ls_link_read(path, target, NAME_SIZE)) {
        return false;
    }
    struct file to = parse(target);
    return ends_in(&to, LS_LOG_SUFFIX);
}

/* An older release has given the link another name. */
static bool is_renamed(const struct file *f, const char *target)
{
    return !ends_in(f, LS_LOG_OLD_SUFFIX) ||
           strncmp(f->name, target, (size_t)(f->suffix - f->name) + 1) != 0;
}

/* An empty file that a rotation script has put in place of a link is no segment. */
static enum ls_rc has_magic(const char *path, bool *found, struct ls_error *err)
{
    char start[sizeof(SEGMENT_MAGIC)] = "";
    size_t got;
    int fd;
    enum ls_rc rc = ls_file_open(path, LS_FILE_READ, &fd, err);

    if (rc == LS_OK) {
        rc = ls_file_read_at(fd, start, sizeof(start) - 1, 0, &got, path, err);
        ls_file_close(fd);
    }
    *found = strcmp(start, SEGMENT_MAGIC) == 0;
    return rc == LS_E_NOTFOUND ? LS_OK : rc;
}

static enum ls_rc survey_file(const struct file *f, struct survey *s, struct ls_error *err)
{
    char target[NAME_SIZE];

    if (f->kind != KIND_SEGMENT) {
        return LS_OK;
    }
    s->has_new = s->has_new || ends_in(f, LS_LOG_SUFFIX);
    if (!ends_in(f, LS_LOG_OLD_SUFFIX)) {
        return LS_OK;
    }
    s->lowest_old = s->has_old && s->lowest_old < f->number ? s->lowest_old : f->number;
    if (read_link(f->path, target)) {
        char to[PATH_MAX];

        snprintf(to, sizeof(to), "%s/%s", f->dir, target);
        s->has_old = s->has_old || ls_file_exists(to);
        s->old = s->old || is_renamed(f, target);
        return LS_OK;
    }
    s->has_old = true;
    return s->old ? LS_OK : has_magic(f->path, &s->old, err);
}

static enum ls_rc survey_dir(const char *dir, struct survey *s, struct ls_error *err)
{
    *s = (struct survey){};
    enum ls_rc rc = walk(dir, survey_file, s, err);

    s->old = s->old || (s->has_old && !s->has_new);
    return rc;
}

enum ls_rc ls_names_are_old(const char *dir, bool *old, struct ls_error *err)
{
    struct survey s;
    enum ls_rc rc = survey_dir(dir, &s, err);

    *old = s.old;
    return rc;
}

enum ls_rc ls_names_find_identity(const char *dir, const char **name, struct ls_error *err)
{
    char path[PATH_MAX], old_path[PATH_MAX];
    bool old;
    enum ls_rc rc = ls_names_are_old(dir, &old, err);

    snprintf(path, sizeof(path), "%s/" LS_IDENTITY_NAME, dir);
    old = ls_file_exists(with_suffix(path, LS_LOG_OLD_SUFFIX, old_path)) &&
          (old || !ls_file_exists(path));
    *name = old ? LS_IDENTITY_OLD_NAME : LS_IDENTITY_NAME;
    return rc;
}

/* ---- the migration, in the order of its steps ---- */

/* Completes an older release's rename of a link: the file takes the link's place. */
static enum ls_rc follow_rename(const struct file *f, struct survey *s, struct ls_error *err)
{
    char target[NAME_SIZE], from[PATH_MAX];

    if (!read_link(f->path, target) || !is_renamed(f, target)) {
        return LS_OK;
    }
    snprintf(from, sizeof(from), "%s/%s", f->dir, target);
    s->changed = true;
    enum ls_rc rc = ls_file_rename(from, f->path, err);
    return rc == LS_E_NOTFOUND ? ls_file_unlink(f->path, err) : rc;
}

/* Clears away what has lost its old name. Below the start of the log, the older release has purged
 * it. Anything else may be a log that this release never saw, so it is kept. */
static enum ls_rc clear_orphan(const struct file *f, struct survey *s, struct ls_error *err)
{
    char other[PATH_MAX];

    if (f->kind == KIND_SCRATCH && ends_in(f, LS_LOG_OLD_SUFFIX)) {
        return ls_file_unlink(f->path, err);
    }
    if (!s->old || f->kind == KIND_SCRATCH || !ends_in(f, LS_LOG_SUFFIX) ||
        ls_file_is_same(f->path, with_suffix(f->path, LS_LOG_OLD_SUFFIX, other))) {
        return LS_OK;
    }
    s->changed = true;
    if (f->kind == KIND_SEGMENT && f->number < s->lowest_old) {
        return ls_file_unlink(f->path, err);
    }
    s->stale++;
    return ls_file_rename(f->path, with_suffix(f->path, LS_LOG_SUFFIX STALE_SUFFIX, other), err);
}

static enum ls_rc add_new_name(const struct file *f, struct survey *s, struct ls_error *err)
{
    char path[PATH_MAX];

    if (!ends_in(f, LS_LOG_OLD_SUFFIX) || !(s->old || f->kind == KIND_IDENTITY) ||
        !ls_file_exists(f->path) || ls_file_exists(with_suffix(f->path, LS_LOG_SUFFIX, path))) {
        return LS_OK;
    }
    s->changed = true;
    return ls_link_hard(f->path, path, err);
}

static enum ls_rc make_old_name_a_link(const struct file *f, struct survey *s, struct ls_error *err)
{
    char path[PATH_MAX], target[NAME_SIZE];

    if (!ends_in(f, LS_LOG_OLD_SUFFIX)) {
        return LS_OK;
    }
    if (!ls_file_exists(with_suffix(f->path, LS_LOG_SUFFIX, path))) {
        return ls_file_unlink(f->path, err);
    }
    s->changed = s->changed || !read_link(f->path, target);
    return ls_names_link(path, err);
}

/* Only now may a segment lose its old name: while one of them is a file, they are the whole log. */
static enum ls_rc drop_link(const struct file *f, struct survey *s, struct ls_error *err)
{
    if (f->kind != KIND_SEGMENT || !ends_in(f, LS_LOG_OLD_SUFFIX)) {
        return LS_OK;
    }
    s->changed = true;
    return ls_file_unlink(f->path, err);
}

enum ls_rc ls_names_migrate(const char *dir, struct ls_error *err)
{
    static const visit_fn steps[] = {follow_rename, clear_orphan, add_new_name,
                                     make_old_name_a_link, drop_link};
    struct survey s;
    enum ls_rc rc = survey_dir(dir, &s, err);

    for (size_t i = 0; i < sizeof(steps) / sizeof(steps[0]) && rc == LS_OK; i++) {
        rc = walk(dir, steps[i], &s, err);
    }
    if (s.stale > 0) {
        ls_warn("write-set log: an older release has replaced %zu files in %s. They are kept as "
                "lockstep-*" LS_LOG_SUFFIX STALE_SUFFIX "; remove them once this node is Synced",
                s.stale, dir);
    }
    if (rc != LS_OK) {
        return ls_error_wrap(err, rc, "cannot rename the files of the write-set log");
    }
    if (s.old) {
        ls_info("write-set log: renamed the files in %s to lockstep-*" LS_LOG_SUFFIX, dir);
    }
    return LS_OK;
}

/* ---- links ---- */

bool ls_names_is_linked(const char *path)
{
    char link[PATH_MAX], target[NAME_SIZE];

    return read_link(with_suffix(path, LS_LOG_OLD_SUFFIX, link), target) &&
           strcmp(target, strrchr(path, '/') + 1) == 0;
}

enum ls_rc ls_names_link(const char *path, struct ls_error *err)
{
    char link[PATH_MAX];

    if (ls_names_is_linked(path)) {
        return LS_OK;
    }
    return ls_link_set(with_suffix(path, LS_LOG_OLD_SUFFIX, link), strrchr(path, '/') + 1, err);
}

void ls_names_unlink(const char *path)
{
    char link[PATH_MAX];

    (void)ls_file_unlink(with_suffix(path, LS_LOG_OLD_SUFFIX, link), NULL);
}

enum ls_rc ls_names_remove(const char *path, struct ls_error *err)
{
    ls_names_unlink(path);
    return ls_file_unlink(path, err);
}
