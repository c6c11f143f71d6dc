/* Sends write-sets to the appliers of the temporary server (plugin/records/feed.h), and tells them
 * which may run in parallel.
 *
 * Rows are not answered, so their failure is the error of a later call. LS_E_UNKNOWN: the server
 * has ended the feed without a word, and its output says why. */
#ifndef LS_CTL_ARCHIVE_REBUILD_FEEDER_H
#define LS_CTL_ARCHIVE_REBUILD_FEEDER_H

#include "plugin/ctl/archive/log/history.h"
#include "plugin/ctl/cluster/node.h"
#include "plugin/records/feed.h"

struct ls_feeder;

/* Takes the connection. n is logged in to that server. record: the backup's, which says how to
 * apply (server_settings.h). */
struct ls_feeder *ls_feeder_create(int connection, struct ls_ctl_node *n, const json_t *record);
void ls_feeder_destroy(struct ls_feeder *f); /* f may be NULL */

/* These two send h->transaction, whose seqno is above all earlier ones. */
enum ls_rc ls_feeder_send_rows(struct ls_feeder *f, struct ls_history *h, bool replaces,
                               struct ls_error *err);
enum ls_rc ls_feeder_execute(struct ls_feeder *f, struct ls_history *h, bool has_failed,
                             struct ls_feed_answer *out, struct ls_error *err);
/* Waits until all is applied. */
enum ls_rc ls_feeder_drain(struct ls_feeder *f, struct ls_error *err);
/* Gives the database the position of a new cluster. */
enum ls_rc ls_feeder_finish(struct ls_feeder *f, struct ls_gtid *position, struct ls_error *err);

#endif
