/* A directory as a store of objects. The directory itself must exist, and all that root creates in
 * it belongs to its owner. */
#include "plugin/ctl/archive/bucket/driver.h"
#include "plugin/ctl/cli/text.h"
#include "plugin/ctl/host/disk_space.h"
#include "plugin/ctl/os/folder.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"
#include "wsrep/os/tree.h"
#include "wsrep/service/service.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define PAGE_NAMES 1000
#define UNFINISHED '~' /* in the name of a file that is being written */

struct directory {
    struct ls_driver driver;
    char *top;
};

static char *path_of(const struct ls_driver *d, const char *name)
{
    return ls_ctl_format("%s/%s", ((const struct directory *)d)->top, name);
}

/* Without this, a missing disk would look like missing objects. */
static enum ls_rc check_top(const struct ls_driver *d, struct ls_error *err)
{
    const char *top = ((const struct directory *)d)->top;
    bool is_dir = false;

    return ls_file_is_dir(top, &is_dir, NULL) == LS_OK && is_dir
               ? LS_OK
               : ls_error_set(err, LS_E_IO, "there is no directory %s. Create or mount it", top);
}

static enum ls_rc make_parents(const struct ls_driver *d, char *path, struct ls_error *err)
{
    const char *top = ((const struct directory *)d)->top;
    enum ls_rc rc = LS_OK;

    for (char *slash = path + strlen(top); rc == LS_OK && (slash = strchr(slash + 1, '/'));) {
        *slash = '\0';
        if ((rc = ls_tree_make_dir(path, LS_TREE_PRIVATE, err)) == LS_OK) {
            LS_AUTO char *parent = ls_ctl_format("%s/..", path);

            (void)ls_folder_give(path, top, NULL); /* NFS may forbid it */
            rc = ls_file_sync_dir(parent, err);
        }
        rc = rc == LS_E_EXISTS ? LS_OK : rc;
        *slash = '/';
    }
    return rc;
}

/* Several machines may write the same name at once, so each has a temporary name of its own. */
static enum ls_rc directory_put(struct ls_driver *d, const char *name, const void *data,
                                size_t size, struct ls_error *err)
{
    const char *top = ((const struct directory *)d)->top;
    LS_AUTO char *path = path_of(d, name);
    LS_AUTO char *temporary = ls_ctl_format("%s%c%016" PRIx64, path, UNFINISHED, ls_os_random());
    enum ls_rc rc = check_top(d, err);
    LS_AUTO_FD int fd = -1;

    rc = rc != LS_OK ? rc : ls_disk_check_space(top, size, err);
    rc = rc != LS_OK ? rc : make_parents(d, path, err);
    rc = rc != LS_OK ? rc : ls_folder_create_file(temporary, &fd, err);
    if (rc == LS_OK) {
        (void)ls_folder_give(temporary, top, NULL);
        rc = ls_file_write_at(fd, data, size, 0, temporary, err);
        rc = rc != LS_OK ? rc : ls_file_sync_data(fd, temporary, err);
        rc = rc != LS_OK ? rc : ls_file_rename(temporary, path, err);
    }
    if (rc == LS_OK) {
        *strrchr(path, '/') = '\0';
        rc = ls_file_sync_dir(path, err);
    } else {
        (void)ls_file_unlink(temporary, NULL);
    }
    return rc == LS_E_NOTFOUND ? LS_E_BUSY : rc; /* a deletion has removed the empty folder */
}

static enum ls_rc directory_get(struct ls_driver *d, const char *name, struct ls_ctl_buf *out,
                                struct ls_error *err)
{
    LS_AUTO char *path = path_of(d, name);

    ls_ctl_buf_free(out);
    enum ls_rc rc = ls_file_read_small(path, LS_DRIVER_BYTES_MAX, &out->text, &out->size, err);
    out->capacity = rc == LS_OK ? out->size + 1 : 0;
    if (rc == LS_E_NOTFOUND && (rc = check_top(d, err)) == LS_OK) {
        return ls_error_set(err, LS_E_NOTFOUND, "it is missing");
    }
    return rc == LS_E_TOOBIG ? LS_E_CORRUPT : rc;
}

