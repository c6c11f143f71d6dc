/* lockstepctl test-server. */
#ifndef LS_CTL_CMD_TEST_SERVER_TEST_SERVER_H
#define LS_CTL_CMD_TEST_SERVER_TEST_SERVER_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_test_server_command;

#endif
