/* Refuses a start that would store the rows of encrypted tables in clear. */
#ifndef LS_PROVIDER_LOG_KEY_H
#define LS_PROVIDER_LOG_KEY_H

#include "gcomm/options/provider_options.h"

/* Fails if the server can encrypt tables, and the log has neither a key nor log.encrypt=no. */
enum ls_rc ls_log_key_check_start(const struct ls_provider_settings *s, struct ls_error *err);

#endif
