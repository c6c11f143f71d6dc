/* What the provider does about disk space, beside the replication engine. */
#ifndef LS_PROVIDER_DISK_SPACE_H
#define LS_PROVIDER_DISK_SPACE_H

#include "wsrep/base/error.h"

#include <stddef.h>

/* For the start after a crash: waits until the storage engine has space to start. It would
 * otherwise exit with an error, which systemd does not retry. Fails if the server is stopped. */
enum ls_rc ls_disk_space_await(const char *data_dir, struct ls_error *err);

/* The replication engine's binlog_dir(). */
bool ls_disk_space_binlog_dir(void *ctx, char *out, size_t size);

#endif
