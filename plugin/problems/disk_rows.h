/* Writes the fields of a node's row that disks.h judges. */
#ifndef LS_PROBLEMS_DISK_ROWS_H
#define LS_PROBLEMS_DISK_ROWS_H

#include "gcomm/wire/report.h"

#include <jansson.h>

void ls_disk_rows_set(json_t *row, const struct ls_report_disks *disks);

#endif
