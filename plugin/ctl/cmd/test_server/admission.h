/* Admits patches on a series that Lockstep does not know. */
#ifndef LS_CTL_CMD_TEST_SERVER_ADMISSION_H
#define LS_CTL_CMD_TEST_SERVER_ADMISSION_H

#include "plugin/ctl/cmd/test_server/lab.h"

/* Finds the guarantees that still hold on nodes which have only their patches, and records them for
 * this host's nodes with that build. The candidates are those that have "holds" in `results`, which
 * come from nodes with all patches. Returns the admitted names as an array, for json_decref(). */
json_t *ls_admission_decide(struct ls_lab *l, const json_t *results, const char *build);

#endif
