/* Files: the few calls that the log, the identity and the state files need.
 *
 * Descriptors are plain ints and always close-on-exec: SST scripts are forked from the server.
 * Reads and writes are complete or an error; EINTR is handled here. `what` is the name that an
 * error text shows, usually the path. Every function may be called from any thread. */
#ifndef LS_OS_FILE_H
#define LS_OS_FILE_H

#include "wsrep/base/error.h"
#include "wsrep/base/hash.h"

#include <stddef.h>
#include <stdint.h>

#define LS_BOOT_ID_SIZE 40 /* 36 characters, NUL, padding */

enum ls_file_flag {
    LS_FILE_READ = 0,   /* read only */
    LS_FILE_WRITE = 1,  /* read and write */
    LS_FILE_CREATE = 2, /* create if missing, mode 0660 less umask */
    LS_FILE_NEW = 4,    /* with CREATE: LS_E_EXISTS when it is there */
    LS_FILE_EMPTY = 8,  /* truncate to 0 bytes */
};

/* Opens a file with the flags of enum ls_file_flag. Returns LS_E_NOTFOUND if it is missing,
 * LS_E_EXISTS with LS_FILE_NEW, and LS_E_IO for the rest. *fd is -1 on failure. */
enum ls_rc ls_file_open(const char *path, unsigned flags, int *fd, struct ls_error *err);
/* Closes a descriptor, which may be -1. It never fails: what matters was synced before. */
void ls_file_close(int fd);

/* Reads up to size bytes from offset; *got is less only at the end of the file. */
enum ls_rc ls_file_read_at(int fd, void *buf, size_t size, uint64_t offset, size_t *got,
                           const char *what, struct ls_error *err);
enum ls_rc ls_file_write_at(int fd, const void *data, size_t size, uint64_t offset,
                            const char *what, struct ls_error *err);
/* Writes the pieces consecutively, in one system call if the kernel accepts them at once. */
enum ls_rc ls_file_write_pieces_at(int fd, const struct ls_piece *pieces, size_t count,
                                   uint64_t offset, const char *what, struct ls_error *err);
enum ls_rc ls_file_size(int fd, uint64_t *size, const char *what, struct ls_error *err);
enum ls_rc ls_file_set_size(int fd, uint64_t size, const char *what, struct ls_error *err);

/* Reserves disk blocks for the bytes [from, to) and grows the file to `to`, so that a later write
 * there cannot meet a full disk. LS_E_NOSPC if the disk is full; the file is then unchanged. On
 * Btrfs that holds only for a file that was empty at its first reservation. */
enum ls_rc ls_file_allocate(int fd, uint64_t from, uint64_t to, const char *what,
                            struct ls_error *err);

/* Whether the file is on Btrfs, and got no such reservation. */
bool ls_file_lacks_reservation(const char *path);

/* Gets the free space on the file system of this directory, for an unprivileged user. */
enum ls_rc ls_file_free_bytes(const char *dir, uint64_t *bytes, struct ls_error *err);

/* Gets the same free space, and the size of that file system. */
enum ls_rc ls_file_space(const char *dir, uint64_t *free_bytes, uint64_t *total_bytes,
                         struct ls_error *err);

/* Whether both paths are known to be on one file system. */
bool ls_file_on_same_disk(const char *a, const char *b);

/* Syncs the whole file system of this directory, including other processes' writes. */
enum ls_rc ls_file_sync_all(const char *dir, struct ls_error *err);
enum ls_rc ls_file_sync_data(int fd, const char *what, struct ls_error *err);
/* Syncs a file and drops it from the page cache, so that whatever is read from the file next comes
 * from the disk. After a sync that failed, memory may hold what the disk does not, under a page
 * that is no longer dirty (Rebello et al., ATC 2020). */
enum ls_rc ls_file_reread(int fd, const char *what, struct ls_error *err);
/* Makes creations, renames and removals in the directory durable. */
enum ls_rc ls_file_sync_dir(const char *dir, struct ls_error *err);
/* Opens a directory for ls_file_sync_open_dir(), for a caller that may find no free descriptor
 * later. */
enum ls_rc ls_file_open_dir(const char *dir, int *fd, struct ls_error *err);
/* Does what ls_file_sync_dir() does, with a descriptor from ls_file_open_dir(). */
enum ls_rc ls_file_sync_open_dir(int fd, const char *dir, struct ls_error *err);

/* Maps the file from its start, shared and read-only. size may pass its end. A page that is touched
 * beyond the end, or cannot be read, holds zeros for good (mapping.h). */
enum ls_rc ls_file_map(int fd, size_t size, const uint8_t **out, const char *what,
                       struct ls_error *err);
