/* Files and directories over POSIX and Linux calls: see file.h. */
#include "wsrep/os/file.h"

#include "wsrep/base/assert.h"
#include "wsrep/os/mapping.h"
#include "wsrep/os/thread.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/fs.h>
#include <linux/magic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/statvfs.h>
#include <sys/uio.h>
#include <unistd.h>

#define IOV_BATCH 64
#define ZERO_CHUNK_BYTES (256 * 1024)
#define LOCK_TRIES 50
constexpr int64_t LOCK_RETRY_US = 20'000;

enum ls_rc ls_file_open(const char *path, unsigned flags, int *fd, struct ls_error *err)
{
    int mode = O_CLOEXEC | O_NOCTTY;

    mode |= (flags & LS_FILE_WRITE) ? O_RDWR : O_RDONLY;
    mode |= (flags & LS_FILE_CREATE) ? O_CREAT : 0;
    mode |= (flags & LS_FILE_NEW) ? O_EXCL : 0;
    mode |= (flags & LS_FILE_EMPTY) ? O_TRUNC : 0;
    do {
        *fd = open(path, mode, 0660);
    } while (*fd < 0 && errno == EINTR);
    if (*fd < 0) {
        return ls_error_errno(err, errno, "cannot open %s", path);
    }
    return LS_OK;
}

void ls_file_close(int fd)
{
    if (fd >= 0) {
        close(fd);
    }
}

enum ls_rc ls_file_read_at(int fd, void *buf, size_t size, uint64_t offset, size_t *got,
                           const char *what, struct ls_error *err)
{
    size_t done = 0;

    *got = 0;
    while (done < size) {
        const struct iovec rest = {(uint8_t *)buf + done, size - done};
        ssize_t n = pread(fd, rest.iov_base, rest.iov_len, (off_t)(offset + done));
        if (n < 0 && (errno == EINTR || ls_mapping_bring_in(&rest, 1, true))) {
            continue;
        }
        if (n < 0) {
            return ls_error_errno(err, errno, "cannot read %s at offset %llu", what,
                                  (unsigned long long)(offset + done));
        }
        if (n == 0) {
            break;
        }
        done += (size_t)n;
    }
    *got = done;
    return LS_OK;
}

enum ls_rc ls_file_write_at(int fd, const void *data, size_t size, uint64_t offset,
                            const char *what, struct ls_error *err)
{
    struct ls_piece piece = {.data = data, .len = size};

    return ls_file_write_pieces_at(fd, &piece, 1, offset, what, err);
}

/* Fills iov with what is left from (piece, skip) on. */
static int fill_iov(struct iovec *iov, const struct ls_piece *pieces, size_t count, size_t first,
                    size_t skip)
{
    int n = 0;

    for (size_t i = first; i < count && n < IOV_BATCH; i++) {
        if (pieces[i].len > skip) {
            /* writev does not write through iov_base; the cast only drops const */
            iov[n].iov_base = (uint8_t *)(uintptr_t)pieces[i].data + skip;
            iov[n].iov_len = pieces[i].len - skip;
            n++;
        }
        skip = 0;
    }
    return n;
}

enum ls_rc ls_file_write_pieces_at(int fd, const struct ls_piece *pieces, size_t count,
                                   uint64_t offset, const char *what, struct ls_error *err)
{
    size_t at = 0;   /* piece that is next */
    size_t skip = 0; /* bytes of it that are written */

    while (at < count) {
        struct iovec iov[IOV_BATCH];
        int n = fill_iov(iov, pieces, count, at, skip);
        ssize_t done;

        if (n == 0) {
            break; /* only empty pieces were left */
        }
        done = pwritev(fd, iov, n, (off_t)offset);
        if (done < 0 && (errno == EINTR || ls_mapping_bring_in(iov, (size_t)n, false))) {
            continue;
        }
        if (done <= 0) {
            return ls_error_errno(err, done < 0 ? errno : EIO, "cannot write %s at offset %llu",
                                  what, (unsigned long long)offset);
        }
        offset += (uint64_t)done;
        skip += (size_t)done;
        while (at < count && skip >= pieces[at].len) {
            skip -= pieces[at].len;
            at++;
        }
    }
    return LS_OK;
}

