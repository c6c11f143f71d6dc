/* Reads and writes the variables in their places in a connection. */
#include "plugin/provider/mariadb/server/session/shared_limits.h"

#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/sql/lexer.h"

#include <stdint.h>
#include <string.h>

constexpr uint64_t ANY_TABLE_SIZE = UINT64_C(1) << 40;

enum { TABLE_SIZE };

static struct limit {
    const char *name;
    size_t size;        /* of a wider variable, the lower half has each value that it takes */
    const char *words;  /* of a statement that depends on it */
    const char *hazard; /* NULL: DML on InnoDB tables does not */
    const void *variable;
} limits[] = {
    [TABLE_SIZE] = {"max_heap_table_size", sizeof(uint64_t), NULL, NULL, NULL},
    {"group_concat_max_len", sizeof(uint32_t), "GROUP_CONCAT|JSON_ARRAYAGG|JSON_OBJECTAGG",
     "the session's own group_concat_max_len", NULL},
    {"max_recursive_iterations", sizeof(uint32_t), "RECURSIVE",
     "the session's own max_recursive_iterations", NULL},
};

#define LIMIT_COUNT (sizeof(limits) / sizeof(limits[0]))

void ls_shared_limits_find(void)
{
    const struct ls_symbols *s = &ls_symbols;

    if (s->find_variable != NULL && s->session_slot != NULL && s->global_slot != NULL) {
        for (size_t i = 0; i < LIMIT_COUNT; i++) {
            limits[i].variable = s->find_variable(limits[i].name, strlen(limits[i].name));
        }
    }
}

static void *place_in(void *connection, const struct limit *l)
{
    return (void *)ls_symbols.session_slot(l->variable, connection, NULL);
}

static const void *global_place(const struct limit *l)
{
    return (const void *)ls_symbols.global_slot(l->variable, NULL, NULL);
}

static bool is_changed(void *connection, const struct limit *l)
{
    return memcmp(place_in(connection, l), global_place(l), l->size) != 0;
}

static bool mentions(const struct ls_sql_text *text, const struct limit *l)
{
    struct ls_lexer s = ls_lexer_begin(text);

    return ls_lexer_seek(&s, l->words);
}

/* The appliers execute a SET STATEMENT of the text too, and the session has its value back by now.
 */
const char *ls_shared_limits_find_hazard(void *session, const struct ls_sql_text *text)
{
    for (const struct limit *l = limits; l < limits + LIMIT_COUNT; l++) {
        if (l->variable != NULL && l->hazard != NULL && is_changed(session, l) &&
            mentions(text, l)) {
            return l->hazard;
        }
    }
    return NULL;
}

void ls_shared_limits_follow_globals(void *connection)
{
    for (const struct limit *l = limits; l < limits + LIMIT_COUNT; l++) {
        if (l->variable != NULL) {
            memcpy(place_in(connection, l), global_place(l), l->size);
        }
    }
}

void ls_shared_limits_lift_table_size(void *connection)
{
    if (limits[TABLE_SIZE].variable != NULL) {
        *(uint64_t *)place_in(connection, &limits[TABLE_SIZE]) = ANY_TABLE_SIZE;
    }
}
