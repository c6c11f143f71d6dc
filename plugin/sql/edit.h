/* Builds a changed copy of a text. The changes come in the order of the text. */
#ifndef LS_SQL_EDIT_H
#define LS_SQL_EDIT_H

#include <stddef.h>

struct ls_edit {
    const char *upto; /* how far the original is copied; set it to its start */
    char *text;       /* NULL: nothing has changed so far */
    size_t len;
};

/* Copies the original up to `at`, and puts `with` in place of its next `size` bytes. */
void ls_edit_replace(struct ls_edit *c, const char *at, size_t size, const char *with);
void ls_edit_append(struct ls_edit *c, const char *more, size_t len);
/* Copies the original up to its end. Returns the copy for free(), or NULL if nothing has changed.
 */
char *ls_edit_finish(struct ls_edit *c, const char *end, size_t *len);

#endif