static enum ls_rc directory_remove(struct ls_driver *d, const char *name, struct ls_error *err)
{
    LS_AUTO char *path = path_of(d, name);
    char *slash;
    char *relative = path + strlen(path) - strlen(name);

    LS_TRY(ls_file_unlink(path, err));
    while ((slash = strrchr(relative, '/')) != NULL) {
        *slash = '\0';
        ls_service_remove_dir(path);
    }
    return LS_OK;
}

/* A file that is gone by now is left out. */
static enum ls_rc add_file(const char *path, const char *name, struct ls_listing *out,
                           struct ls_error *err)
{
    uint64_t size = 0;
    LS_AUTO_FD int fd = -1;
    enum ls_rc rc = ls_file_open(path, LS_FILE_READ, &fd, err);

    rc = rc != LS_OK ? rc : ls_file_size(fd, &size, path, err);
    if (rc == LS_OK) {
        ls_listing_add(out, ls_ctl_format("%s", name), size);
    }
    return rc == LS_E_NOTFOUND ? LS_OK : rc;
}

/* No name of a folder is the beginning of another name beside it, so this is the order of the whole
 * names. The depth is that of our own names. */
/* NOLINTNEXTLINE(misc-no-recursion) */
static enum ls_rc add_folder(struct ls_driver *d, const char *folder, const char *after,
                             struct ls_listing *out, struct ls_error *err)
{
    LS_AUTO char *dir = path_of(d, folder);
    LS_AUTO_BY(ls_file_list_free) struct ls_file_list list = {};
    enum ls_rc rc = ls_file_list_dir(dir, "", "", &list, err);

    for (size_t i = 0; rc == LS_OK && i < list.count && out->count < PAGE_NAMES; i++) {
        LS_AUTO char *name = ls_ctl_format("%s%s/", folder, list.names[i]);
        size_t size = strlen(name) - 1;
        bool is_dir = false;

        if (list.names[i][0] != '.' && strncmp(name, after, size) >= 0) {
            LS_AUTO char *path = ls_ctl_format("%s%s", dir, list.names[i]);

            (void)ls_file_is_dir(path, &is_dir, NULL);
            name[size] = is_dir ? '/' : '\0';
            rc = is_dir                    ? add_folder(d, name, after, out, err)
                 : strcmp(name, after) > 0 ? add_file(path, name, out, err)
                                           : LS_OK;
        }
    }
    return rc == LS_E_NOTFOUND ? check_top(d, err) : rc;
}

static enum ls_rc directory_list(struct ls_driver *d, const char *folder, const char *after,
                                 const char *next, struct ls_listing *out, struct ls_error *err)
{
    enum ls_rc rc = add_folder(d, folder,
                               next != NULL    ? next
                               : after != NULL ? after
                                               : "",
                               out, err);

    if (out->count == PAGE_NAMES) {
        out->next = ls_ctl_format("%s", out->items[PAGE_NAMES - 1].name);
    }
    return rc;
}

static struct ls_driver *directory_clone(const struct ls_driver *d)
{
    struct directory *copy = ls_alloc(sizeof(*copy));

    *copy = (struct directory){*d, ls_ctl_format("%s", ((const struct directory *)d)->top)};
    return &copy->driver;
}

static void directory_close(struct ls_driver *d)
{
    free(((struct directory *)d)->top);
    free(d);
}

enum ls_rc ls_directory_open(const char *place, struct ls_driver **out, struct ls_error *err)
{
    if (place[0] != '/') {
        return ls_error_set(err, LS_E_INVAL, "file:// must be followed by an absolute path");
    }
    struct directory *d = ls_alloc(sizeof(*d));
    d->driver = (struct ls_driver){.put = directory_put,
                                   .get = directory_get,
                                   .remove = directory_remove,
                                   .list = directory_list,
                                   .clone = directory_clone,
                                   .close = directory_close};
    d->top = ls_ctl_format("%s", place);
    *out = &d->driver;
    return LS_OK;
}
