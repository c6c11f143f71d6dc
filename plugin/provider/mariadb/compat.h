/* Says whether this server was tested, and which patches it lacks. */
#ifndef LS_PROVIDER_MARIADB_COMPAT_H
#define LS_PROVIDER_MARIADB_COMPAT_H

#include "gcomm/wire/report.h"
#include "wsrep/os/program.h"

#include <stdatomic.h>

constexpr size_t LS_COMPAT_TEXT_SIZE = 4096;
constexpr size_t LS_COMPAT_NOTES_SIZE = 512;
constexpr size_t LS_COMPAT_OMITTED_SIZE = 512;

/* All empty in a process that is no server. */
struct ls_compat {
    char missing[LS_COMPAT_TEXT_SIZE]; /* "set: what is lost (missing: symbols); ..." */
    char notes[LS_COMPAT_NOTES_SIZE];  /* the same for the workaround in the redo log */
    atomic_bool has_notes;
    char omitted[LS_COMPAT_OMITTED_SIZE]; /* the guarantees not asked for, between commas */
    enum ls_report_patching patches;
    const char *no_redo_hook; /* why that hook is not permitted; NULL: it is */
    unsigned release;         /* 101119 for 10.11.19 */
    unsigned oldest;          /* tested release of its series; 0: there is none */
    bool untested;
    char build[LS_BUILD_ID_SIZE];
};

/* Describes the decision of admission.h. */
void ls_compat_check(struct ls_compat *c);
/* Logs one warning for all that is missing, and one message for an untested build. */
void ls_compat_warn(const struct ls_compat *c);

/* Permits the hook redo-write if it is wanted, and if Lockstep was released with tests on this
 * build or this host's `lockstepctl test-server` has checked it. */
void ls_compat_choose_redo_hook(struct ls_compat *c, bool wanted);
/* Notes whether that hook is missing. Call it once, when the hooks are installed. */
void ls_compat_note_redo_hook(struct ls_compat *c);
/* Returns `notes`, on any thread. */
const char *ls_compat_notes(const struct ls_compat *c);

#endif
