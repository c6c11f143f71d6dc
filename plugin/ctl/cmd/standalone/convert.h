/* Makes a stopped node's files those of a stand-alone server. Every step can be repeated. */
#ifndef LS_CTL_CMD_STANDALONE_CONVERT_H
#define LS_CTL_CMD_STANDALONE_CONVERT_H

#include "wsrep/base/error.h"

#include <stdint.h>

/* Records that the stopped database is complete at this seqno. */
enum ls_rc ls_convert_begin(const char *datadir, int64_t seqno, struct ls_error *err);
/* That record is there, and the server has not been a node since. */
bool ls_convert_has_begun(const char *datadir, bool configured_as_node, int64_t *seqno);
/* Prints the lines of the option files that will change. */
void ls_convert_show_edits(void);
/* Changes the option files, and removes grastate.dat. */
enum ls_rc ls_convert_files(const char *datadir, struct ls_error *err);
/* Stops and disables Lockstep's units and timers, or says what to stop. */
void ls_convert_units(void);

#endif
