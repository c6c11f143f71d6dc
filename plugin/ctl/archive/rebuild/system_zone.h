/* The time zone that a server calls SYSTEM. Its name is ambiguous, and its rules are in files that
 * another machine may lack. So a backup asks the server for every change of its offset from UTC,
 * and a restore makes a zone file of the answers. In backup.json, `zone` has pairs of a Unix time
 * and the offset from then on. */
#ifndef LS_CTL_ARCHIVE_REBUILD_SYSTEM_ZONE_H
#define LS_CTL_ARCHIVE_REBUILD_SYSTEM_ZONE_H

#include "plugin/ctl/cluster/node.h"
#include "wsrep/base/error.h"

enum ls_rc ls_zone_record(struct ls_ctl_node *n, json_t *record, struct ls_error *err);
/* Writes the file into dir. *setting is TZ=... for a server's environment, for free(); NULL if the
 * backup has no zone. */
enum ls_rc ls_zone_write(const json_t *record, const char *dir, char **setting,
                         struct ls_error *err);
/* An error unless the server has the recorded zone. */
enum ls_rc ls_zone_check(const json_t *record, struct ls_ctl_node *n, struct ls_error *err);

#endif
