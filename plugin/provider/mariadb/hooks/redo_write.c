/* Wraps the server's calls of pwrite(); see redo_write.h. */
#include "plugin/provider/mariadb/hooks/redo_write.h"

#include "plugin/provider/mariadb/hooks/slots.h"
#include "plugin/provider/mariadb/server/abi/slot_table.h"
#include "plugin/provider/mariadb/server/durability/innodb.h"
#include "plugin/server/constants.h"

#include "wsrep/os/protection.h"

#include <string.h>

static bool is_permitted, is_hooked;

/* File and block size are checked at each write, because InnoDB reopens and replaces the log. The
 * blocks may then grow, and a table may get its descriptor or its inode. */
static ptrdiff_t write_and_clear(int fd, void *buffer, size_t size, int64_t offset)
{
    ls_slot_note(LS_SLOT_REDO_WRITE);
    const ptrdiff_t written = ls_imported_pwrite(fd, buffer, size, offset);
    const size_t block = ls_innodb_redo_block();

    if (written == (ptrdiff_t)size && size > block && offset >= LS_REDO_START_OFFSET &&
        (size | (size_t)offset | (uintptr_t)buffer) % block == 0 && ls_innodb_is_redo_file(fd)) {
        memset(buffer, 0, block);
    }
    return written;
}

void ls_redo_write_permit(void)
{
    is_permitted = true;
}

bool ls_hook_redo_write(void)
{
    const struct ls_protected imports = ls_protection_of_program();
    void *slot = ls_slot_find(imports.start, imports.size, (ls_slot_function *)ls_imported_pwrite);

    if (!is_permitted || ls_innodb_redo_block() == 0 ||
        !ls_slot_replace(slot, (ls_slot_function *)write_and_clear)) {
        return false;
    }
    ls_protection_forbid_writes(slot);
    is_hooked = true;
    return true;
}

bool ls_redo_write_is_hooked(void)
{
    return is_hooked;
}
