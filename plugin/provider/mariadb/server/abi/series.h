/* Says which MariaDB this is, and has a row for each known series with all that differs between
 * them. No other file tests a version. test/series compares each row with the server's source. */
#ifndef LS_PROVIDER_MARIADB_SERVER_ABI_SERIES_H
#define LS_PROVIDER_MARIADB_SERVER_ABI_SERIES_H

#include "plugin/records/tested_series.h"

#include <stddef.h>

/* The slots of a storage engine's functions, in words from the start of its handlerton. */
struct ls_engine_slots {
    size_t savepoint, commit, rollback, prepare, commit_ordered;
    size_t prepare_ordered; /* the first after commit that InnoDB leaves empty */
    size_t set_checkpoint;
};

/* Offsets in a SEQUENCE. */
struct ls_sequence_layout {
    size_t increment, cache, round;
    size_t restart; /* 0 in a new sequence, set by ALTER SEQUENCE, and never read */
    size_t cycles, step, next, state, lock;
    size_t type, is_unsigned; /* 0: every sequence is a signed BIGINT */
};

struct ls_series {
    unsigned number; /* 1011 for 10.11 */
    /* The releases that Lockstep was tested with, such as 101119 for 10.11.19, and a part of the
     * version's text in those builds. NULL: they were built from source, and name no packager. */
    unsigned oldest_tested, newest_tested;
    const char *packager;
    /* A handlerton begins with a transaction_participant, whose functions take no handlerton. The
     * symbols with the suffix _11 are then in use. */
    bool has_participants;
    /* InnoDB's commit syncs a transaction that was not prepared, even after its commit_ordered. */
    bool syncs_unprepared;
    bool binlog_releases_savepoints; /* its handlerton has a savepoint_release */
    struct ls_engine_slots slots;
    size_t engine_to_position; /* the words from a handler's ht to its ref, which dup_ref follows */
    size_t create_table_engine_at; /* the name of its storage engine, in a Sql_cmd_create_table */
    ptrdiff_t scans_to_range;  /* in a handler's virtual table, from after_scans to read_range */
    ptrdiff_t block_size_word; /* where my_malloc() keeps the size of a block */
    size_t client_flag_to_retries;     /* in a THD, the bytes up to wsrep_retry_counter */
    size_t announce_slot;              /* of get_thread_statement_locker, in a PSI_v1 */
    size_t trigger_test_connection_at; /* in the item of INSERTING; 0: there is no such item */
    unsigned long read_only_for_all;   /* NO_LOCK_NO_ADMIN, after NO_LOCK; 0: there are no levels */
    struct ls_sequence_layout sequence;
    /* An applier reads the columns that an event lacks before it computes an indexed one. */
    bool completes_virtual_columns;
    bool prints_binary_as_hex; /* a default, in SHOW CREATE TABLE */
    bool reuses_redo_buffers;  /* log_t::write_buf() uses them as hooks/redo_write.h says */
};

