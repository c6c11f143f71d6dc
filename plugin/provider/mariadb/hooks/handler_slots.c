/* See handler_slots.h. */
#include "plugin/provider/mariadb/hooks/handler_slots.h"

#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/server/constants.h"

#include <string.h>

struct ls_usual_handler ls_usual;

/* A MEM_ROOT of the public my_alloc.h, with one free block. ARCHIVE's handler has buffers in it. */
struct memory {
    void *root[32];
    struct {
        struct ls_server_block head;
        char bytes[262144];
    } block;
};

static const void *make_handler(struct memory *m, void *engine)
{
    memset((void *)m, 0, sizeof(*m));
    m->root[0] = &m->block;
    m->block.head =
        (struct ls_server_block){.left = sizeof(m->block.bytes), .size = sizeof(m->block)};
    return engine != NULL ? ls_symbols.new_handler(NULL, (void *)m->root, engine) : NULL;
}

const void *ls_handler_sample(void)
{
    static struct memory memory;
    static const void *handler;

    if (handler == NULL && ls_symbols.find_engine != NULL && ls_symbols.new_handler != NULL) {
        handler = make_handler(&memory, ls_symbols.find_engine(NULL, LS_DB_TYPE_INNODB));
    }
    return handler;
}

/* Returns the place of the destructor in a virtual table, or -1. The server exports Aria's. */
static int find_destructor(struct memory *m)
{
    const void *aria = make_handler(m, ls_symbols.find_engine(NULL, LS_DB_TYPE_ARIA));

    for (int i = 0; aria != NULL && i < LS_HANDLER_SLOTS_WITHIN; i++) {
        if (ls_symbols_is_named((*(void *const *const *)aria)[i], LS_ARIA_METHODS "D")) {
            return i;
        }
    }
    return -1;
}

/* For an engine without handlers, the server makes one of its default engine. */
static bool is_of_engine(const void *const *handler, const void *engine)
{
    for (size_t i = 0; i < LS_HANDLER_FIELDS_WITHIN / sizeof(*handler); i++) {
        if (handler[i] == engine) {
            return true;
        }
    }
    return false;
}

/* Some constructors allocate, such as that of CSV, and the server reports what is left at its
 * exit. */
ls_slot_function **ls_handler_table_of(void *engine)
{
    static struct memory memory;
    const int destructor = find_destructor(&memory);
    const void *handler = make_handler(&memory, engine);

    if (handler == NULL) {
        return NULL;
    }
    ls_slot_function **table = *(ls_slot_function * *const *)handler;
    const bool is_own = is_of_engine((const void *const *)handler, engine);

    if (destructor >= 0) {
        ((void (*)(const void *))table[destructor])(handler);
    }
    return is_own ? table : NULL;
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
    ls_slot_function **known = ls_handler_slot(inherited);
    ls_slot_function **table =
        known != NULL ? ls_handler_table_of(ls_symbols.find_engine(NULL, LS_DB_TYPE_PARTITION_DB))
                      : NULL;

    if (table == NULL) {
        return NULL;
    }
    ls_slot_function **innodb = *(ls_slot_function * *const *)ls_handler_sample();
    return table[known - innodb] == inherited ? table + (slot - innodb) : NULL;
}
