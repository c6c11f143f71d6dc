/* Checks at start that this server has the internals that the adapter relies on. */
#ifndef LS_PROVIDER_MARIADB_COMPAT_H
#define LS_PROVIDER_MARIADB_COMPAT_H

#include "gcomm/wire/report.h"
#include "wsrep/os/build_id.h"

struct ls_innodb;

#define LS_COMPAT_TEXT_SIZE 16384
#define LS_COMPAT_NOTES_SIZE 1536
#define LS_COMPAT_OMITTED_SIZE 512

/* All empty in a process that is no server. */
struct ls_compat {
    char missing[LS_COMPAT_TEXT_SIZE]; /* "guarantee: what is lost (missing: symbols); ..." */
    char notes[LS_COMPAT_NOTES_SIZE]; /* the same, for what a standalone server does not give either
                                       */
    char omitted[LS_COMPAT_OMITTED_SIZE]; /* the guarantees without patches, between commas */
    enum ls_report_patching patches;
    const char *no_redo_hook; /* why that hook is not permitted; NULL: it is */
    unsigned release;         /* 101119 for 10.11.19 */
    unsigned oldest;          /* tested release of its series; 0: there is none */
    bool untested;
    bool lacks_transparent; /* something for LS_FOR_TRANSPARENT; set by ls_compat_recheck() */
    char build[LS_BUILD_ID_SIZE];
};

/* It also takes a symbol out of the table that this release is known to implement differently. */
void ls_compat_check(struct ls_compat *c, const struct ls_innodb *innodb);
/* Logs one warning for all that is missing, and one message for an untested build. */
void ls_compat_warn(const struct ls_compat *c);

/* Permits the hook redo-write if it is wanted, and if Lockstep was released with tests on this
 * build or this host's `lockstepctl test-server` has checked it. */
void ls_compat_choose_redo_hook(struct ls_compat *c, bool wanted);

/* Adds what can be verified only once the storage engines are up, and warns again if more is
 * missing. */
void ls_compat_recheck(struct ls_compat *c, const struct ls_innodb *innodb);
/* Copies `missing` on any thread, and returns the copy. */
const char *ls_compat_missing(const struct ls_compat *c, char out[LS_COMPAT_TEXT_SIZE]);
/* Copies `notes` on any thread, and returns the copy. */
const char *ls_compat_notes(const struct ls_compat *c, char out[LS_COMPAT_NOTES_SIZE]);

#endif