void ls_file_unmap(const uint8_t *map, size_t size);
/* Starts reading a part of a file from the disk, without waiting for it. */
void ls_file_expect_read(int fd, uint64_t offset, uint64_t size);
/* Starts to write this part to the disk. The next sync reports an error. */
void ls_file_begin_writeback(int fd, uint64_t offset, uint64_t size);
/* Waits until the disk has taken what was started there; that makes nothing durable. The kernel
 * reports a write error once for each open file and this call drops it, so `own_fd` must have been
 * opened apart from the descriptor that is synced. */
void ls_file_await_writeback(int own_fd, uint64_t offset, uint64_t size);
/* Releases the pages of a whole mapping, which stays valid. */
void ls_file_drop_mapped(const uint8_t *map, size_t size);
/* Writes the file's changed pages and drops those that are not mapped from the page cache. After
 * a write error they stay, and the next sync on any other descriptor still reports it. */
void ls_file_evict(const char *path);

/* Takes an exclusive advisory lock, held until the descriptor is closed. LS_E_BUSY if another
 * process holds it for a second. The wait is needed because a lock can briefly outlive its owner:
 * in a child between fork and exec, or in a process that scans /proc. */
enum ls_rc ls_file_lock(int fd, const char *what, struct ls_error *err);
/* Takes a shared lock, like ls_file_lock(). NFS grants no exclusive lock on a file that is open
 * only for reading. */
enum ls_rc ls_file_lock_shared(int fd, const char *what, struct ls_error *err);
/* Lets the programs that this process starts inherit the descriptor, and with it a lock. */
void ls_file_pass_on(int fd);
/* Whether the path still leads to the open file. It is false once the name is unlinked or
 * replaced. */
bool ls_file_is_at(int fd, const char *path);
/* Whether the path is known to lead to the open file no longer. It is false after an error of the
 * disk. */
bool ls_file_has_lost_name(int fd, const char *path);
/* Returns a hash of the file's inode number and time of creation, which a rename keeps and a copy
 * does not. Returns 0 if they are unknown. */
uint64_t ls_file_fingerprint(int fd);

/* Whether path is below the directory dir, after resolving links. False if either is missing. */
bool ls_file_is_below(const char *path, const char *dir);
/* Whether both names lead to the same file or directory. */
bool ls_file_is_same(const char *a, const char *b);
/* Whether a file of any type has this name. */
bool ls_file_exists(const char *path);
/* Whether it exists, and this process may not write to it. */
bool ls_file_is_read_only(const char *path);
/* Whether it is a regular file that has an execute bit. */
bool ls_file_is_program(const char *path);
/* Returns LS_E_INVAL for a named pipe, whose opening would wait for a writer. path may be NULL or
 * missing. */
enum ls_rc ls_file_refuse_pipe(const char *path, struct ls_error *err);
/* Finds out whether the path leads to a directory. Links are followed; one that leads nowhere is an
 * error. */
enum ls_rc ls_file_is_dir(const char *path, bool *is_dir, struct ls_error *err);
/* Whether it exists and has no bytes. It need not be readable. */
bool ls_file_is_empty(const char *path);
/* Whether its own mode lets every user of this machine read it. */
bool ls_file_is_public(const char *path);
/* Removes a name. Returns LS_E_NOTFOUND if it is missing. */
enum ls_rc ls_file_unlink(const char *path, struct ls_error *err);
enum ls_rc ls_file_rename(const char *from, const char *to, struct ls_error *err);

/* Replaces a small text file as a whole (temporary file beside it, synced, renamed, directory
 * synced), so that a reader or a crash sees the old or the new one. The mode of an existing file
 * stays. If root writes, so does its owner, and a new file belongs to the directory's. No link is
 * followed. */
enum ls_rc ls_file_replace(const char *path, const void *data, size_t size, struct ls_error *err);
/* Reads a whole file into a buffer for free(), with a NUL behind it. Returns LS_E_TOOBIG above cap
 * bytes. */
enum ls_rc ls_file_read_small(const char *path, size_t cap, char **out, size_t *size,
                              struct ls_error *err);

struct ls_file_list {
    char **names;
    size_t count;
};

/* Lists the names (without the directory) that have this prefix and suffix, sorted by byte
 * value. */
enum ls_rc ls_file_list_dir(const char *dir, const char *prefix, const char *suffix,
                            struct ls_file_list *out, struct ls_error *err);
void ls_file_list_free(struct ls_file_list *list);

/* Reads the random id of this boot of the machine, which has 36 characters. */
enum ls_rc ls_file_read_boot_id(char out[LS_BOOT_ID_SIZE], struct ls_error *err);

#endif
