/* `adopt` on an arbitrator's machine. */
#ifndef LS_CTL_CMD_ADOPT_ARBITRATOR_H
#define LS_CTL_CMD_ADOPT_ARBITRATOR_H

#include "plugin/ctl/cli/command.h"
#include "plugin/ctl/host/arbitrator.h"

enum ls_ctl_exit ls_adopt_arbitrator(void);

#endif
