/* Checks of the nodes' state, quorum, software, and the differences between them. */
#ifndef LS_CTL_DOCTOR_NODES_H
#define LS_CTL_DOCTOR_NODES_H

#include "plugin/ctl/doctor/check.h"

extern const struct ls_doctor_check ls_doctor_nodes_checks[];

#endif