enum ls_rc ls_file_size(int fd, uint64_t *size, const char *what, struct ls_error *err)
{
    struct stat st;

    if (fstat(fd, &st) != 0) {
        return ls_error_errno(err, errno, "cannot stat %s", what);
    }
    *size = (uint64_t)st.st_size;
    return LS_OK;
}

enum ls_rc ls_file_set_size(int fd, uint64_t size, const char *what, struct ls_error *err)
{
    if (ftruncate(fd, (off_t)size) != 0) {
        return ls_error_errno(err, errno, "cannot set the size of %s to %llu", what,
                              (unsigned long long)size);
    }
    return LS_OK;
}

/* For file systems without fallocate: zeros written reserve blocks as well. */
static enum ls_rc allocate_by_zeros(int fd, uint64_t from, uint64_t to, const char *what,
                                    struct ls_error *err)
{
    uint8_t *zeros = calloc(1, ZERO_CHUNK_BYTES);
    enum ls_rc rc = LS_OK;

    if (zeros == NULL) {
        return ls_error_set(err, LS_E_NOMEM, "cannot allocate %d bytes", ZERO_CHUNK_BYTES);
    }
    for (uint64_t at = from; at < to && rc == LS_OK; at += ZERO_CHUNK_BYTES) {
        uint64_t n = to - at < ZERO_CHUNK_BYTES ? to - at : ZERO_CHUNK_BYTES;
        rc = ls_file_write_at(fd, zeros, (size_t)n, at, what, err);
    }
    free(zeros);
    return rc;
}

/* True with the file's attributes if it is on Btrfs, and a second write to a block needs a new one.
 */
static bool is_copy_on_write(int fd, int *attributes)
{
    struct statfs fs;

    return fstatfs(fd, &fs) == 0 && (uint32_t)fs.f_type == BTRFS_SUPER_MAGIC &&
           ioctl(fd, FS_IOC_GETFLAGS, attributes) == 0 && (*attributes & FS_NOCOW_FL) == 0;
}

bool ls_file_lacks_reservation(const char *path)
{
    int attributes = 0;
    int fd;
    bool lacks =
        ls_file_open(path, LS_FILE_READ, &fd, NULL) == LS_OK && is_copy_on_write(fd, &attributes);

    ls_file_close(fd);
    return lacks;
}

/* As chattr +C, which works only on an empty file. If it fails, the file is still usable. */
static void write_in_place(int fd)
{
    int attributes = 0;

    if (is_copy_on_write(fd, &attributes)) {
        attributes = (attributes & ~(FS_COMPR_FL | FS_NOCOMP_FL)) | FS_NOCOW_FL;
        (void)ioctl(fd, FS_IOC_SETFLAGS, &attributes);
    }
}

enum ls_rc ls_file_allocate(int fd, uint64_t from, uint64_t to, const char *what,
                            struct ls_error *err)
{
    struct stat st;
    enum ls_rc rc = LS_OK;
    int e;

    LS_ASSERT(from <= to);
    if (from == to) {
        return LS_OK;
    }
    if (fstat(fd, &st) != 0) {
        return ls_error_errno(err, errno, "cannot stat %s", what);
    }
    if (st.st_size == 0) {
        write_in_place(fd);
    }
    do {
        e = fallocate(fd, 0, (off_t)from, (off_t)(to - from)) == 0 ? 0 : errno;
    } while (e == EINTR);
    if (e == EOPNOTSUPP || e == ENOSYS) {
        rc = allocate_by_zeros(fd, from, to, what, err);
    } else if (e != 0) {
        rc = ls_error_errno(err, e, "cannot reserve %llu bytes of disk for %s",
                            (unsigned long long)(to - from), what);
    }
    if (rc != LS_OK && ftruncate(fd, st.st_size) != 0) {
        return rc; /* the first error is the useful one */
    }
    return rc;
}

enum ls_rc ls_file_free_bytes(const char *dir, uint64_t *bytes, struct ls_error *err)
{
    uint64_t total;

    return ls_file_space(dir, bytes, &total, err);
}

enum ls_rc ls_file_space(const char *dir, uint64_t *free_bytes, uint64_t *total_bytes,
                         struct ls_error *err)
{
    struct statvfs fs;

