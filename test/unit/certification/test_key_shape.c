/* Keys that differ in trailing spaces are equal after trimming, and where an index has one text, no
 * others are. The cluster test `keys` takes the keys from a real server. */
#include "certification/keys/key_shape.h"
#include "wsrep/base/prng.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

#define PARTS 3
#define TEXT_MAX 3
#define ROUNDS 200000

/* The weights of a space and of two letters, which have bytes of a space. */
static const struct kind {
    uint16_t collation;
    size_t size;
    const char *weights;
} kinds[] = {
    {8, 1, "\x20\x02\x00"},
    {41, 1, "\x30\x20\x02"},
    {45, 2, "\x00\x20\x20\x00\x01\x20"},
    {46, 3, "\x00\x00\x20\x00\x20\x00\x00\x20\x20"},
    {2304, 2, "\x02\x09\x09\x02\x20\x09"},
};
#define KINDS (sizeof(kinds) / sizeof(kinds[0]))

struct key {
    size_t len;
    uint8_t bytes[128];
};

struct row {
    size_t lens[PARTS];
    uint8_t letters[PARTS][TEXT_MAX]; /* 0 is a space, and never the last */
};

static void append(struct key *key, const void *bytes, size_t len)
{
    memcpy(key->bytes + key->len, bytes, len);
    key->len += len;
}

static struct row random_row(struct ls_prng *prng)
{
    struct row row = {};

    for (size_t part = 0; part < PARTS; part++) {
        size_t len = ls_prng_below(prng, TEXT_MAX + 1);
        for (size_t i = 0; i < len; i++) {
            row.letters[part][i] = (uint8_t)ls_prng_below(prng, 3);
            row.lens[part] = row.letters[part][i] != 0 ? i + 1 : row.lens[part];
        }
    }
    return row;
}

/* A column without a kind is a number of three bytes. Texts get some trailing spaces. */
static struct key trimmed_key(const struct ls_index *index, const struct kind *const of[PARTS],
                              const struct row *row, struct ls_prng *prng)
{
    struct ls_key_shape shape = ls_key_shape_of(index);
    struct key key = {.len = 1}, out = {};

    for (size_t part = 0; part < PARTS; part++) {
        const struct kind *kind = of[part] != NULL ? of[part] : &kinds[0];
        size_t len = of[part] != NULL ? row->lens[part] + ls_prng_below(prng, 3) : TEXT_MAX;
        append(&key, "", index->parts[part].nullable);
        for (size_t i = 0; i < len; i++) {
            size_t letter = i < row->lens[part] ? row->letters[part][i] : 0;
            append(&key, kind->weights + letter * kind->size, kind->size);
        }
    }
    out.len = ls_key_shape_trim(&shape, key.bytes, key.len, out.bytes);
    return out;
}

static bool same(struct key a, struct key b)
{
    return a.len == b.len && memcmp(a.bytes, b.bytes, a.len) == 0;
}

static void test_random_indexes(void **state)
{
    static struct ls_index index = {.part_count = PARTS};
    struct ls_prng prng;

    ls_prng_seed(&prng, 1);
    for (int round = 0; round < ROUNDS; round++) {
        const struct kind *of[PARTS];
        size_t texts = 0;
        for (size_t part = 0; part < PARTS; part++) {
            of[part] = ls_prng_below(&prng, 2) == 0 ? &kinds[ls_prng_below(&prng, KINDS)] : NULL;
            texts += of[part] != NULL;
            index.parts[part] =
                (struct ls_index_part){.type = of[part] != NULL ? LS_TYPE_VARCHAR : LS_TYPE_INT24,
                                       .collation = of[part] != NULL ? of[part]->collation : 8,
                                       .bytes = TEXT_MAX,
                                       .nullable = ls_prng_below(&prng, 2) == 0};
        }
        struct row a = random_row(&prng), b = random_row(&prng);
        struct key key = trimmed_key(&index, of, &a, &prng);
        assert_true(same(key, trimmed_key(&index, of, &a, &prng)));
        if (texts <= 1 && memcmp(a.letters, b.letters, sizeof(a.letters)) != 0) {
            assert_false(same(key, trimmed_key(&index, of, &b, &prng)));
        }
    }
}

#define KEY(text) ((struct key){sizeof(text) - 1, text})

static struct key trimmed_text(uint16_t collation, struct key key)
{
    static struct ls_index index = {.part_count = 1, .parts = {{.type = LS_TYPE_VARCHAR}}};
    struct key out = {};

    index.parts[0].collation = collation;
    struct ls_key_shape shape = ls_key_shape_of(&index);
    out.len = ls_key_shape_trim(&shape, key.bytes, key.len, out.bytes);
    return out;
}

static void test_levels(void **state)
{
    const uint16_t as_cs = 2307, nopad_ai_cs = 2309;

    /* 'A' and 'A ' */
    assert_true(same(trimmed_text(as_cs, KEY("\0\x20\x75\0\x20\0\x08")),
                     trimmed_text(as_cs, KEY("\0\x20\x75\x02\x09\0\x20\0\x20\0\x08\0\x02"))));
    /* 'Aa' and 'aA' */
    assert_false(same(trimmed_text(as_cs, KEY("\0\x20\x75\x20\x75\0\x20\0\x20\0\x08\0\x02")),
                      trimmed_text(as_cs, KEY("\0\x20\x75\x20\x75\0\x20\0\x20\0\x02\0\x08"))));
    /* 'a' is equal to an 'a' with an accent, but not to 'a ' */
    struct key a = trimmed_text(nopad_ai_cs, KEY("\0\x20\x75\0\x02"));
    assert_true(same(a, trimmed_text(nopad_ai_cs, KEY("\0\x20\x75\0\x02\0\x02"))));
    assert_false(same(a, trimmed_text(nopad_ai_cs, KEY("\0\x20\x75\x02\x09\0\x02\0\x02"))));
}

static void test_collations_of_users_lose_any_usual_space(void **state)
{
    static const uint16_t free_numbers[] = {400, 1029, 2000};

    for (size_t i = 0; i < sizeof(free_numbers) / sizeof(free_numbers[0]); i++) {
        assert_true(
            same(trimmed_text(free_numbers[i], KEY("\0\x0e\x33\x02\x09")), KEY("\0\x0e\x33")));
        assert_true(same(trimmed_text(free_numbers[i], KEY("\0A ")), KEY("\0A")));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_random_indexes),
        cmocka_unit_test(test_levels),
        cmocka_unit_test(test_collations_of_users_lose_any_usual_space),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
