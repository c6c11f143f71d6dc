/* The server's options for the shared settings (plugin/settings). */
#ifndef LS_CTL_HOST_START_SETTINGS_H
#define LS_CTL_HOST_START_SETTINGS_H

#include "plugin/ctl/host/argv.h"

/* datadir: NULL for that of the option files. */
void ls_start_settings_add(struct ls_argv *words, const char *datadir);

#endif