    *free_bytes = *total_bytes = 0;
    if (statvfs(dir, &fs) != 0) {
        return ls_error_errno(err, errno, "cannot get the free space of %s", dir);
    }
    *free_bytes = (uint64_t)fs.f_bavail * fs.f_frsize;
    *total_bytes = (uint64_t)fs.f_blocks * fs.f_frsize;
    return LS_OK;
}

bool ls_file_on_same_disk(const char *a, const char *b)
{
    struct stat first, second;

    return stat(a, &first) == 0 && stat(b, &second) == 0 && first.st_dev == second.st_dev;
}

enum ls_rc ls_file_sync_all(const char *dir, struct ls_error *err)
{
    int fd;
    enum ls_rc rc = ls_file_open_dir(dir, &fd, err);

    if (rc == LS_OK && syncfs(fd) != 0) {
        rc = ls_error_errno(err, errno, "cannot sync the file system of %s", dir);
    }
    if (fd >= 0) {
        ls_file_close(fd);
    }
    return rc;
}

enum ls_rc ls_file_sync_data(int fd, const char *what, struct ls_error *err)
{
    /* No retry after a failure: the kernel has forgotten which pages were dirty (rule 19). */
    if (fdatasync(fd) != 0) {
        return ls_error_errno(err, errno, "cannot sync %s", what);
    }
    return LS_OK;
}

enum ls_rc ls_file_reread(int fd, const char *what, struct ls_error *err)
{
    enum ls_rc rc = ls_file_sync_data(fd, what, err);
    int failed = rc == LS_OK ? posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED) : 0;

    return failed == 0 ? rc : ls_error_errno(err, failed, "cannot reread %s", what);
}

enum ls_rc ls_file_open_dir(const char *dir, int *fd, struct ls_error *err)
{
    *fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    return *fd >= 0 ? LS_OK : ls_error_errno(err, errno, "cannot open directory %s", dir);
}

enum ls_rc ls_file_sync_open_dir(int fd, const char *dir, struct ls_error *err)
{
    /* EINVAL: a file system that has no such call for directories and needs none. */
    if (fsync(fd) != 0 && errno != EINVAL) {
        return ls_error_errno(err, errno, "cannot sync directory %s", dir);
    }
    return LS_OK;
}

enum ls_rc ls_file_sync_dir(const char *dir, struct ls_error *err)
{
    int fd;
    enum ls_rc rc = ls_file_open_dir(dir, &fd, err);

    if (rc == LS_OK) {
        rc = ls_file_sync_open_dir(fd, dir, err);
        ls_file_close(fd);
    }
    return rc;
}

enum ls_rc ls_file_map(int fd, size_t size, const uint8_t **out, const char *what,
                       struct ls_error *err)
{
    void *p = mmap(NULL, size, PROT_READ, MAP_SHARED, fd, 0);

    if (p == MAP_FAILED) {
        *out = NULL;
        return ls_error_errno(err, errno, "cannot map %zu bytes of %s", size, what);
    }
    if (!ls_mapping_guard(p, size)) {
        munmap(p, size);
        *out = NULL;
        return ls_error_set(err, LS_E_NOMEM, "no memory to map %s", what);
    }
    *out = p;
    return LS_OK;
}

void ls_file_unmap(const uint8_t *map, size_t size)
{
    ls_mapping_release(map);
    int rc = munmap((void *)(uintptr_t)map, size);
    LS_ASSERT(rc == 0);
}

void ls_file_expect_read(int fd, uint64_t offset, uint64_t size)
{
    (void)posix_fadvise(fd, (off_t)offset, (off_t)size, POSIX_FADV_WILLNEED);
}

void ls_file_begin_writeback(int fd, uint64_t offset, uint64_t size)
{
    (void)sync_file_range(fd, (off_t)offset, (off_t)size, SYNC_FILE_RANGE_WRITE);
}

void ls_file_await_writeback(int own_fd, uint64_t offset, uint64_t size)
{
    (void)sync_file_range(own_fd, (off_t)offset, (off_t)size, SYNC_FILE_RANGE_WAIT_BEFORE);
}

void ls_file_drop_mapped(const uint8_t *map, size_t size)
{
    (void)madvise((void *)map, size, MADV_DONTNEED);
}

