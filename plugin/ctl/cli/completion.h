/* The bash completion of lockstepctl. For the frame only. */
#ifndef LS_CTL_CLI_COMPLETION_H
#define LS_CTL_CLI_COMPLETION_H

void ls_ctl_print_completion(void);

#endif
