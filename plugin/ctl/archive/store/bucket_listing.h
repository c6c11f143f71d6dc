/* What `backup list` and `backup prune` find in a bucket. They read the records, and of the log
 * only the names of its pieces, and the one piece that has a backup's position. */
#ifndef LS_CTL_ARCHIVE_STORE_BUCKET_LISTING_H
#define LS_CTL_ARCHIVE_STORE_BUCKET_LISTING_H

#include "plugin/ctl/archive/store/pieces.h"
#include "plugin/ctl/archive/store/store.h"

struct ls_bucket_listing {
    struct ls_bucket *bucket;
    const struct ls_backups *backups;
    json_t *state;               /* the archiver's report; may be NULL */
    struct ls_pieces *timelines; /* by number, from 1 */
    int newest;
    json_t *survey;        /* catalog.h; NULL until it is needed */
    size_t first_surveyed; /* of the backups */
};

/* Close it in any case. thorough: every object is listed, as a prune needs it. Otherwise it takes
 * few requests at any age of the archive: chapters are believed, and old backups are not checked.
 */
enum ls_rc ls_bucket_listing_open(struct ls_bucket_listing *s, struct ls_bucket *b,
                                  const struct ls_backups *backups, bool thorough,
                                  struct ls_error *err);
void ls_bucket_listing_close(struct ls_bucket_listing *s);

/* Adds the `reaches` of `backup list` to that array. */
enum ls_rc ls_bucket_listing_reaches(const struct ls_bucket_listing *s, const struct ls_backup *b,
                                     json_t *reaches, struct ls_error *err);
/* LS_E_CORRUPT: an object of this backup of the stock is missing, or has another size. */
enum ls_rc ls_bucket_listing_check(struct ls_bucket_listing *s, const struct ls_backup *b,
                                   struct ls_error *err);
bool ls_bucket_listing_is_checked(const struct ls_bucket_listing *s, const struct ls_backup *b);

/* For the backups from first_kept on. The stored bytes of the log that they do not need. */
uint64_t ls_bucket_listing_spare_log(const struct ls_bucket_listing *s, size_t first_kept);
/* Adds the names of the backups that were abandoned before they had a record. */
enum ls_rc ls_bucket_listing_unfinished(const struct ls_bucket_listing *s, size_t first_kept,
                                        json_t *names, struct ls_error *err);
/* Removes all of that, and the older backups. It can be repeated after an interruption. */
enum ls_rc ls_bucket_listing_prune(const struct ls_bucket_listing *s, size_t first_kept,
                                   struct ls_error *err);

#endif
