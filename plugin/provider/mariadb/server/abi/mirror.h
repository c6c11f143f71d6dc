/* Keeps copies of the server's variables on a node that may not use their symbols (patches.h), and
 * points the fields of ls_symbols at those copies. They begin with the options of the server's
 * start. Once the storage engines are up, a thread reads them by SQL five times a second, so a copy
 * can be that much behind a SET GLOBAL. */
#ifndef LS_PROVIDER_MARIADB_SERVER_ABI_MIRROR_H
#define LS_PROVIDER_MARIADB_SERVER_ABI_MIRROR_H

#include "wsrep/base/error.h"

#include <stdint.h>

/* Makes the copies from the server's options, or does nothing on a node with all patches. Call it
 * at init, after ls_symbols_load(). It fails if the server offers no SQL service and has settings
 * that are unsafe without one. */
enum ls_rc ls_mirror_open(struct ls_error *err);
/* Whether the copies are in use. If not, only the next two functions may be called. */
bool ls_mirror_is_open(void);

/* Starts the thread when the storage engines are up, and waits for its first reading. The thread
 * calls `follow` after each reading. */
void ls_mirror_start(void (*follow)(void *ctx), void *ctx);
/* Ends the thread, if it runs, and waits for it. */
void ls_mirror_stop(void);

/* Whether the server has begun to open its storage engines. */
bool ls_mirror_storage_is_open(void);

/* Whether the server may be an asynchronous replica, by its files. */
bool ls_mirror_may_have_source(void);

bool ls_mirror_chains_commits(void);         /* completion_type is CHAIN */
bool ls_mirror_limits_caches(void);          /* max_binlog_cache_size or its twin is below 4 GiB */
bool ls_mirror_had_time_limit(void);         /* max_statement_time was not 0 at some time */
bool ls_mirror_had_invalid_dates(void);      /* sql_mode has had ALLOW_INVALID_DATES */
bool ls_mirror_streams(void);                /* wsrep_trx_fragment_size is not 0 */
unsigned ls_mirror_autocommit_retries(void); /* wsrep_retry_autocommit */
bool ls_mirror_trusts_functions(void);       /* log_bin_trust_function_creators */
unsigned ls_mirror_flush_at_commit(void);    /* innodb_flush_log_at_trx_commit */
unsigned ls_mirror_flush_timeout(void);      /* innodb_flush_log_at_timeout */
const char *ls_mirror_redo_dir(void);        /* innodb_log_group_home_dir */
const char *ls_mirror_tmpdir(void);          /* NULL: it was not read yet */
/* Whether applying this many bytes of events makes a cache file for the binary log. */
bool ls_mirror_caches_in_file(uint64_t size, bool is_replay);

#endif
