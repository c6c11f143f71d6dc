/* Lockstep's files in a data directory, and what becomes of each when the database is replaced or
 * the provider changes. */
#ifndef LS_STATE_FILES_H
#define LS_STATE_FILES_H

#include "sst/state/recovery_marks.h"

/* How the names of the list of discarded commits, and of their files, begin. */
#define LS_DISCARDED_STEM "lockstep-discarded"

enum ls_state_subject { LS_ABOUT_DATABASE, LS_ABOUT_NODE, LS_ABOUT_CLUSTER, LS_ABOUT_START };

enum ls_state_fate {
    LS_FATE_STAYS,
    LS_FATE_REMOVED,
    LS_FATE_UPDATED,       /* by code of its own */
    LS_FATE_WITH_DATABASE, /* removed, and put back if the SST is undone; see kept.h */
};

struct ls_state_file {
    const char *name;
    enum ls_state_subject describes;
    /* MariaDB's script decides by the name: it spares *.sst, *.log, *.err and Galera's files. */
    enum ls_state_fate at_sst;
    enum ls_state_fate at_restore; /* lockstepctl restore */
    enum ls_state_fate at_switch;  /* lockstepctl migrate switch */
};

/* Returns the description of the file with this name, or NULL if the file is not Lockstep's. The
 * prefix does not tell: on a host named lockstep-1, the server's own logs have it too. */
const struct ls_state_file *ls_state_file_find(const char *name);
/* Returns the description of the file that holds this mark. */
const struct ls_state_file *ls_state_file_of_mark(enum ls_recovery_mark mark);

#endif
