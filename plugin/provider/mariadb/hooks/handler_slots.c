/* See handler_slots.h. */
#include "plugin/provider/mariadb/hooks/handler_slots.h"

#include "plugin/provider/mariadb/server/constants.h"
#include "plugin/provider/mariadb/server/symbols.h"

static const void *make_handler(void)
{
    /* A MEM_ROOT of the public my_alloc.h, with one free block. A handler has under 2 KiB. */
    static struct {
        struct ls_server_block head;
        char bytes[16384];
    } block;
    static void *memory[32] = {&block};

    block.head.left = sizeof(block.bytes);
    block.head.size = sizeof(block);
    void *engine = ls_symbols.find_engine(NULL, LS_DB_TYPE_INNODB);

    return engine != NULL ? ls_symbols.new_handler(NULL, (void *)memory, engine) : NULL;
}

const void *ls_handler_sample(void)
{
    static const void *handler;

    if (handler == NULL && ls_symbols.find_engine != NULL && ls_symbols.new_handler != NULL) {
        handler = make_handler();
    }
    return handler;
}

ls_slot_function **ls_handler_slot(ls_slot_function *inherited)
{
    const void *const *handler = (const void *const *)ls_handler_sample();
    const void *table = handler != NULL ? *handler : NULL;

    return (ls_slot_function **)ls_slot_find(table, LS_HANDLER_SLOTS_WITHIN * sizeof(void *),
                                             inherited);
}