/* The kernel reports a write error once for each open file, hence a descriptor of its own. */
void ls_file_evict(const char *path)
{
    const unsigned flags =
        SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER;
    int fd;

    if (ls_file_open(path, LS_FILE_READ, &fd, NULL) == LS_OK &&
        sync_file_range(fd, 0, 0, flags) == 0) {
        (void)posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED);
    }
    ls_file_close(fd);
}

static enum ls_rc lock(int fd, int kind, const char *what, struct ls_error *err)
{
    int rc;

    for (int tries = 0;; tries++) {
        do {
            rc = flock(fd, kind | LOCK_NB);
        } while (rc != 0 && errno == EINTR);
        if (rc == 0 || errno != EWOULDBLOCK || tries == LOCK_TRIES) {
            break;
        }
        ls_thread_sleep(LOCK_RETRY_US);
    }
    if (rc != 0 && errno == EWOULDBLOCK) {
        return ls_error_set(err, LS_E_BUSY,
                            "%s is in use by another process: is a server running on this data "
                            "directory already?",
                            what);
    }
    if (rc != 0) {
        return ls_error_errno(err, errno, "cannot lock %s", what);
    }
    return LS_OK;
}

enum ls_rc ls_file_lock(int fd, const char *what, struct ls_error *err)
{
    return lock(fd, LOCK_EX, what, err);
}

enum ls_rc ls_file_lock_shared(int fd, const char *what, struct ls_error *err)
{
    return lock(fd, LOCK_SH, what, err);
}

void ls_file_pass_on(int fd)
{
    (void)fcntl(fd, F_SETFD, 0);
}

bool ls_file_is_at(int fd, const char *path)
{
    struct stat a;
    struct stat b;

    return fstat(fd, &a) == 0 && stat(path, &b) == 0 && a.st_dev == b.st_dev &&
           a.st_ino == b.st_ino;
}

bool ls_file_has_lost_name(int fd, const char *path)
{
    struct stat named, opened;

    if (stat(path, &named) != 0) {
        return errno == ENOENT;
    }
    return fstat(fd, &opened) == 0 &&
           (named.st_dev != opened.st_dev || named.st_ino != opened.st_ino);
}

uint64_t ls_file_fingerprint(int fd)
{
    struct statx s;

    if (statx(fd, "", AT_EMPTY_PATH, STATX_INO | STATX_BTIME, &s) != 0) {
        return 0;
    }
    bool born = (s.stx_mask & STATX_BTIME) != 0;
    const uint64_t parts[] = {s.stx_ino, born ? (uint64_t)s.stx_btime.tv_sec : 0,
                              born ? s.stx_btime.tv_nsec : 0};
    return ls_hash64(parts, sizeof(parts));
}

bool ls_file_is_below(const char *path, const char *dir)
{
    char *real = realpath(path, NULL);
    char *real_dir = realpath(dir, NULL);
    size_t len = real_dir != NULL ? strlen(real_dir) : 0;
    bool below = real != NULL && real_dir != NULL && strncmp(real, real_dir, len) == 0 &&
                 (real[len] == '/' || (len == 1 && real[1] != '\0'));

    free(real);
    free(real_dir);
    return below;
}

bool ls_file_is_same(const char *a, const char *b)
{
    struct stat first, second;

    return stat(a, &first) == 0 && stat(b, &second) == 0 && first.st_dev == second.st_dev &&
           first.st_ino == second.st_ino;
}

bool ls_file_exists(const char *path)
{
    return access(path, F_OK) == 0;
}

bool ls_file_is_read_only(const char *path)
{
    return faccessat(AT_FDCWD, path, W_OK, AT_EACCESS) != 0 && errno != ENOENT;
}

bool ls_file_is_program(const char *path)
{
    struct stat st;

    return stat(path, &st) == 0 && S_ISREG(st.st_mode) && (st.st_mode & 0111) != 0;
}

enum ls_rc ls_file_refuse_pipe(const char *path, struct ls_error *err)
{
    struct stat st;

    return path != NULL && stat(path, &st) == 0 && S_ISFIFO(st.st_mode)
               ? ls_error_set(err, LS_E_INVAL, "%.300s is a named pipe: give a regular file", path)
               : LS_OK;
}

