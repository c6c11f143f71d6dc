/* Follows how far the log is written. A large entry is written in the background, and the entries
 * behind it wait (gcomm/log/backlog.h): until then the core must not acknowledge them, and the
 * consumer cannot read them (rule 19). */
#ifndef LS_ENGINE_WRITTEN_H
#define LS_ENGINE_WRITTEN_H

#include "gcomm/engine/internal.h"

/* After a flush: the newest entry that is in the log's files. */
uint64_t engine_written_index(struct ls_engine *e);
/* After a flush: puts a commit in the stream, as far as the log is written. The rest follows. */
void engine_written_commit(struct ls_engine *e, uint64_t index);
/* In each turn: passes on what was written in the background, to the stream and the core. */
void engine_written_collect(struct ls_engine *e);
/* Waits for the background writes and puts all commits in the stream: before a mark, which must
 * follow them, and before the log is cut. False: the engine has failed. */
bool engine_written_drain(struct ls_engine *e);

#endif
