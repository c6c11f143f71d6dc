/* The server's own search by name shows the place on a stand-in. */
#include "plugin/provider/mariadb/server/abi/table_use.h"

#include "plugin/provider/mariadb/server/abi/symbols.h"

#include <stdatomic.h>
#include <stddef.h>
#include <string.h>

#define STAND_IN_SIZE 512 /* words; more than any TABLE_LIST has */
#define FIRST_WORD (sizeof(struct ls_server_table_use) / sizeof(void *))
#define WORD_MAX 8
#define UNKNOWN SIZE_MAX

static atomic_size_t place; /* 0: not looked for yet */

/* The server compares lengths first, and no other word has that of the database. */
static bool is_at(size_t word)
{
    static const struct ls_table_use_names names = {{"d", 1}, {"tt", 2}};
    const void *stand_in[STAND_IN_SIZE] = {NULL};

    memcpy((void *)&stand_in[word], &names, sizeof(names));
    return ls_symbols.find_table_use((void *)stand_in, offsetof(struct ls_server_table_use, next),
                                     &names.db, &names.name) != NULL;
}

static size_t find_place(void)
{
    for (size_t word = FIRST_WORD; ls_symbols.find_table_use != NULL && word <= WORD_MAX; word++) {
        if (is_at(word)) {
            return word * sizeof(void *);
        }
    }
    return UNKNOWN;
}

const struct ls_table_use_names *ls_table_use_names(const struct ls_server_table_use *t)
{
    if (atomic_load(&place) == 0) {
        atomic_store(&place, find_place());
    }
    const size_t at = atomic_load(&place);
    return at != UNKNOWN ? (const void *)((const char *)t + at) : NULL;
}

static bool has_table(const struct ls_server_table_use *t, const void *table)
{
    for (size_t i = FIRST_WORD; i < LS_LIST_TABLE_WITHIN; i++) {
        if (((const void *const *)t)[i] == table) {
            return true;
        }
    }
    return false;
}

/* A replication filter without rules passes a list exactly if one of its tables is to be changed.
 * So it is shown a list that ends after this table. */
static bool is_changed(struct ls_server_table_use *t)
{
    static const void *const no_rules[STAND_IN_SIZE];
    const struct ls_server_table_use *next = t->next;

    t->next = NULL;
    const bool is = ls_symbols.passes_filter((const void *)no_rules, "", t);
    t->next = next;
    return is;
}

/* A view has the table of its definition too. */
bool ls_table_use_only_reads(const struct ls_server_table_use *list, const void *handler)
{
    const void *table = ((const struct ls_server_handler *)handler)->table;
    bool is_named = false;

    for (const struct ls_server_table_use *t = list; t != NULL; t = t->next) {
        if (has_table(t, table)) {
            if (is_changed((struct ls_server_table_use *)t)) {
                return false;
            }
            is_named = true;
        }
    }
    return is_named;
}
