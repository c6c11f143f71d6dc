/* What a kind of store implements. Each call is one attempt: LS_E_BUSY asks for another. */
#ifndef LS_CTL_ARCHIVE_BUCKET_DRIVER_H
#define LS_CTL_ARCHIVE_BUCKET_DRIVER_H

#include "plugin/ctl/archive/bucket/bucket.h"

#include <stdatomic.h>

/* Above the stored size of any object. */
#define LS_DRIVER_BYTES_MAX (LS_BUCKET_OBJECT_MAX + ((size_t)2 << 20))

struct ls_listed {
    char *name;
    uint64_t size;
};

/* A part of a listing. */
struct ls_listing {
    struct ls_listed *items;
    size_t count;
    char *next; /* not NULL: there is more, which this asks for */
};
/* Takes the name. */
void ls_listing_add(struct ls_listing *l, char *name, uint64_t size);
void ls_listing_free(struct ls_listing *l);

struct ls_driver {
    enum ls_rc (*put)(struct ls_driver *d, const char *name, const void *data, size_t size,
                      struct ls_error *err);
    enum ls_rc (*get)(struct ls_driver *d, const char *name, struct ls_ctl_buf *out,
                      struct ls_error *err);
    enum ls_rc (*remove)(struct ls_driver *d, const char *name, struct ls_error *err);
    /* next is NULL, or that of the part before. */
    enum ls_rc (*list)(struct ls_driver *d, const char *folder, const char *after, const char *next,
                       struct ls_listing *out, struct ls_error *err);
    struct ls_driver *(*clone)(const struct ls_driver *d);
    void (*close)(struct ls_driver *d);

    atomic_bool cancelled;
    bool keeps_versions; /* a deletion has only hidden its object */
    int64_t silence_us;  /* a request fails when nothing has moved for this long */
};

/* place is the URL without its scheme. */
enum ls_rc ls_s3_open(const char *place, const struct ls_bucket_choice *choice,
                      struct ls_driver **out, struct ls_error *err);
enum ls_rc ls_directory_open(const char *place, struct ls_driver **out, struct ls_error *err);

#endif
