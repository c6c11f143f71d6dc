/* Keeps later commits from holding the space that an earlier write-set needs. With log_bin the
 * server copies each large transaction to a cache file, which stays until its commit. A later one
 * that waits for the commit order would keep an earlier one from ever getting that space.
 *
 * A client's commit gives way: it is rolled back, and replayed in its turn. The server cannot do
 * that to an applier's, so an applier begins out of turn only while there is space for all. */
#ifndef LS_PROVIDER_APPLY_CACHE_SPACE_H
#define LS_PROVIDER_APPLY_CACHE_SPACE_H

#include <stddef.h>
#include <stdint.h>

struct ls_provider;

/* Looks the server's tmpdir up; at init, while no plugin is being installed. */
void ls_cache_space_find(void);

/* Notes the size of the largest write-set. Call it for each one that is delivered, also for this
 * node's own. */
void ls_cache_space_note_delivered(uint64_t size);

/* Counts a write-set as being applied, until the release. False: it must wait for all earlier ones.
 */
bool ls_cache_space_claim(uint64_t size);
void ls_cache_space_release(uint64_t size);

/* For a node without patches, which cannot apply a write-set twice. Returns whether the cache file
 * for one of this size would not fit now, and then describes that in `text`. */
bool ls_cache_space_is_short(uint64_t size, bool is_replay, char *text, size_t text_size);

/* Around the attempts of a seqno that has met a shortage. The end does nothing for any other. */
void ls_cache_space_begin_wait(struct ls_provider *p, int64_t seqno);
void ls_cache_space_end_wait(int64_t seqno);
/* Whether an earlier seqno than this is between those two calls. It takes no lock. */
bool ls_cache_space_has_waiter(int64_t seqno);
/* Whether a client's commit with this seqno and size must give way. It takes no lock. */
bool ls_cache_space_is_wanted_from(int64_t seqno, uint64_t size);

#endif