enum ls_rc ls_file_is_dir(const char *path, bool *is_dir, struct ls_error *err)
{
    struct stat st;

    if (stat(path, &st) != 0) {
        return ls_error_errno(err, errno, "cannot stat %s", path);
    }
    *is_dir = S_ISDIR(st.st_mode);
    return LS_OK;
}

bool ls_file_is_empty(const char *path)
{
    struct stat st;

    return stat(path, &st) == 0 && st.st_size == 0;
}

bool ls_file_is_public(const char *path)
{
    struct stat st;

    return stat(path, &st) == 0 && (st.st_mode & S_IROTH) != 0;
}

enum ls_rc ls_file_unlink(const char *path, struct ls_error *err)
{
    if (unlink(path) != 0) {
        return ls_error_errno(err, errno, "cannot remove %s", path);
    }
    return LS_OK;
}

enum ls_rc ls_file_rename(const char *from, const char *to, struct ls_error *err)
{
    if (rename(from, to) != 0) {
        return ls_error_errno(err, errno, "cannot rename %s to %s", from, to);
    }
    return LS_OK;
}

/* The directory part of path, "." when it has none. False when it is too long. */
static bool dir_of(const char *path, char *out, size_t size)
{
    const char *slash = strrchr(path, '/');
    size_t n = slash == NULL ? 0 : (size_t)(slash - path);

    if (slash == path) {
        n = 1;
    }
    if (n >= size || size < 2) {
        return false;
    }
    memcpy(out, slash == NULL ? "." : path, slash == NULL ? 1 : n);
    out[slash == NULL ? 1 : n] = '\0';
    return true;
}

/* Keeps the mode for agents that read the file as another user. What root writes into the server's
 * directory must stay the server's. Where root may not give files away, readers report that. */
static enum ls_rc inherit_access(int fd, const char *path, const char *dir, struct ls_error *err)
{
    struct stat st;
    bool replaces = lstat(path, &st) == 0 && S_ISREG(st.st_mode);

    if (geteuid() == 0 && (replaces || stat(dir, &st) == 0) &&
        fchown(fd, st.st_uid, st.st_gid) != 0 && errno != EPERM && errno != EINVAL) {
        return ls_error_errno(err, errno, "cannot set the owner of %s", path);
    }
    if (replaces && fchmod(fd, st.st_mode & 0777) != 0) {
        return ls_error_errno(err, errno, "cannot set the mode of %s", path);
    }
    return LS_OK;
}

enum ls_rc ls_file_replace(const char *path, const void *data, size_t size, struct ls_error *err)
{
    char tmp[PATH_MAX];
    char dir[PATH_MAX];
    enum ls_rc rc;
    int fd;

    if ((size_t)snprintf(tmp, sizeof(tmp), "%s.new", path) >= sizeof(tmp) ||
        !dir_of(path, dir, sizeof(dir))) {
        return ls_error_set(err, LS_E_INVAL, "path too long: %s", path);
    }
    /* Always created, so that no link of this name is followed. */
    (void)unlink(tmp);
    rc = ls_file_open(tmp, LS_FILE_WRITE | LS_FILE_CREATE | LS_FILE_NEW, &fd, err);
    if (rc != LS_OK) {
        return rc;
    }
    rc = inherit_access(fd, path, dir, err);
    if (rc == LS_OK) {
        rc = ls_file_write_at(fd, data, size, 0, tmp, err);
    }
    if (rc == LS_OK) {
        rc = ls_file_sync_data(fd, tmp, err);
    }
    ls_file_close(fd);
    if (rc == LS_OK) {
        rc = ls_file_rename(tmp, path, err);
    }
    if (rc == LS_OK) {
        return ls_file_sync_dir(dir, err);
    }
    (void)unlink(tmp);
    return rc;
}

enum ls_rc ls_file_read_small(const char *path, size_t cap, char **out, size_t *size,
                              struct ls_error *err)
{
    enum ls_rc rc;
    char *buf;
    size_t capacity;
    uint64_t length = 0;
    int fd;

