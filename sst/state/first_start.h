/* What a data directory shows before its node's first start has ended (rule 41).
 *
 * lockstep-empty.log exists from that start until grastate.dat is first written. Its one line gives
 * the stage. The entrypoint of the container image reads it too. */
#ifndef LS_STATE_FIRST_START_H
#define LS_STATE_FIRST_START_H

#include "gcomm/core/forming.h"
#include "wsrep/base/error.h"

#define LS_FIRST_START_FILE "lockstep-empty.log"

enum ls_first_start_stage {
    LS_FIRST_START_CHOSEN,    /* the node is to bootstrap, and has no system tables yet */
    LS_FIRST_START_INSTALLED, /* it has since been started with them */
};

/* dir: that of grastate.dat. */
enum ls_rc ls_first_start_mark(const char *dir, enum ls_first_start_stage stage,
                               struct ls_error *err);

#define LS_FIRST_START_NAME_SIZE 256

/* Fails if anything cannot be read. database: the name of one, if out->databases. */
enum ls_rc ls_first_start_inspect(const char *dir, const char *data_dir,
                                  struct ls_forming_disk *out,
                                  char database[LS_FIRST_START_NAME_SIZE], struct ls_error *err);

#endif
