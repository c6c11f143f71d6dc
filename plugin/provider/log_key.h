/* Refuses a start that would store the rows of encrypted tables in clear. */
#ifndef LS_PROVIDER_LOG_KEY_H
#define LS_PROVIDER_LOG_KEY_H

#include "gcomm/options/provider_options.h"

/* log_dir has the node's identity. A member of a cluster in an older format only gets a warning, so
 * that a rolling upgrade can finish. */
enum ls_rc ls_log_key_check_start(const struct ls_provider_settings *s, const char *log_dir,
                                  struct ls_error *err);

#endif
