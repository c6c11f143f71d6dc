/* The durable identity of this node: lives beside the log as `lockstep-identity.sst` (rule 16).
 *
 * Two checksummed slots written in turn and synced; the newer intact one counts. Votes are always
 * synced before they are sent. A missing or damaged file means a new identity, a learner. */
#ifndef LS_LOG_IDENTITY_H
#define LS_LOG_IDENTITY_H

#include "gcomm/core/start.h"
#include "wsrep/base/error.h"
#include "wsrep/base/uuid.h"

#include <stdint.h>

struct ls_identity {
    struct ls_uuid id;        /* member uuid, the voter id */
    struct ls_uuid stored_id; /* if it is not zero, it is written in place of `id` */
    uint64_t incarnation;     /* rises with each start of the process */
    uint64_t term;
    struct ls_uuid vote;  /* in this term; zero: none */
    struct ls_uuid group; /* cluster state UUID; zero: none yet */
    uint64_t epoch;       /* highest seen */
    struct ls_uuid epoch_id;
    char boot_id[40];       /* of the machine, at the last start */
    uint64_t durable_index; /* log.sync=majority: durable up to here */
    int64_t ahead_seqno;    /* the same: a power cut left the database here, ahead of the log */
    struct ls_ahead ahead;  /* of that database, until the node is admitted */
    bool commits_early;     /* the database may have entries that are not committed */
    uint16_t raised_to;     /* the cluster format; 0: none yet, or format 2 */
    /* where it was last admitted: distinguishes a copy from the original */
    struct ls_start_home home;
    struct ls_start_met met;
    int64_t paused_seqno;   /* the provider is paused there, as for a snapshot; else 0 */
    int64_t refused_seqno;  /* a cluster was not joined because it lacks this commit; else 0 */
    uint64_t superseded_by; /* ls_epoch_rank() of a takeover without this node; else 0 */
};

struct ls_identity_file;

/* Opens or creates in dir. LS_E_NOTFOUND in *state when there was none, LS_E_CORRUPT when both
 * slots are damaged (out is then zero), LS_OK when out holds what was stored. Takes an exclusive
 * lock: LS_E_BUSY when another process has it. */
enum ls_rc ls_identity_open(const char *dir, struct ls_identity_file **file,
                            struct ls_identity *out, enum ls_rc *state, struct ls_error *err);
/* Reads the same without creating or changing the file. *in_use: a process has it open. Fails if
 * the file system cannot report that. */
enum ls_rc ls_identity_peek(const char *dir, struct ls_identity *out, enum ls_rc *state,
                            bool *in_use, struct ls_error *err);
/* Writes the other slot and syncs it. */
enum ls_rc ls_identity_write(struct ls_identity_file *file, const struct ls_identity *id,
                             struct ls_error *err);
/* Differs between the file and a copy that was made file by file; 0: unknown. */
uint64_t ls_identity_file_id(const struct ls_identity_file *file);
/* Another program has removed, replaced or shortened the open file, or its link. */
bool ls_identity_is_disturbed(const struct ls_identity_file *file);
/* Writes it again. id->home.file follows. */
enum ls_rc ls_identity_restore(struct ls_identity_file *file, struct ls_identity *id,
                               struct ls_error *err);
void ls_identity_close(struct ls_identity_file *file);
/* There is such a file, whatever it holds. */
bool ls_identity_is_in(const char *dir);
/* Forgets it, of whatever version it is (missing grastate.dat discards log and identity). */
enum ls_rc ls_identity_remove(const char *dir, struct ls_error *err);

#endif
