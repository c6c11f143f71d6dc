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

/* LS_CTL_USAGE: the settings are wrong, and *out is NULL. */
enum ls_ctl_exit ls_catalog_open(const char *url, struct ls_bucket **out);
/* A bucket gets no entries in clear of a log that is encrypted on its node. */
enum ls_rc ls_catalog_check_secrecy(const struct ls_bucket *b, const char *log_key_file,
                                    struct ls_error *err);

/* Also those with a damaged record. It is an error if no record can be read, which shows a wrong
 * key, but not if there is none. Free the list in any case. */
enum ls_rc ls_catalog_list(struct ls_bucket *b, struct ls_backups *out, struct ls_error *err);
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
/* The name of an object or stream in a layer's folder, for free(). */
char *ls_catalog_name(const struct ls_backup *b, size_t layer, const char *object);
/* The number of objects of that stream. */
uint64_t ls_catalog_parts(const struct ls_backup *b, size_t layer, const char *stream);

#endif
