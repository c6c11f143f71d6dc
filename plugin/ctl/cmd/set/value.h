/* Reads a setting's value as people write it: in an option file, in the provider's options, or in
 * those of lockstepctl. */
#ifndef LS_CTL_CMD_SET_VALUE_H
#define LS_CTL_CMD_SET_VALUE_H

#include "wsrep/base/error.h"

/* Sets *out to the value as the server or the provider takes it, for free(): a size in bytes, and
 * a time in the setting's own unit. Any other text stays. It fails if the unit is ambiguous. */
[[nodiscard]] enum ls_rc ls_set_read_value(const char *name, const char *text, char **out,
                                           struct ls_error *err);

#endif
