/* See edit.h. */
#include "plugin/sql/edit.h"

#include "wsrep/base/alloc.h"

#include <stdlib.h>
#include <string.h>

void ls_edit_append(struct ls_edit *c, const char *more, size_t len)
{
    c->text = ls_resize(c->text, c->len + len + 1);
    memcpy(c->text + c->len, more, len);
    c->len += len;
    c->text[c->len] = '\0';
}

void ls_edit_replace(struct ls_edit *c, const char *at, size_t size, const char *with)
{
    ls_edit_append(c, c->upto, (size_t)(at - c->upto));
    ls_edit_append(c, with, strlen(with));
    c->upto = at + size;
}

char *ls_edit_finish(struct ls_edit *c, const char *end, size_t *len)
{
    if (c->text != NULL) {
        ls_edit_replace(c, end, 0, "");
    }
    *len = c->len;
    return c->text;
}
