/* Finds the tables whose files are outside the data directory, by DATA DIRECTORY or INDEX
 * DIRECTORY. A *link* leads to each such file, its *target*: InnoDB has the path in a file
 * NAME.isl, and the other storage engines have a symbolic link.
 *
 * A link does not prove that its target is this node's. A copied data directory or a failed SST has
 * the links of another server, which may run on this machine. So LS_MARK_OWN_LINKS records that a
 * server has run on this very directory, and, once an SST has begun, with which links. */
#ifndef LS_STATE_OUTSIDE_H
#define LS_STATE_OUTSIDE_H

#include "wsrep/base/error.h"

#include <stddef.h>

enum ls_outside_engine { LS_OUTSIDE_INNODB, LS_OUTSIDE_ARIA, LS_OUTSIDE_OTHER };

struct ls_outside_file {
    char *table; /* "schema.table", as the file system spells them, with the partition */
    char *link;
    char *target;
    enum ls_outside_engine engine;
    bool stale;     /* InnoDB has left the link behind, and no table depends on it */
    bool misplaced; /* InnoDB's target has stayed in the folder of the table's former schema */
};

struct ls_outside_files {
    struct ls_outside_file *at; /* those of one table are adjacent */
    size_t count;
};

/* Adds the links in the schemas of dir. A directory that cannot be read has none. */
void ls_outside_find(const char *dir, struct ls_outside_files *files);
void ls_outside_free(struct ls_outside_files *files);

enum ls_outside_kind {
    LS_OUTSIDE_ANY,
    LS_OUTSIDE_OF_ARIA,
    LS_OUTSIDE_MISPLACED,
    LS_OUTSIDE_DROPPED, /* the stale link of a misplaced table. No other kind has stale links */
};

/* Writes the names of the tables of that kind, as many as fit, and the number of the other ones.
 * Returns whether there is one. */
bool ls_outside_name_tables(const struct ls_outside_files *files, enum ls_outside_kind kind,
                            char *out, size_t size);

/* Records that the targets are this directory's: those of these links, or with NULL those of all
 * that it has or gets. */
enum ls_rc ls_outside_mark_own(const char *data_dir, const struct ls_outside_files *files,
                               struct ls_error *err);
/* Whether that record covers the links that ls_outside_find() has just found. */
bool ls_outside_are_own(const char *data_dir, const struct ls_outside_files *files);

#endif
