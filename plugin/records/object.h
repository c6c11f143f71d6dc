/* The name of something that DDL defines. */
#ifndef LS_RECORDS_OBJECT_H
#define LS_RECORDS_OBJECT_H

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

#define LS_UTF8MB3_BYTES 3       /* of a character, at most */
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

#endif
