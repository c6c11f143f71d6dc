/* The rules for disk space. They judge the "disks" in the row of a member or of a missing node. */
#ifndef LS_PROBLEMS_DISKS_H
#define LS_PROBLEMS_DISKS_H

#include "plugin/problems/list.h"

enum ls_disk_level { LS_DISK_AMPLE, LS_DISK_LOW, LS_DISK_FULL };

enum ls_disk_level ls_disk_level(const json_t *disk);
/* The disk with the worst level, and among those with the smallest free share; NULL: none. */
const json_t *ls_disks_worst(const json_t *row);
bool ls_disk_is_worse(const json_t *disk, const json_t *than);

/* "/var/lib/mysql has 150 MiB free of 4.8 GiB (97% used)" */
struct ls_disk_text {
    char text[200];
};
struct ls_disk_text ls_disk_describe(const json_t *disk);

/* Whether a missing or unreachable node has gone with a full disk, and not by an operator's will.
 */
bool ls_disks_explain_absence(const json_t *row);
/* Gives the last problem that explanation as its detail. */
void ls_disks_detail_absence(struct ls_problems *p, const json_t *row);
/* Whether the node has disconnected itself. Only its own row shows that. */
bool ls_disks_keep_out(const json_t *row);

/* A problem for each disk that is low on space, in a row that is up to date. */
void ls_problems_of_disks(struct ls_problems *p, const json_t *row);

#endif
