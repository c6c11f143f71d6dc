/* Decides for which guarantees this node patches its server. To *admit* a guarantee is to allow the
 * hooks and private symbols that it needs. */
#ifndef LS_PROVIDER_MARIADB_ADMISSION_H
#define LS_PROVIDER_MARIADB_ADMISSION_H

#include "plugin/provider/mariadb/server/abi/patches.h"

#include "gcomm/options/provider_options.h"
#include "gcomm/wire/report.h"

/* Admits the patches (server/abi/patches.h) by server.patches, by the server's series, and by what
 * lockstepctl test-server has recorded for this build. Call it before ls_symbols_load(). */
void ls_admission_decide_patches(const struct ls_provider_settings *settings);
/* Returns that decision. */
enum ls_report_patching ls_admission_patching(void);

/* Whether this node does without that guarantee's patches. False in a trial of test-server, whose
 * checks must see what the server then does. */
bool ls_admission_omits(ls_guarantee_set guarantee);

/* Whether this host's test-server has checked the hook redo-write on this build, or does so now. */
bool ls_admission_covers_redo(void);

#endif
