/* The three sets of patches, the guarantees that each gives, and the names for how a node patches
 * its server. A node has a set wholly or not at all, and has no other set without the first. */
#ifndef LS_RECORDS_PATCHING_H
#define LS_RECORDS_PATCHING_H

#include "gcomm/wire/report.h"

#include <string.h>

/* The bits never leave the process: files and status variables have the names. */
enum ls_patch_set {
    LS_FOR_SAFETY = 1,
    LS_FOR_TRANSPARENT = 2, /* nothing is lost without it while cluster.transparent is off */
    LS_FOR_SPEED = 4,
};

constexpr unsigned LS_PATCHES_ALL = LS_FOR_SAFETY | LS_FOR_TRANSPARENT | LS_FOR_SPEED;

/* NOLINTNEXTLINE(bugprone-macro-parentheses): the argument is a declared name */
#define LS_EACH_PATCH_SET(set) for (unsigned set = LS_FOR_SAFETY; (set) <= LS_FOR_SPEED; (set) *= 2)

/* The workaround in the redo log comes with the safety patches, on a build that has been checked.
 * A node without it is as safe as a plain server, so no set needs it. */
#define LS_GUARANTEE_REDO "redo"

/* Returns the name of one set. */
static inline const char *ls_patch_set_name(unsigned set)
{
    return set == LS_FOR_SAFETY ? "safety" : set == LS_FOR_SPEED ? "speed" : "transparent";
}

/* Returns the guarantees of one set, between commas. Each is a check of lockstepctl test-server. */
static inline const char *ls_patch_set_guarantees(unsigned set)
{
    return set == LS_FOR_SAFETY
               ? "rollback,answers,refused-ddl,replace,equal-ddl,kill,backup,durability,gtid,"
                 "deadlock,streams,digests,keys,purge,transparent-tables,local-writes,triggers,"
                 "recovery,lock-retry,early-refusal,read-only,binlog,waits"
           : set == LS_FOR_SPEED
               ? "build-ahead,single-sync,row-search"
               : "transparent,transparent-locks,transparent-rows,transparent-sequences,"
                 "transparent-events";
}

/* Whether a list has the name of `len` bytes. Commas or white space separate its names. */
static inline bool ls_patching_list_has(const char *list, const char *name, size_t len)
{
    static const char separators[] = ", \t\r\n";

    for (const char *at = list; *at != '\0'; at += strspn(at, separators)) {
        const size_t size = strcspn(at, separators);

        if (size == len && memcmp(at, name, len) == 0) {
            return true;
        }
        at += size;
    }
    return false;
}

/* Returns the set that this text names up to a colon or its end, by the set's own name or by one of
 * its guarantees. Any other name counts as one of safety. */
static inline unsigned ls_patch_set_of(const char *text)
{
    const size_t len = strcspn(text, ":");

    LS_EACH_PATCH_SET (set) {
        if (ls_patching_list_has(ls_patch_set_name(set), text, len) ||
            ls_patching_list_has(ls_patch_set_guarantees(set), text, len)) {
            return set;
        }
    }
    return LS_FOR_SAFETY;
}

/* Returns the sets that a node can have if those in `sets` are usable. */
static inline unsigned ls_patch_sets_usable(unsigned sets)
{
    return (sets & LS_FOR_SAFETY) != 0 ? sets & LS_PATCHES_ALL : 0;
}

/* Returns the usable sets whose guarantees are all in this list. */
static inline unsigned ls_patch_sets_complete_in(const char *list)
{
    unsigned sets = LS_PATCHES_ALL;

    LS_EACH_PATCH_SET (set) {
        for (const char *at = ls_patch_set_guarantees(set); *at != '\0'; at += *at == ',') {
            const size_t len = strcspn(at, ",");

            sets &= ls_patching_list_has(list, at, len) ? LS_PATCHES_ALL : ~set;
            at += len;
        }
    }
    return ls_patch_sets_usable(sets);
}

/* Returns the value of lockstep_server_mode. */
static inline const char *ls_patching_mode(unsigned patching)
{
    return patching == LS_PATCHING_FULL       ? "patched"
           : patching == LS_PATCHING_ADMITTED ? "partial"
                                              : "unpatched";
}

#endif