static const struct ls_series ls_series_table[] = {
    {.number = 1011,
     .oldest_tested = 101118,
     .newest_tested = 101119,
     .packager = "+deb12u",
     .has_participants = false,
     .slots = {.savepoint = 4,
               .commit = 8,
               .rollback = 10,
               .prepare = 11,
               .commit_ordered = 9,
               .prepare_ordered = 12,
               .set_checkpoint = 35},
     .engine_to_position = 1,
     .create_table_engine_at = 8,
     .scans_to_range = -11,
     .block_size_word = -2,
     .client_flag_to_retries = 254,
     .announce_slot = 74,
     .sequence = {.increment = 32,
                  .cache = 40,
                  .round = 48,
                  .restart = 56,
                  .cycles = 64,
                  .step = 72,
                  .next = 80,
                  .state = 92,
                  .lock = 96,
                  .type = 0,
                  .is_unsigned = 0},
     .completes_virtual_columns = true,
     .reuses_redo_buffers = true},
    {.number = 1104,
     .oldest_tested = 110413,
     .newest_tested = 110413,
     .packager = nullptr,
     .has_participants = false,
     .slots = {.savepoint = 4,
               .commit = 8,
               .rollback = 10,
               .prepare = 11,
               .commit_ordered = 9,
               .prepare_ordered = 12,
               .set_checkpoint = 35},
     .engine_to_position = 2,
     .create_table_engine_at = 24,
     .scans_to_range = -11,
     .block_size_word = -2,
     .client_flag_to_retries = 254,
     .announce_slot = 74,
     .sequence = {.increment = 32,
                  .cache = 40,
                  .round = 48,
                  .restart = 56,
                  .cycles = 64,
                  .step = 72,
                  .next = 80,
                  .state = 92,
                  .lock = 96,
                  .type = 0,
                  .is_unsigned = 0},
     .completes_virtual_columns = false,
     .reuses_redo_buffers = true},
    {.number = 1108,
     .oldest_tested = 110809,
     .newest_tested = 110810,
     .packager = "+deb13u",
     .has_participants = true,
     .slots = {.savepoint = 3,
               .commit = 7,
               .rollback = 8,
               .prepare = 9,
               .commit_ordered = 16,
               .prepare_ordered = 17,
               .set_checkpoint = 53},
     .engine_to_position = 2,
     .create_table_engine_at = 24,
     .scans_to_range = -11,
     .block_size_word = -2,
     .client_flag_to_retries = 254,
     .announce_slot = 75,
     .sequence = {.increment = 80,
                  .cache = 88,
                  .round = 96,
                  .restart = 112,
                  .cycles = 128,
                  .step = 144,
                  .next = 152,
                  .state = 164,
                  .lock = 168,
                  .type = 136,
                  .is_unsigned = 140},
     .completes_virtual_columns = false,
     .prints_binary_as_hex = true,
     .reuses_redo_buffers = true},
    {.number = 1203,
     .oldest_tested = 120303,
     .newest_tested = 120303,
     .packager = nullptr,
     .has_participants = true,
     .syncs_unprepared = true,
     .binlog_releases_savepoints = true,
     .slots = {.savepoint = 3,
               .commit = 7,
               .rollback = 8,
               .prepare = 9,
               .commit_ordered = 16,
               .prepare_ordered = 17,
               .set_checkpoint = 76},
     .engine_to_position = 3,
     .create_table_engine_at = 24,
     .scans_to_range = -12,
     .block_size_word = -3,
     .client_flag_to_retries = 253,
     .announce_slot = 75,
     .trigger_test_connection_at = 136,
     .read_only_for_all = 3,
     .sequence = {.increment = 80,
                  .cache = 88,
                  .round = 96,
                  .restart = 112,
                  .cycles = 128,
                  .step = 144,
                  .next = 152,
                  .state = 164,
                  .lock = 168,
                  .type = 136,
                  .is_unsigned = 140},
     .completes_virtual_columns = false,
     .prints_binary_as_hex = true,
     .reuses_redo_buffers = true},
};

/* Finds out which server has loaded the provider, by the release that was compiled into it. The
 * option --version does not change that. It writes nothing into the server, and works without any
 * symbol. Call it at init, after ls_symbols_load(). */
void ls_series_identify(void);

/* Sets whether the next identification gives an unknown series the offsets of the nearest known
 * one. They are then only for hooks that lockstepctl test-server tries, or has admitted for this
 * build. */
void ls_series_permit_nearest(bool permits);

/* Returns the server's row. NULL: its series is unknown, and nothing that a row has may be used. */
const struct ls_series *ls_series(void);
/* Returns the server's release, such as 101119 for 10.11.19; 0 in a process that is no server. */
unsigned ls_series_release(void);

/* Returns the size of a block of my_malloc(). An unknown series counts as the nearest known one. */
size_t ls_series_block_size(const void *block);

/* Returns the binary log's handlerton. NULL: it was not found, or the series is unknown. */
void *ls_series_binlog_engine(void);

/* Whether Lockstep was tested with this release, from this packager. If the option --version hides
 * the packager, the release decides alone. */
bool ls_series_build_is_tested(void);
/* Whether this is known to be one of the packager's own builds that Lockstep was tested with. The
 * same release from another compiler, or for another processor, can have inlined other calls. */
bool ls_series_build_is_known(void);

enum ls_copy_step { LS_COPY_NO_STEP, LS_COPY_BEGINS, LS_COPY_ENDS };
/* Returns what an operation of handler::extra() means for the copy of a table. */
enum ls_copy_step ls_series_copy_step(int operation);

/* Whether wsrep_abort_thd() takes the victim's lock itself, as it did before MDEV-29293. */
bool ls_series_abort_locks_victim(void);
/* Whether a current row of a system-versioned table ends in 2106 for a server of this release, as
 * from MariaDB 11.5 on, and not in 2038. */
bool ls_series_ends_versions_in_2106(unsigned of_release);
/* Whether mysql.proc has the column path for a server of this release, as from MariaDB 12.3 on. */
bool ls_series_routines_have_path(unsigned of_release);
/* Whether utf8 is utf8mb3 in every old_mode, as before MariaDB 10.6. */
bool ls_series_fixes_utf8(void);

#endif
