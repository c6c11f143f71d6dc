/* The checks of `doctor`, in a table for each file, and the measurements that it prints too. */
#ifndef LS_CTL_CMD_DOCTOR_CHECKS_H
#define LS_CTL_CMD_DOCTOR_CHECKS_H

#include "plugin/ctl/cluster/check.h"

extern const struct ls_doctor_check ls_doctor_nodes_checks[], ls_doctor_safety_checks[],
    ls_doctor_security_checks[], ls_doctor_speed_checks[], ls_doctor_transparent_checks[];

/* Runs the check differences, which nodes.c lists. */
void ls_doctor_check_differences(struct ls_doctor *d);
/* Adds to the node's status what that check needs. */
void ls_doctor_read_chosen_variables(struct ls_ctl_node *n);

/* The longest round trip from the node to another member, in ms; negative if it is unknown. For a
 * node without member rows it is the mean time until a write-set is ordered. */
double ls_doctor_round_trip_ms(const struct ls_ctl_node *n);
/* For how long a node can be away and still get an IST from the log of this one, in seconds: as
 * measured once the log is full, otherwise from the mean write rate. Negative if it is unknown. */
double ls_doctor_ist_window_s(const struct ls_ctl_node *n);

#endif
