/* Keeps an archive from filling the disk of a database. */
#ifndef LS_CTL_HOST_DISK_SPACE_H
#define LS_CTL_HOST_DISK_SPACE_H

#include "wsrep/base/error.h"

#include <stdint.h>

/* LS_E_NOSPC if these bytes would leave too little for a database on the same disk. */
enum ls_rc ls_disk_check_space(const char *dir, uint64_t bytes, struct ls_error *err);

#endif
