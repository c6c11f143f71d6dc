/* Encodes events for a BINLOG statement. */
#ifndef LS_BINLOG_BASE64_H
#define LS_BINLOG_BASE64_H

#include <stddef.h>
#include <stdint.h>

/* With the final zero. */
#define LS_BASE64_SIZE(size) (((size) + 2) / 3 * 4 + 1)

/* Returns the place of that zero. */
char *ls_base64_encode(char *out, const uint8_t *bytes, size_t size);

#endif
