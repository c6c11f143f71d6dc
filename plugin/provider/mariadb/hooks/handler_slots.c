/* See handler_slots.h. */
#include "plugin/provider/mariadb/hooks/handler_slots.h"

#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/server/constants.h"

/* A MEM_ROOT of the public my_alloc.h, with one free block. A handler has under 4 KiB. */
struct memory {
    void *root[32];
    struct {
        struct ls_server_block head;
        char bytes[16384];
    } block;
};

static const void *make_handler(struct memory *m, int type)
{
    m->root[0] = &m->block;
    m->block.head.left = sizeof(m->block.bytes);
    m->block.head.size = sizeof(m->block);
    void *engine = ls_symbols.find_engine(NULL, type);

    return engine != NULL ? ls_symbols.new_handler(NULL, (void *)m->root, engine) : NULL;
}

const void *ls_handler_sample(void)
{
    static struct memory memory;
    static const void *handler;

    if (handler == NULL && ls_symbols.find_engine != NULL && ls_symbols.new_handler != NULL) {
        handler = make_handler(&memory, LS_DB_TYPE_INNODB);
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

ls_slot_function **ls_handler_partition_slot(ls_slot_function **slot, ls_slot_function *inherited)
{
    static struct memory memory;
    static const void *handler;
    ls_slot_function **known = ls_handler_slot(inherited);

    if (known != NULL && handler == NULL) {
        handler = make_handler(&memory, LS_DB_TYPE_PARTITION_DB);
    }
    if (known == NULL || handler == NULL) {
        return NULL;
    }
    ls_slot_function **innodb = *(ls_slot_function * *const *)ls_handler_sample();
    ls_slot_function **table = *(ls_slot_function * *const *)handler;
    return table[known - innodb] == inherited ? table + (slot - innodb) : NULL;
}
