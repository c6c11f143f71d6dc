/* Reads the first level of the server's weight tables backwards. */
#include "plugin/provider/mariadb/formats/uca.h"

#include "plugin/provider/mariadb/server/abi/structs.h"

#define LAST_OF_BMP 0xffffU
#define LAST_OF_UNICODE 0x10ffffU
#define LAST_SEARCHED 0x1ffffU /* the emoji are the last with weights of their own */
/* A character without an entry, such as a CJK ideograph, has two weights: one of these three bases
 * plus its upper bits, then its lower 15 bits with the highest bit set. */
#define IMPLICIT_FIRST 0xfb40U
#define IMPLICIT_LAST 0xfbffU
#define IMPLICIT_UPPER_MASK 0x3fU
#define IMPLICIT_LOWER_BITS 15

/* 0 unless the character has exactly one. */
static unsigned only_weight(const struct ls_uca *uca, unsigned character)
{
    const uint16_t *page = uca->pages[character >> 8];
    size_t length = uca->lengths[character >> 8];

    if (page == NULL || length == 0) {
        return 0;
    }
    const uint16_t *weights = page + (character & 0xff) * length;
    return length == 1 || weights[1] == 0 ? weights[0] : 0;
}

static const struct ls_uca *checked(const void *table, unsigned weight_of_a)
{
    const struct ls_uca *uca = table;
    bool plausible =
        uca != NULL &&
        (uca->last_character == LAST_OF_BMP || uca->last_character == LAST_OF_UNICODE) &&
        uca->lengths != NULL && uca->pages != NULL;

    return plausible && only_weight(uca, 'a') == weight_of_a ? uca : NULL;
}

const struct ls_uca *ls_uca_of(const struct ls_uca_tables *tables, unsigned collation)
{
    switch (collation) {
    case 192:  /* utf8mb3_unicode_ci */
    case 224:  /* utf8mb4_unicode_ci */
    case 1216: /* and their NO PAD twins */
    case 1248:
        return checked(tables->v400, 0x0e33);
    case 214: /* unicode_520_ci */
    case 246:
    case 1238:
    case 1270:
        return checked(tables->v520, 0x120f);
    case 255:  /* utf8mb4_0900_ai_ci */
    case 2048: /* uca1400_ai_ci */
    case 2304:
    case 2052:
    case 2308:
        return checked(tables->v1400, 0x2075);
    default:
        return NULL;
    }
}

static bool search(const struct ls_uca *uca, unsigned weight, unsigned first, unsigned last,
                   unsigned *character)
{
    for (*character = first; *character <= last && *character <= uca->last_character;
         ++*character) {
        if (only_weight(uca, *character) == weight) {
            return true;
        }
    }
    return false;
}

size_t ls_uca_decode(const struct ls_uca *uca, const uint8_t *weights, size_t len,
                     unsigned *character)
{
    unsigned weight = len >= 2 ? (unsigned)weights[0] << 8 | weights[1] : 0;

    if (weight >= IMPLICIT_FIRST && weight <= IMPLICIT_LAST && len >= 4) {
        *character = (weight & IMPLICIT_UPPER_MASK) << IMPLICIT_LOWER_BITS |
                     (weights[2] & 0x7fU) << 8 | weights[3];
        return 4;
    }
    bool found = weight != 0 && (search(uca, weight, 'a', 'z', character) ||
                                 search(uca, weight, 0, LAST_SEARCHED, character));
    return found ? 2 : 0;
}
