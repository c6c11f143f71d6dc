/* Finds what this server lacks for each set of patches: symbols, layouts and hooks. */
#ifndef LS_PROVIDER_MARIADB_GAPS_H
#define LS_PROVIDER_MARIADB_GAPS_H

#include "plugin/provider/mariadb/server/abi/patches.h"

struct ls_innodb;

constexpr size_t LS_GAPS_TEXT_SIZE = 4096;

/* A line "SET: WHAT" for each gap. `sets` also counts those for which the text had no space. */
struct ls_gaps {
    unsigned sets;
    char lines[LS_GAPS_TEXT_SIZE];
};

/* Adds a gap to a struct ls_gaps. */
ls_missing_fn ls_gaps_add;
/* Adds the gaps that a text has in lines of that form. It skips all other lines. */
void ls_gaps_add_lines(struct ls_gaps *g, const char *text);

/* Adds what the node's sets lack once the storage engines are up and the hooks are installed. */
void ls_gaps_add_of_started(struct ls_gaps *g, const struct ls_innodb *innodb);

/* Writes what one set lacks, between commas, and returns `out`. */
const char *ls_gaps_list(const struct ls_gaps *g, unsigned set, char out[LS_GAPS_TEXT_SIZE]);

#endif
