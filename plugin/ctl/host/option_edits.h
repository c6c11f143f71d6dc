/* The editor of option files. It replaces a file atomically, and keeps its owner, its mode and
 * every byte of the lines that do not change. It also finds the place of the node's own file. */
#ifndef LS_CTL_HOST_OPTION_EDITS_H
#define LS_CTL_HOST_OPTION_EDITS_H

#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/text.h"
#include "wsrep/base/error.h"

struct ls_option_line {
    const char *path;
    int number;
    const char *text, *ending; /* the last line's ending may be "" */
};
/* Returns what replaces the line and its ending, for free(); NULL keeps it. */
typedef char *ls_option_line_fn(const struct ls_option_line *line, void *ctx);
/* Passes each line through fn, and writes the file if any was replaced. */
enum ls_rc ls_option_file_rewrite(const char *path, ls_option_line_fn *fn, void *ctx,
                                  struct ls_error *err);

/* A change of an operator's setting, which is planned and shown before it is applied. */
struct ls_option_edit {
    char *path;
    int line;
    char *name;
    char *value;          /* the new one; NULL: the line is only commented out */
    const char *added[3]; /* further lines behind it, or NULL */
    bool kept;            /* the line itself stays as it is */
};

struct ls_option_edits {
    struct ls_option_edit *items;
    size_t count;
    const char *command; /* named in the comments */
};

/* The edit of that line; a new one keeps it. A file may be included twice, also by two names. */
struct ls_option_edit *ls_option_edits_at(struct ls_option_edits *edits, const char *path,
                                          int line);
/* Gives the setting a new value, which the edits then own; NULL comments it out. */
void ls_option_edits_set(struct ls_option_edits *edits, const struct ls_ctl_setting *s,
                         char *value);
/* Each file is replaced as a whole, and keeps each old line as a comment. */
enum ls_rc ls_option_edits_apply(const struct ls_option_edits *edits, struct ls_error *err);
void ls_option_edits_free(struct ls_option_edits *edits);

/* Adds a value in quotes. */
void ls_option_add_quoted(struct ls_ctl_buf *out, const char *value);
/* Adds a value, in quotes if it needs them. */
void ls_option_add_value(struct ls_ctl_buf *out, const char *value);

/* ---- the place of the node's option file ---- */

/* Where the node's option file is: in the last directory that the server's option files include,
 * under a name that sorts after the distribution's files. Once it exists, it is found in any of
 * those directories. */

/* The first call asks the server, and must not run beside another. */
const char *ls_setup_settings_path(void);
/* The server's first default file, if none of them includes a directory; otherwise NULL. */
const char *ls_setup_place_lacking(void);
/* For a file that does not exist yet: takes the name that sorts last in its directory. */
void ls_setup_place_last(void);

#endif
