/* grastate.dat: the position of the database in the cluster's history, as people, scripts and the
 * next start read it.
 *
 * Format: lines "key: value". A byte-order mark, any line end, any case, "=" for ":" and quotes
 * around the value are accepted. Comments (#), blank lines and words after the value do not count.
 * Keys may be missing, and unknown keys are ignored unless they look like a missing one:
 *     # GALERA saved state
 *     version: 2.1
 *     uuid:    <uuid of the history, zero when the position is not to be trusted>
 *     seqno:   <last applied write-set after a clean stop, else -1>
 *     safe_to_bootstrap: <1 when this node was the last of the cluster and has its data, else 0>
 *     ddl:     <uuid:seqno of a TOI statement, until its outcome is certain; a key of our own>
 *     ddl_files: <with it, seqno:hash of the last statement that was begun, and of the definition
 *                 files that it names as they were before>
 *
 * The file is replaced as a whole and durably; a reader or a crash sees the old or the new one.
 * Where the disk has no room for that, what shows no position is written in place. */
#ifndef LS_STATE_GRASTATE_H
#define LS_STATE_GRASTATE_H

#include "gcomm/core/start.h"
#include "wsrep/base/error.h"
#include "wsrep/base/uuid.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* The last line. Another provider rewrites the file without it, which shows that the database may
 * have gone on without the write-set log. */
#define LS_GRASTATE_SIGNATURE "# written by Lockstep\n"

struct ls_ddl_files {
    int64_t seqno; /* 0: the file has no such line */
    uint64_t hash; /* 0: not known */
};

struct ls_grastate {
    struct ls_gtid position;
    bool unnamed; /* safe to bootstrap, and written by hand without a line for it: the storage
                     engine says where it stands */
    bool safe_to_bootstrap;
    struct ls_gtid ddl; /* zero uuid: none */
    struct ls_ddl_files ddl_files;
};

/* LS_E_CORRUPT with a text that names the line when the bytes are no such file. Without a
 * safe_to_bootstrap line: false; without a position: zero uuid and -1. */
enum ls_rc ls_grastate_parse(const char *text, size_t size, struct ls_grastate *out,
                             struct ls_error *err);

/* ---- the file of a running node; any thread ---- */
struct ls_saved_state;

struct ls_saved_state_found {
    struct ls_grastate state; /* what stood there */
    bool missing;             /* there was no file: a node without history, safe to bootstrap */
    bool never;               /* nor has there ever been one: ls_saved_state_mark_never() */
    bool ours;                /* it has LS_GRASTATE_SIGNATURE */
    bool damaged;             /* it is empty or not text, as after a crash: no position */
};

/* Reads dir/grastate.dat and never writes it. LS_E_CORRUPT with a text that names the line when it
 * is text that cannot be understood. */
enum ls_rc ls_saved_state_open(const char *dir, struct ls_saved_state **out,
                               struct ls_saved_state_found *found, struct ls_error *err);
void ls_saved_state_close(struct ls_saved_state *s);
/* Where it is. */
const char *ls_saved_state_dir(const struct ls_saved_state *s);

/* The last value set, be it written or not. */
void ls_saved_state_get(struct ls_saved_state *s, struct ls_grastate *out);

/* Writes the position; while the state is marked unsafe it is only remembered. Once corrupt it
 * stays so until the data are replaced. The error is logged as well: callers on the hot path may
 * ignore it. */
enum ls_rc ls_saved_state_set(struct ls_saved_state *s, const struct ls_grastate *state,
                              struct ls_error *err);

/* The database belongs to this cluster, although the file does not say so. Nothing is written. */
void ls_saved_state_assume(struct ls_saved_state *s, const struct ls_uuid *uuid);
/* Records, until the file is first written, that this node is empty. If this start fails, the next
 * one finds a log and no file, and must not take that for a file that an operator has removed. */
enum ls_rc ls_saved_state_mark_never(struct ls_saved_state *s, struct ls_error *err);
/* After a start that failed before it changed data: puts the file back as it was found, byte for
 * byte. A mark (below) stays. */
void ls_saved_state_restore(struct ls_saved_state *s);

/* Between these two (they nest) the file shows no position, and that this node is not safe to
 * bootstrap: a state transfer is under way, and a crash in it leaves a database that must not be
 * started from. Whether it is safe is forgotten, too: who has the new data sets it. */
enum ls_rc ls_saved_state_mark_unsafe(struct ls_saved_state *s, struct ls_error *err);
/* For a statement in total order, which is named. What is said of the bootstrap stays. */
enum ls_rc ls_saved_state_mark_ddl(struct ls_saved_state *s, const struct ls_gtid *ddl,
                                   struct ls_error *err);
/* The same for a statement that begins now. Only a later one replaces its ddl_files. */
enum ls_rc ls_saved_state_mark_ddl_files(struct ls_saved_state *s, const struct ls_gtid *ddl,
                                         uint64_t hash, struct ls_error *err);
/* What the file had at start. */
struct ls_ddl_files ls_saved_state_ddl_files(const struct ls_saved_state *s);
enum ls_rc ls_saved_state_mark_safe(struct ls_saved_state *s, struct ls_error *err);

/* This node has diverged: no position, and not safe to bootstrap, until its data are replaced. */
enum ls_rc ls_saved_state_mark_corrupt(struct ls_saved_state *s, struct ls_error *err);
/* They are; what is set from now on counts. */
void ls_saved_state_mark_replaced(struct ls_saved_state *s);

/* Where the database stands at start: where the storage engine says (`given`, from
 * --wsrep_start_position) if that is of the file's history; when it says nothing, the file's seqno,
 * which is there after a clean stop; else nowhere (zero uuid, -1). The engine goes before the file
 * because either may have been put back from an older copy, and the rows are with the engine. */
struct ls_gtid ls_grastate_start_position(const struct ls_grastate *saved,
                                          const struct ls_gtid *given);

/* The history that the data at start are of, with or without a position in it; zero: of none, or
 * the file and the storage engine contradict each other. */
struct ls_uuid ls_grastate_history(const struct ls_grastate *saved, const struct ls_gtid *given);

/* The process died in the middle of a statement in total order: the database stands at `given`, and
 * that tells neither whether the statement ran, nor how it ended (rule 22). */
bool ls_grastate_is_half(const struct ls_grastate *saved, const struct ls_gtid *given);

/* The file's part of the evidence for the start's decision (gcomm/core/start.h). */
struct ls_start_data ls_grastate_evidence(const struct ls_saved_state_found *found);

/* Whether the data directory has the file sst_in_progress, which the SST scripts remove when the
 * copy is complete. */
bool ls_grastate_sst_interrupted(const char *data_dir);

#endif
