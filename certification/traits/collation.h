/* What a space weighs in each collation of the server. A collation's number means the same in every
 * release. The cluster test `keys` compares this table with the installed server. */
#ifndef LS_CERT_TRAITS_COLLATION_H
#define LS_CERT_TRAITS_COLLATION_H

#define LS_COLLATION_BINARY 63

/* Named after the weight, in hex. */
enum ls_space {
    LS_SPACE_NONE, /* trailing spaces leave no trace in the weights, or are ordinary bytes */
    LS_SPACE_20,
    LS_SPACE_2C,
    LS_SPACE_30,
    LS_SPACE_0020,
    LS_SPACE_000020,
    LS_SPACE_0209,
    LS_SPACE_020A,
    /* A text has all its first-level weights, then those of accents (a space has 0020) and of case
     * (0002), or only one of these two. */
    LS_SPACE_0209_LEVELS,
    LS_SPACE_LATER_LEVELS, /* the same without the first level, which alone is NO PAD */
    LS_SPACE_020A_LEVELS,
    LS_SPACE_82_01,   /* two levels of one byte */
    LS_SPACE_UNKNOWN, /* a collation that was added to the server */
    LS_SPACE_COUNT
};

struct ls_collation {
    enum ls_space space;
    bool pads; /* PAD SPACE: 'a' = 'a ' */
};

/* Returns how the collation with this number treats trailing spaces. */
struct ls_collation ls_collation_of(unsigned number);
/* Whether the collation's character set is utf8mb3 or utf8mb4. */
bool ls_collation_is_utf8(unsigned number);

#endif
