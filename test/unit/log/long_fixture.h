/* The log's fixture with what the archive and encryption need: a context that has a commit cut,
 * stored certification results, key files, and the lines that the log has logged. */
#ifndef LS_TEST_LOG_LONG_FIXTURE_H
#define LS_TEST_LOG_LONG_FIXTURE_H

#include "test/unit/log/fixture.h"

#define LONG_CUT_LAG 10 /* seqnos between the end of the log and its commit cut */
#define LONG_PAYLOAD 1000
#define LONG_BATCH 5 /* fits into the last eighth of a segment, so that no file grows */

extern char long_logged[4096]; /* the last warning or error */

/* how: the options that differ from the fixture's. The limits keep everything. */
enum ls_rc long_try_open(struct fixture *f, struct ls_log_options how, struct ls_error *err);
void long_open(struct fixture *f, struct ls_log_options how); /* closes first */
/* Appends in batches until the log has so many segments. */
void long_fill(struct fixture *f, uint64_t segments, enum ls_verdict verdict);
void long_purge(struct fixture *f, uint64_t keep_from); /* until there is no more to do */
struct ls_log_stats long_stats(struct fixture *f);
/* Asserts that every entry from the base on is intact, as the writer reads it. */
void long_check(struct fixture *f);

const char *long_segment(uint64_t number); /* its file's name; valid until the next call */
void long_flip(struct fixture *f, uint64_t number, size_t offset);
uint64_t long_hash_files(struct fixture *f); /* of all names and contents */

#endif
