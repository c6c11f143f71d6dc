/* Mistakes in an option string: unknown names, repeated names, and the invalid values with which
 * Galera starts. These functions read only the definitions in o, so they need no lock. */
#ifndef LS_OPTIONS_MISTAKES_H
#define LS_OPTIONS_MISTAKES_H

#include "wsrep/base/options.h"

/* Sets err to LS_E_NOTFOUND, with the nearest known name if one is close. */
void ls_option_describe_unknown(const struct ls_options *o, const char *name, struct ls_error *err);

/* Warns if rest, the text behind pair, overrides it with another value. */
void ls_option_warn_if_repeated(const struct ls_options *o, const struct ls_option_pair *pair,
                                const char *rest);

/* Whether a node starts in spite of this invalid value. */
bool ls_option_is_forgiven(const struct ls_option_def *def, const char *value);

#endif
