/* The names of the log's files and of the identity file, and their migration (rule 23).
 *
 * They end in ".sst": the stock SST scripts neither wipe nor copy such files, and no rule for
 * rotating or deleting logs matches them. Releases up to 0a71a58 know the same files by their *old
 * names*, which end in ".log". Releases up to 0.7.0 kept these as symbolic links while the cluster
 * format was below 4. Only the identity file still has its link, so that no release starts on a log
 * that it cannot read. */
#ifndef LS_LOG_NAMES_H
#define LS_LOG_NAMES_H

#include "wsrep/base/error.h"

#include <stdint.h>

#define LS_LOG_PREFIX "lockstep-"
#define LS_LOG_SUFFIX ".sst"
#define LS_LOG_OLD_SUFFIX ".log"
#define LS_LOG_HELD_SUFFIX LS_LOG_OLD_SUFFIX ".held" /* see aside.h */
#define LS_LOG_SPARE LS_LOG_PREFIX "spare" LS_LOG_SUFFIX
#define LS_LOG_TEMP LS_LOG_PREFIX "temp" LS_LOG_SUFFIX
#define LS_IDENTITY_STEM LS_LOG_PREFIX "identity"
#define LS_IDENTITY_NAME LS_IDENTITY_STEM LS_LOG_SUFFIX
#define LS_IDENTITY_OLD_NAME LS_IDENTITY_STEM LS_LOG_OLD_SUFFIX

/* True for the name of a segment with this ending; number may be NULL. */
bool ls_names_is_segment(const char *name, const char *suffix, uint64_t *number);
/* True for every name that the log or the identity file has in any release. */
bool ls_names_is_ours(const char *name);

/* Whether an older release has written segments in dir since the last migration. The old names
 * are then the ones to read. */
enum ls_rc ls_names_are_old(const char *dir, bool *old, struct ls_error *err);
/* The name of the identity file that counts in dir, whether or not it exists. */
enum ls_rc ls_names_find_identity(const char *dir, const char **name, struct ls_error *err);
/* Gives the files of an older release their names. The caller holds the lock of the identity file.
 * After a crash at any point, the next call finds the whole log. */
enum ls_rc ls_names_migrate(const char *dir, struct ls_error *err);

/* The file at path has its old name. */
bool ls_names_is_linked(const char *path);
/* Creates that name, unless it exists. */
enum ls_rc ls_names_link(const char *path, struct ls_error *err);
/* Removes that name. */
void ls_names_unlink(const char *path);
/* Removes a file together with its old name. */
enum ls_rc ls_names_remove(const char *path, struct ls_error *err);

#endif
