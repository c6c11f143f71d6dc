/* Protects the commits in a write-set log that a joiner has set aside. They are lost only if the
 * cluster was bootstrapped without them on purpose, or log.discard names the last of them. */
#ifndef LS_PROVIDER_UNAPPLIED_H
#define LS_PROVIDER_UNAPPLIED_H

#include "gcomm/engine/engine.h"

struct ls_provider;

/* The node has set its log aside and has been admitted. LS_OK: that log may be deleted. */
enum ls_rc ls_unapplied_check_join(struct ls_provider *p, const struct ls_engine *e,
                                   struct ls_error *err);

#endif
