/* Protects the commits that the write-set log has and the database has not, when a start would
 * discard that log. They are lost only if the option log.discard names the log's last commit. */
#ifndef LS_PROVIDER_UNAPPLIED_H
#define LS_PROVIDER_UNAPPLIED_H

#include "gcomm/engine/engine.h"
#include "gcomm/options/provider_options.h"

struct ls_provider;

/* The replication engine has refused to discard the log for a bootstrap. On LS_OK either *resume
 * is the database's position, from which the log is to be applied, or its seqno is undefined and
 * the log may be discarded. log_dir: where the log is. */
enum ls_rc ls_unapplied_check_bootstrap(struct ls_provider *p, const struct ls_provider_settings *s,
                                        const char *log_dir, struct ls_gtid *resume,
                                        struct ls_error *err);
/* The node has set its log aside and has been admitted. LS_OK: that log may be deleted. */
enum ls_rc ls_unapplied_check_join(struct ls_provider *p, const struct ls_provider_settings *s,
                                   struct ls_error *err);

#endif
