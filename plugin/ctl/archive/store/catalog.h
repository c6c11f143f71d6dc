/* The backups in a bucket. Its layout:
 *
 *     backups/TIME                  the record, written last; as backup.json of a directory
 *     data/TIME-ID/stream.NUMBER    what mariabackup has streamed (pack.h)
 *     data/TIME-ID/files            the InnoDB files, with sizes and checksums
 *     data/TIME-ID/blocks.NUMBER    the hashes of their blocks, for the next incremental backup
 *     setup                         shows the keys to the next node, until there is a backup
 *     policy                        its owner and retention (policy.h)
 *     timelines/NUMBER              empty; says that the timeline exists
 *     log/NUMBER/...                its pieces (pieces.h)
 *     index/NUMBER/...              their names (piece_index.h)
 *     log/state                     as log/state.json of a directory
 *
 * The record's `layers` name the folders in data/ that a restore needs, the full backup's first. */
#ifndef LS_CTL_ARCHIVE_STORE_CATALOG_H
#define LS_CTL_ARCHIVE_STORE_CATALOG_H

#include "plugin/ctl/archive/bucket/bucket.h"
#include "plugin/ctl/archive/store/store.h"

#define LS_CATALOG_DATA "data/"

/* LS_CTL_USAGE: the settings are wrong, and *out is NULL. */
enum ls_ctl_exit ls_catalog_open(const char *url, struct ls_bucket **out);
/* A bucket gets no entries in clear of a log that is encrypted on its node. */
enum ls_rc ls_catalog_check_secrecy(const struct ls_bucket *b, const char *log_key_file,
                                    struct ls_error *err);

/* Also those with a damaged record. It is an error if all are damaged and a wrong key may be the
 * cause, but not if there is none. Free the list in any case. */
enum ls_rc ls_catalog_list(struct ls_bucket *b, struct ls_backups *out, struct ls_error *err);
/* To read or prune backups: a bucket must have a readable record. b is NULL for a directory. */
enum ls_rc ls_catalog_need_backups(const char *store, struct ls_bucket *b, struct ls_backups *out,
                                   struct ls_error *err);
/* Whether a node has been set up for it, or has taken a backup. It needs no key. */
enum ls_rc ls_catalog_is_used(struct ls_bucket *b, bool *used, struct ls_error *err);
/* Marks it as used, and so tries every kind of request. */
enum ls_rc ls_catalog_begin(struct ls_bucket *b, struct ls_error *err);
/* NULL if no record can be read. */
const struct ls_backup *ls_catalog_newest(const struct ls_backups *list);
/* Adds the position to the record, and stores it. */
enum ls_rc ls_catalog_add(const struct ls_backup *b, struct ls_error *err);
/* By a listing: LS_E_CORRUPT if an object of its layers is missing, or has another size. */
enum ls_rc ls_catalog_check(const struct ls_backup *b, struct ls_error *err);

size_t ls_catalog_layers(const struct ls_backup *b);
/* Its entry in the record, and the name of its folder; NULL and "" if there is no such layer. */
json_t *ls_catalog_layer(const struct ls_backup *b, size_t layer);
const char *ls_catalog_folder(const struct ls_backup *b, size_t layer);
/* The name of an object or stream in a layer's folder, for free(). */
char *ls_catalog_name(const struct ls_backup *b, size_t layer, const char *object);
/* The number of objects of that stream. */
uint64_t ls_catalog_parts(const struct ls_backup *b, size_t layer, const char *stream);

/* Checks by listings, without reading them, that the objects of backups are in the bucket and have
 * the sizes that they were stored with. */

/* What the folders of these backups have, from one listing. For json_decref(). */
enum ls_rc ls_layers_survey(const struct ls_backup *backups, size_t count, json_t **out,
                            struct ls_error *err);
/* The oldest backup from which on a survey takes only a few requests, or else the newest. */
size_t ls_layers_first_cheap(const struct ls_backups *backups);

/* LS_E_CORRUPT: an object that a restore needs is missing, or has another size. */
enum ls_rc ls_layers_check(const json_t *survey, const struct ls_backup *b, struct ls_error *err);
/* The same for the sum of the backup's own objects, which is all that release 0.3.0 has recorded.
 */
enum ls_rc ls_layers_check_sum(const json_t *survey, const struct ls_backup *b,
                               struct ls_error *err);
/* Checks a new backup, which also finds what a prune on another node has removed meanwhile. Then
 * adds the size of its own stream to the record. */
enum ls_rc ls_layers_record(struct ls_backup *b, struct ls_error *err);

#endif