    *out = NULL;
    *size = 0;
    rc = ls_file_refuse_pipe(path, err);
    if (rc == LS_OK) {
        rc = ls_file_open(path, LS_FILE_READ, &fd, err);
    }
    if (rc != LS_OK) {
        return rc;
    }
    rc = ls_file_size(fd, &length, path, err);
    if (rc == LS_OK && length > cap) {
        rc = ls_error_set(
            err, LS_E_TOOBIG,
            "%s is too large (%llu bytes, at most %zu expected): check that it is the right file",
            path, (unsigned long long)length, cap);
    }
    if (rc != LS_OK) {
        ls_file_close(fd);
        return rc;
    }
    /* Files in /proc report size 0 but have content, so up to `cap` bytes of those are read. */
    capacity = length > 0 ? (size_t)length : cap;
    buf = malloc(capacity + 1);
    if (buf == NULL) {
        rc = ls_error_set(err, LS_E_NOMEM, "out of memory while reading %s", path);
    } else {
        rc = ls_file_read_at(fd, buf, capacity, 0, size, path, err);
    }
    ls_file_close(fd);
    if (rc != LS_OK) {
        free(buf);
        *size = 0;
        return rc;
    }
    buf[*size] = '\0';
    *out = buf;
    return LS_OK;
}

static bool name_fits(const char *name, const char *prefix, const char *suffix)
{
    size_t n = strlen(name);
    size_t p = strlen(prefix);
    size_t s = strlen(suffix);

    return n >= p + s && memcmp(name, prefix, p) == 0 && memcmp(name + n - s, suffix, s) == 0;
}

static int compare_names(const void *a, const void *b)
{
    return strcmp(*(char *const *)a, *(char *const *)b);
}

static enum ls_rc list_add(struct ls_file_list *list, size_t *capacity, const char *name,
                           struct ls_error *err)
{
    char *copy = strdup(name);

    if (copy != NULL && list->count == *capacity) {
        size_t more = *capacity == 0 ? 16 : *capacity * 2;
        char **bigger = realloc(list->names, more * sizeof(*bigger));
        if (bigger == NULL) {
            free(copy);
            copy = NULL;
        } else {
            list->names = bigger;
            *capacity = more;
        }
    }
    if (copy == NULL) {
        return ls_error_set(err, LS_E_NOMEM, "out of memory for a list of files");
    }
    list->names[list->count++] = copy;
    return LS_OK;
}

enum ls_rc ls_file_list_dir(const char *dir, const char *prefix, const char *suffix,
                            struct ls_file_list *out, struct ls_error *err)
{
    enum ls_rc rc = LS_OK;
    size_t capacity = 0;
    DIR *d = opendir(dir); /* close-on-exec by itself */

    out->names = NULL;
    out->count = 0;
    if (d == NULL) {
        return ls_error_errno(err, errno, "cannot read directory %s", dir);
    }
    while (rc == LS_OK) {
        struct dirent *entry;

        errno = 0;
        entry = readdir(d);
        if (entry == NULL) {
            if (errno != 0) {
                rc = ls_error_errno(err, errno, "cannot read directory %s", dir);
            }
            break;
        }
        if (name_fits(entry->d_name, prefix, suffix)) {
            rc = list_add(out, &capacity, entry->d_name, err);
        }
    }
    closedir(d);
    if (rc != LS_OK) {
        ls_file_list_free(out);
    } else if (out->count > 1) {
        qsort(out->names, out->count, sizeof(*out->names), compare_names);
    }
    return rc;
}

void ls_file_list_free(struct ls_file_list *list)
{
    for (size_t i = 0; i < list->count; i++) {
        free(list->names[i]);
    }
    free(list->names);
    list->names = NULL;
    list->count = 0;
}

enum ls_rc ls_file_read_boot_id(char out[LS_BOOT_ID_SIZE], struct ls_error *err)
{
    static const char path[] = "/proc/sys/kernel/random/boot_id";
    char *text;
    size_t n;
    enum ls_rc rc = ls_file_read_small(path, 128, &text, &n, err);

    if (rc != LS_OK) {
        return rc;
    }
    n = strcspn(text, "\n");
    if (n == 0 || n >= LS_BOOT_ID_SIZE) {
        rc = ls_error_set(err, LS_E_IO, "%s contains no boot ID", path);
    } else {
        memcpy(out, text, n);
        memset(out + n, 0, LS_BOOT_ID_SIZE - n);
    }
    free(text);
    return rc;
}
