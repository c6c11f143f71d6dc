/* Keys of rows as MariaDB 10.11 gives them (seen with a debugger; HEX(WEIGHT_STRING(...)) says the
 * same): what is equal to a collation must have a key in common. */
#include "certification/keys/pad_space.h"
#include "wsrep/base/prng.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

struct key {
    size_t len;
    uint8_t bytes[32];
};

#define KEY(text)                                                                                  \
    (struct key)                                                                                   \
    {                                                                                              \
        sizeof(text) - 1, text                                                                     \
    }

static struct key dropped(enum ls_pad_space kind, const struct key *from)
{
    struct key out = {0};

    out.len = ls_pad_space_drop(kind, from->bytes, from->len, out.bytes);
    assert_in_range(out.len, 0, from->len);
    memset(out.bytes + out.len, 0, sizeof(out.bytes) - out.len);
    return out;
}

static bool same(const struct key *a, const struct key *b)
{
    return a->len == b->len && memcmp(a->bytes, b->bytes, a->len) == 0;
}

static bool meet(const struct key *a, const struct key *b)
{
    for (int kind = 0; kind < LS_PAD_SPACE_KINDS; kind++) {
        struct key x = dropped((enum ls_pad_space)kind, a), y = dropped((enum ls_pad_space)kind, b);
        if (same(&x, &y)) {
            return true;
        }
    }
    return false;
}

static void test_spaces_at_the_end_do_not_count(void **state)
{
    const struct {
        struct key none, one;
    } texts[] = {
        /* latin1; general_ci; unicode_ci; unicode_520_ci; utf8mb4_bin; uca1400_as_cs */
        {KEY("\0\x41"), KEY("\0\x41\x20")},
        {KEY("\0\x00\x41"), KEY("\0\x00\x41\x00\x20")},
        {KEY("\0\x0e\x33"), KEY("\0\x0e\x33\x02\x09")},
        {KEY("\0\x12\x0f"), KEY("\0\x12\x0f\x02\x0a")},
        {KEY("\0\x00\x00\x61"), KEY("\0\x00\x00\x61\x00\x00\x20")},
        {KEY("\0\x20\x75\x00\x20\x00\x02"),
         KEY("\0\x20\x75\x02\x09\x00\x20\x00\x20\x00\x02\x00\x02")},
        /* '' and ' ', in a column that may be NULL */
        {KEY("\1\0"), KEY("\1\0\x02\x09")},
        /* a character that ends in 00: U+4E00 */
        {KEY("\0\x4e\x00"), KEY("\0\x4e\x00\x00\x20")},
        {KEY("\0\x4e\x00"), KEY("\0\x4e\x00\x02\x09")},
        /* (text, INT) */
        {KEY("\0\x0e\x33\x01\x00\x00\x00"), KEY("\0\x0e\x33\x02\x09\x01\x00\x00\x00")},
        {KEY("\0\x41\x20\x00\x00\x00"), KEY("\0\x41\x20\x20\x00\x00\x00")},
    };

    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
        assert_true(meet(&texts[i].none, &texts[i].one));
    }
}

static struct key random_key(struct ls_prng *rng, size_t width)
{
    static const uint8_t first[] = {0x09, 0x0e, 0x20, 0x4e},
                         rest[] = {0x00, 0x02, 0x09, 0x20, 0x33};
    struct key k = {.len = 1};

    for (uint64_t n = ls_prng_below(rng, 5); n > 0; n--) {
        k.bytes[k.len++] = first[ls_prng_below(rng, sizeof(first))];
        for (size_t i = 1; i < width; i++) {
            k.bytes[k.len++] = rest[ls_prng_below(rng, sizeof(rest))];
        }
    }
    return k;
}

/* Between whichever characters spaces are put, and however many: the result is the same. */
static void test_the_place_does_not_count(void **state)
{
    static const struct {
        enum ls_pad_space kind;
        struct key blank;
    } of[] = {{LS_PAD_SPACE_WEIGHTS, {2, {0x02, 0x09}}},
              {LS_PAD_SPACE_WEIGHTS, {2, {0x02, 0x0a}}},
              {LS_PAD_SPACE_BYTES, {1, {0x20}}},
              {LS_PAD_SPACE_POINTS, {3, {0x00, 0x00, 0x20}}}};
    struct ls_prng rng;

    ls_prng_seed(&rng, 4);
    for (int round = 0; round < 100000; round++) {
        size_t which = ls_prng_below(&rng, sizeof(of) / sizeof(of[0]));
        const struct key *blank = &of[which].blank;
        struct key plain = random_key(&rng, blank->len), with = plain;
        for (uint64_t n = ls_prng_below(&rng, 4); n > 0; n--) {
            size_t at = 1 + blank->len * ls_prng_below(&rng, 1 + with.len / blank->len);
            at = at > with.len ? with.len : at;
            memmove(with.bytes + at + blank->len, with.bytes + at, with.len - at);
            memcpy(with.bytes + at, blank->bytes, blank->len);
            with.len += blank->len;
        }
        struct key a = dropped(of[which].kind, &plain), b = dropped(of[which].kind, &with);
        assert_true(same(&a, &b));
    }
}

/* Numbers are entered once, but for the few that look like a text with a space. */
static void test_numbers_stay_apart(void **state)
{
    int looks = 0;

    for (uint32_t id = 0; id < 100000; id++) {
        struct key k = {.len = 5};
        for (int i = 0; i < 4; i++) {
            k.bytes[1 + i] = (uint8_t)(id >> (8 * i));
        }
        bool any = false;
        for (int kind = 0; kind < LS_PAD_SPACE_KINDS; kind++) {
            any = any || dropped((enum ls_pad_space)kind, &k).len < k.len;
        }
        looks += any;
    }
    assert_in_range(looks, 1, 1500);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_spaces_at_the_end_do_not_count),
        cmocka_unit_test(test_the_place_does_not_count),
        cmocka_unit_test(test_numbers_stay_apart),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
