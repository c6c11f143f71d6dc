/* The server's settings and plugins, as a backup records them and a restore replays with them. Any
 * setting may decide what a statement does, so all count that do not describe the machine.
 *
 * In backup.json, `variables` has them all, `settings` the options to start a server with, and
 * `plugins` their libraries. Release 0.2.0 writes and reads only `settings`. `appliers` and
 * `optimistic_pa` say how the node applied in parallel; releases up to 0.4.0 lack them.
 * `applies_singly` is true for apply.groups=no. */
#ifndef LS_CTL_ARCHIVE_REBUILD_SERVER_SETTINGS_H
#define LS_CTL_ARCHIVE_REBUILD_SERVER_SETTINGS_H

#include "plugin/ctl/cli/command.h"
#include "plugin/ctl/cluster/node.h"

enum ls_rc ls_settings_record(struct ls_ctl_node *n, json_t *record, struct ls_error *err);
/* The wsrep_gtid_domain_id of the new cluster, for free(): that of this machine's option files, or
 * the backup's `gtid_domain` (since 0.4.0) if they do not set GTIDs up yet. */
char *ls_settings_gtid_domain(const json_t *record);

/* These two leave alone what one of the user's options, NAME=VALUE, names. */

/* Adds the options and plugins to backup-my.cnf in a copy of the backup. */
enum ls_rc ls_settings_write(const json_t *record, const struct ls_ctl_list *options,
                             const char *datadir, struct ls_error *err);
/* Sets what still differs on the server that has started with that file, and compares again. */
enum ls_rc ls_settings_apply(const json_t *record, const struct ls_ctl_list *options,
                             struct ls_ctl_node *n, struct ls_error *err);

/* The time zone that a server calls SYSTEM. Its name is ambiguous, and its rules are in files that
 * another machine may lack. So a backup asks the server for every change of its offset from UTC,
 * and a restore makes a zone file of the answers. In backup.json, `zone` has pairs of a Unix time
 * and the offset from then on. */

enum ls_rc ls_zone_record(struct ls_ctl_node *n, json_t *record, struct ls_error *err);
/* Writes the file into dir. *setting is TZ=... for a server's environment, for free(); NULL if the
 * backup has no zone. */
enum ls_rc ls_zone_write(const json_t *record, const char *dir, char **setting,
                         struct ls_error *err);
/* An error unless the server has the recorded zone. */
enum ls_rc ls_zone_check(const json_t *record, struct ls_ctl_node *n, struct ls_error *err);

#endif
