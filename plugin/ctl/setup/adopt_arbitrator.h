/* `adopt` on an arbitrator's machine. */
#ifndef LS_CTL_SETUP_ADOPT_ARBITRATOR_H
#define LS_CTL_SETUP_ADOPT_ARBITRATOR_H

#include "plugin/ctl/frame/command.h"
#include "plugin/ctl/setup/arbitrator.h"

enum ls_ctl_exit ls_adopt_arbitrator(void);

#endif
