/* Which definitions a TOI statement may change. Tables come from its note, and all else from its
 * text, which may be any bytes. A name too many is harmless: it is compared, and found equal. */
#ifndef LS_PROVIDER_MARIADB_OBJECTS_H
#define LS_PROVIDER_MARIADB_OBJECTS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* The numbers are those of a digest report. */
enum ls_object_kind {
    LS_OBJECT_TABLE,    /* or a view or a sequence, which share the names of tables */
    LS_OBJECT_TRIGGERS, /* all those of one table */
    LS_OBJECT_DATABASE,
    LS_OBJECT_ROUTINE, /* the procedure, function, package and loadable function of one name */
    LS_OBJECT_EVENT,
    LS_OBJECT_ACCOUNT, /* or a role, with its privileges; `scope` is the host */
    LS_OBJECT_SERVER,
    LS_OBJECT_PLUGIN, /* or a library of plugins */
    LS_OBJECT_KINDS,
};

#define LS_OBJECT_SCOPE_SIZE 256 /* a host */
#define LS_OBJECT_NAME_SIZE 385  /* a user: 128 characters of three bytes */
#define LS_OBJECT_TEXT_SIZE (LS_OBJECT_SCOPE_SIZE + LS_OBJECT_NAME_SIZE + 32)

struct ls_object {
    enum ls_object_kind kind;
    char scope[LS_OBJECT_SCOPE_SIZE]; /* the database; empty for a kind that has none */
    char name[LS_OBJECT_NAME_SIZE];
};

/* False: a name is too long, or is not utf8mb3, so no server has such an object. */
bool ls_object_init(struct ls_object *o, enum ls_object_kind kind, const char *scope,
                    const char *name);
int ls_object_compare(const struct ls_object *a, const struct ls_object *b);
/* "table", "account" */
const char *ls_object_kind_name(enum ls_object_kind kind);
/* "table shop.item", "account app@localhost". Control characters become '?'. */
const char *ls_object_text(const struct ls_object *o, char out[LS_OBJECT_TEXT_SIZE]);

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
/* For the events of a TOI write-set. */
void ls_objects_of_events(const void *events, size_t size, const void *note, size_t note_size,
                          ls_object_fn *fn, void *ctx);

#endif
