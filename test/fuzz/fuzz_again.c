/* Binary log events of a member's write-set, which are looked through when they are applied once
 * more: left as they are, or rewritten to CREATE OR REPLACE TABLE. */
#include "plugin/binlog/ctas.h"
#include "wsrep/base/assert.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    size_t copy_size = 0;
    uint8_t *copy = ls_ctas_replacing(data, size, &copy_size);

    if (copy != NULL) {
        bool compressed = memchr(data, 165, size) != NULL; /* may be that type of event */
        size_t grown = size + strlen("OR REPLACE ");
        LS_ASSERT(compressed || copy_size == grown ||
                  copy_size == grown - strlen("IF NOT EXISTS "));
        LS_ASSERT(memmem(copy, copy_size, "CREATE OR REPLACE TABLE ", 24) != NULL);
        free(copy);
    }
    return 0;
}
