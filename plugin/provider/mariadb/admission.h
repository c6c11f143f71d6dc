/* Decides which sets of patches this node has. It *asks* for sets by server.patches, by the
 * server's series, and by what lockstepctl test-server has admitted. It gets those in which its
 * build of the server has no gap (gaps.h). */
#ifndef LS_PROVIDER_MARIADB_ADMISSION_H
#define LS_PROVIDER_MARIADB_ADMISSION_H

#include "plugin/provider/mariadb/gaps.h"

#include "gcomm/options/provider_options.h"
#include "gcomm/wire/report.h"

/* Chooses the sets (server/abi/patches.h), loads the symbols that they permit, and identifies the
 * server. It may run the self-check, which takes about a second. */
void ls_admission_decide_patches(const struct ls_provider_settings *settings);
/* Does that for the throwaway server of the self-check, which tries these sets. */
void ls_admission_try_patches(unsigned sets);

/* Returns that decision. */
enum ls_report_patching ls_admission_patching(void);
/* Returns the sets that the node has asked for, and the gaps that have cost it some of them. */
unsigned ls_admission_asked(void);
const struct ls_gaps *ls_admission_gaps(void);

/* Verifies the sets on this server itself, once the hooks are installed. With a gap, the node
 * cannot serve: it keeps that result for its next start, and aborts. */
void ls_admission_confirm(const struct ls_innodb *innodb);

/* Whether this host's test-server has checked the hook redo-write on this build, or does so now. */
bool ls_admission_covers_redo(void);

#endif
