/* Checks by listings, without reading them, that the objects of backups are in the bucket and have
 * the sizes that they were stored with. */
#ifndef LS_CTL_ARCHIVE_STORE_LAYERS_H
#define LS_CTL_ARCHIVE_STORE_LAYERS_H

#include "plugin/ctl/archive/store/store.h"

/* What the folders of these backups have, from one listing. For json_decref(); NULL on an error. */
json_t *ls_layers_survey(const struct ls_backup *backups, size_t count, struct ls_error *err);
/* The oldest backup from which on a survey takes only a few requests, or else the newest. */
size_t ls_layers_first_cheap(const struct ls_backups *backups);

/* LS_E_CORRUPT: an object that a restore needs is missing, or has another size. */
enum ls_rc ls_layers_check(const json_t *survey, const struct ls_backup *b, struct ls_error *err);
/* The same for the sum of the backup's own objects, which is all that release 0.3.0 has recorded.
 */
enum ls_rc ls_layers_check_sum(const json_t *survey, const struct ls_backup *b,
                               struct ls_error *err);
/* Adds the size of its own stream to the record of a new backup. */
void ls_layers_record(const json_t *survey, struct ls_backup *b);

#endif
