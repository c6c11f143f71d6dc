/* Checks of the nodes' state, quorum, software, and the differences between them. */
#ifndef LS_CTL_CMD_DOCTOR_NODES_H
#define LS_CTL_CMD_DOCTOR_NODES_H

#include "plugin/ctl/cluster/check.h"

extern const struct ls_doctor_check ls_doctor_nodes_checks[];

#endif
