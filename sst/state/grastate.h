/* grastate.dat: the database's position (cluster state UUID and seqno), for operators, scripts and
 * the next start.
 *
 * Format: lines "key: value". A byte-order mark, any line end, any case, "=" for ":" and quotes
 * around the value are accepted. Comments (#), blank lines and words after the value are ignored.
 * Keys may be missing, and unknown keys are ignored unless they resemble a missing one:
 *     # GALERA saved state
 *     version: 2.1
 *     uuid:    <cluster state UUID; zero if the position cannot be trusted>
 *     seqno:   <last applied write-set after a clean stop, else -1>
 *     safe_to_bootstrap: <1 if this node was the last of the cluster and has its data, else 0>
 *     ddl:     <uuid:seqno of a TOI statement, until its outcome is certain; a key of our own>
 *     ddl_files: <with it, seqno:hash of the last statement that was begun, and of the definition
 *                 files that it names as they were before>
 *
 * The file is replaced atomically and durably: a reader or a crash sees the old or the new one. If
 * the disk is too full for that, a state without a position is written in place. So is the
 * mark of a DDL, if it fits into the file as that is. */
#ifndef LS_STATE_GRASTATE_H
#define LS_STATE_GRASTATE_H

#include "gcomm/core/start.h"
#include "wsrep/base/error.h"
#include "wsrep/base/uuid.h"

#include <stddef.h>
#include <stdint.h>

/* The last line. Another provider rewrites the file without it, which shows that the database may
 * have advanced without the write-set log. */
#define LS_GRASTATE_SIGNATURE "# written by Lockstep\n"

struct ls_ddl_files {
    int64_t seqno; /* 0: the file has no such line */
    uint64_t hash; /* 0: not known */
};

struct ls_grastate {
    struct ls_gtid position;
    /* The file was written by hand with safe_to_bootstrap: 1 and no uuid line. The position then
     * comes from the storage engine. */
    bool unnamed;
    bool safe_to_bootstrap;
    struct ls_gtid ddl; /* zero uuid: none */
    struct ls_ddl_files ddl_files;
};

/* LS_E_CORRUPT, with a text that names the line, if the bytes are invalid. A missing
 * safe_to_bootstrap is false; a missing position is the zero UUID and -1. */
enum ls_rc ls_grastate_parse(const char *text, size_t size, struct ls_grastate *out,
                             struct ls_error *err);

/* ---- the file of a running node; any thread ---- */
struct ls_saved_state;

struct ls_saved_state_found {
    struct ls_grastate state; /* the file's content */
    bool missing;             /* there was no file: a new node, safe to bootstrap */
    bool never;               /* nor has there ever been one: ls_saved_state_mark_never() */
    bool ours;                /* it has LS_GRASTATE_SIGNATURE */
    bool damaged;             /* it is empty or not text, as after a crash: no position */
};

/* Reads dir/grastate.dat and never writes it. LS_E_CORRUPT with a text that names the line when it
 * is text that cannot be understood. */
enum ls_rc ls_saved_state_open(const char *dir, struct ls_saved_state **out,
                               struct ls_saved_state_found *found, struct ls_error *err);
void ls_saved_state_close(struct ls_saved_state *s);
/* The directory of the file. */
const char *ls_saved_state_dir(const struct ls_saved_state *s);

/* The last value set, whether or not it was written. */
void ls_saved_state_get(struct ls_saved_state *s, struct ls_grastate *out);

/* Writes the position. While the state is marked unsafe it is only remembered; while it is marked
 * corrupt it is ignored. An error is also logged. A caller may ignore it only if the file then
 * claims less than is true, which costs at most an SST. */
enum ls_rc ls_saved_state_set(struct ls_saved_state *s, const struct ls_grastate *state,
                              struct ls_error *err);

/* The database belongs to this cluster, although the file does not say so. Nothing is written. */
void ls_saved_state_assume(struct ls_saved_state *s, const struct ls_uuid *uuid);
/* Records, until the file is first written, that this node is empty. If this start fails, the next
 * one finds a log and no file, and must not take that for a file that an operator has removed. */
enum ls_rc ls_saved_state_mark_never(struct ls_saved_state *s, struct ls_error *err);
/* After a start that failed before it changed data: puts the file back as it was found, byte for
 * byte. A mark (below) stays. */
enum ls_rc ls_saved_state_restore(struct ls_saved_state *s, struct ls_error *err);

/* Marks an SST in flight, until ls_saved_state_mark_safe(); marks nest. Meanwhile the file shows no
 * position and safe_to_bootstrap: 0, because a crash leaves a database that no cluster may start
 * from. safe_to_bootstrap is not restored afterwards: the caller sets it with the new position. */
enum ls_rc ls_saved_state_mark_unsafe(struct ls_saved_state *s, struct ls_error *err);
/* The same for a TOI statement, which the file names. safe_to_bootstrap keeps its value. */
enum ls_rc ls_saved_state_mark_ddl(struct ls_saved_state *s, const struct ls_gtid *ddl,
                                   struct ls_error *err);
/* The same for a statement that begins now. Only a later one replaces its ddl_files. */
enum ls_rc ls_saved_state_mark_ddl_files(struct ls_saved_state *s, const struct ls_gtid *ddl,
                                         uint64_t hash, struct ls_error *err);
/* What the file had at start. */
struct ls_ddl_files ls_saved_state_ddl_files(const struct ls_saved_state *s);
/* After an error, which is logged, the mark may stay in the file. That costs at most an SST. */
enum ls_rc ls_saved_state_mark_safe(struct ls_saved_state *s, struct ls_error *err);

/* The end of a DDL's mark reaches the disk by this call at the latest. */
void ls_saved_state_sync(struct ls_saved_state *s);

/* This node has diverged: no position, and not safe to bootstrap, until its data are replaced. */
enum ls_rc ls_saved_state_mark_corrupt(struct ls_saved_state *s, struct ls_error *err);
/* Repeats the write of a change or a mark that has failed. */
enum ls_rc ls_saved_state_write_again(struct ls_saved_state *s, struct ls_error *err);
/* The data has been replaced: ls_saved_state_set() takes effect again. */
void ls_saved_state_mark_replaced(struct ls_saved_state *s);

/* The database's position at start. It is the storage engine's (`given`, from
 * --wsrep_start_position) if that has the file's UUID. If the storage engine gives none, it is the
 * file's seqno, which is there after a clean stop. Otherwise there is none (zero UUID, -1). The
 * storage engine takes precedence because either may have been restored from an older backup, and
 * it has the rows. */
struct ls_gtid ls_grastate_start_position(const struct ls_grastate *saved,
                                          const struct ls_gtid *given);

/* The cluster state UUID of the data at start, with or without a position. Zero if the file
 * names none. If the storage engine contradicts the file, it is the storage engine's. */
struct ls_uuid ls_grastate_history(const struct ls_grastate *saved, const struct ls_gtid *given);

/* Whether there is an interrupted DDL: the process crashed during a TOI statement. The database is
 * at `given`, which shows neither whether the statement ran nor how it ended (rule 22). */
bool ls_grastate_has_interrupted_ddl(const struct ls_grastate *saved, const struct ls_gtid *given);

/* The file's part of the evidence for the start's decision (gcomm/core/start.h). */
struct ls_start_data ls_grastate_evidence(const struct ls_saved_state_found *found);

/* Whether the data directory has the file sst_in_progress, which the SST scripts remove when the
 * copy is complete. */
bool ls_grastate_sst_interrupted(const char *data_dir);

#endif
