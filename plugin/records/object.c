/* See object.h. */
#include "plugin/records/object.h"

#include "wsrep/base/text.h"

#include <stdio.h>
#include <string.h>

static bool copy_utf8mb3(char *out, size_t size, const char *text)
{
    size_t len = strlen(text), step = 0;
    uint32_t code;

    for (size_t at = 0; at < len; at += step) {
        step = ls_text_decode_utf8(text + at, len - at, &code);
        if (step == 0 || step > LS_UTF8MB3_BYTES) {
            return false;
        }
    }
    ls_text_copy(out, size, text);
    return len < size;
}

bool ls_object_init(struct ls_object *o, enum ls_object_kind kind, const char *scope,
                    const char *name)
{
    o->kind = kind;
    return copy_utf8mb3(o->scope, sizeof(o->scope), scope) &&
           copy_utf8mb3(o->name, sizeof(o->name), name);
}

int ls_object_compare(const struct ls_object *a, const struct ls_object *b)
{
    int order = a->kind != b->kind ? (int)a->kind - (int)b->kind : strcmp(a->scope, b->scope);

    return order != 0 ? order : strcmp(a->name, b->name);
}

const char *ls_object_kind_name(enum ls_object_kind kind)
{
    static const char *const names[LS_OBJECT_KINDS] = {"table", "triggers", "database", "routine",
                                                       "event", "account",  "server",   "plugin"};

    return names[kind];
}

const char *ls_object_text(const struct ls_object *o, char out[LS_OBJECT_TEXT_SIZE])
{
    if (o->kind == LS_OBJECT_ACCOUNT) {
        snprintf(out, LS_OBJECT_TEXT_SIZE, "account %s@%s", o->name, o->scope);
    } else {
        snprintf(out, LS_OBJECT_TEXT_SIZE, "%s %s%s%s%s", ls_object_kind_name(o->kind),
                 o->kind == LS_OBJECT_TRIGGERS ? "of " : "", o->scope,
                 o->scope[0] != '\0' ? "." : "", o->name);
    }
    for (char *c = out; *c != '\0'; c++) {
        *c = ls_text_is_control(*c) ? '?' : *c;
    }
    return out;
}
