/* Which definitions a TOI statement may change. Tables come from its note, and all else from its
 * text, which may be any bytes. A name too many is harmless: it is compared, and found equal. */
#ifndef LS_SQL_OBJECTS_H
#define LS_SQL_OBJECTS_H

#include "plugin/records/object.h"

#include <stddef.h>
#include <stdint.h>

typedef void ls_object_fn(void *ctx, const struct ls_object *o);

struct ls_object_source {
    const char *text; /* UTF-8, without a NUL */
    size_t len;
    const char *db;          /* the default database; may be empty */
    const char *user, *host; /* what CURRENT_USER stands for; the user may be empty */
    const void *note;
    size_t note_size;
};

/* An object may come more than once. */
void ls_objects_of_text(const struct ls_object_source *s, ls_object_fn *fn, void *ctx);

#endif
