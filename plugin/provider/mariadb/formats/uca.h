/* Finds a character that has a given weight in the Unicode Collation Algorithm, in the server's own
 * tables. For the report of a conflict: it searches, and is not for a hot path. */
#ifndef LS_PROVIDER_MARIADB_FORMATS_UCA_H
#define LS_PROVIDER_MARIADB_FORMATS_UCA_H

#include <stddef.h>
#include <stdint.h>

struct ls_uca;

/* The server's tables for three versions of the algorithm. Each may be NULL. */
struct ls_uca_tables {
    const void *v400, *v520, *v1400;
};

/* NULL unless the collation compares first-level weights only, is not tailored to a language, and
 * the server exports its table. */
const struct ls_uca *ls_uca_of(const struct ls_uca_tables *tables, unsigned collation);

/* Decodes one character from the start of `weights`. Returns the bytes used; 0: there is none. */
size_t ls_uca_decode(const struct ls_uca *uca, const uint8_t *weights, size_t len,
                     unsigned *character);

#endif
