/* Tests the helpers that read text as people save and type it: lines, blanks, quotes and typos. */
#include "wsrep/base/text.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#define BOM "\xef\xbb\xbf"

static void lines_end_in_any_way(void **state)
{
    char text[] = BOM "one\r\n\r\n two \rthree\n" BOM "last";
    char only_mark[] = BOM, *cursor = text;

    (void)state;
    assert_string_equal(ls_text_next_line(&cursor), "one");
    assert_string_equal(ls_text_next_line(&cursor), "");
    assert_string_equal(ls_text_next_line(&cursor), " two ");
    assert_string_equal(ls_text_next_line(&cursor), "three");
    assert_string_equal(ls_text_next_line(&cursor), "last");
    assert_null(ls_text_next_line(&cursor));
    cursor = only_mark;
    assert_null(ls_text_next_line(&cursor));
}

static void blanks_and_quotes_are_removed(void **state)
{
    char padded[] = BOM "\xc2\xa0\t x y \xc2\xa0\r", blank[] = " \t", accent[] = "voil\xc3\xa0";
    char quoted[] = "'a \"b\"'", two[] = "\"a\" \"b\"", lone[] = "'";

    (void)state;
    assert_string_equal(ls_text_trim(padded), "x y");
    assert_string_equal(ls_text_trim(blank), "");
    assert_string_equal(ls_text_trim(accent), "voil\xc3\xa0");
    assert_string_equal(ls_text_unquote(quoted), "a \"b\"");
    assert_string_equal(ls_text_unquote(two), "\"a\" \"b\"");
    assert_string_equal(ls_text_unquote(lone), "'");
}

static void utf16_is_recognised(void **state)
{
    (void)state;
    assert_true(ls_text_is_utf16("\xff\xfe#\0", 4));
    assert_true(ls_text_is_utf16("\0u\0u", 4));
    assert_true(ls_text_is_utf16("u\0u\0", 4));
    assert_false(ls_text_is_utf16("\0\0\0\0", 4));
    assert_false(ls_text_is_utf16(BOM "#", 4));
    assert_false(ls_text_is_utf16("", 0));
}

static void the_nearest_name_is_offered(void **state)
{
    char huge[LS_TEXT_DISTANCE_MAX_BYTES + 2] = {};

    (void)state;
    assert_int_equal(ls_text_distance("gcache.szie", "gcache.size"), 1);
    assert_int_equal(ls_text_distance("kitten", "SITTING"), 3);
    assert_int_equal(ls_text_distance("", "abc"), 3);
    assert_string_equal(ls_text_nearer("gcache.szie", "gcache.dir", "gcache.size"), "gcache.size");
    assert_string_equal(ls_text_nearer("gcache.szie", "gcache.size", "gcache.dir"), "gcache.size");
    assert_string_equal(ls_text_nearer("uid", NULL, "uuid"), "uuid");
    assert_null(ls_text_nearer("colour", NULL, "group"));
    memset(huge, 'x', sizeof(huge) - 1);
    assert_null(ls_text_nearer(huge, NULL, "x"));
}

/* ls_text_nearer() stops early, and must still agree with the whole distance. */
static void stopping_early_changes_no_offer(void **state)
{
    char words[3 * 3 * 3 * 3 * 3 * 3][7];
    const size_t count = sizeof(words) / sizeof(words[0]);

    (void)state;
    for (size_t i = 0; i < count; i++) {
        size_t len = 0;
        for (size_t n = i; n > 0; n /= 3) {
            words[i][len++] = (char)('a' + n % 3);
        }
        words[i][len] = '\0';
    }
    for (size_t i = 0; i < count * count; i++) {
        const char *word = words[i / count], *name = words[i % count];

        assert_int_equal(ls_text_nearer(word, NULL, name) != NULL,
                         ls_text_distance(word, name) <= (strlen(word) + 1) / 3);
    }
}

static void utf8_is_decoded_strictly(void **state)
{
    static const struct {
        const char *text;
        size_t size;
        uint32_t code;
    } valid[] = {{"a", 1, 'a'},
                 {"\xc2\x80", 2, 0x80},
                 {"\xed\x9f\xbf", 3, 0xd7ff},
                 {"\xf4\x8f\xbf\xbf", 4, 0x10ffff}};
    static const char *const invalid[] = {"\x80",         "\xc1\xbf",         "\xe0\x9f\xbf",
                                          "\xed\xa0\x80", "\xf0\x8f\xbf\xbf", "\xf4\x90\x80\x80",
                                          "\xff",         "\xe2\x82"};
    uint32_t code;

    (void)state;
    for (size_t i = 0; i < sizeof(valid) / sizeof(valid[0]); i++) {
        assert_int_equal(ls_text_decode_utf8(valid[i].text, valid[i].size, &code), valid[i].size);
        assert_int_equal(code, valid[i].code);
    }
    for (size_t i = 0; i < sizeof(invalid) / sizeof(invalid[0]); i++) {
        assert_int_equal(ls_text_decode_utf8(invalid[i], LS_TEXT_UTF8_MAX_BYTES, &code), 0);
    }
    assert_int_equal(ls_text_decode_utf8("\xc2\x80", 1, &code), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(lines_end_in_any_way),
        cmocka_unit_test(blanks_and_quotes_are_removed),
        cmocka_unit_test(utf16_is_recognised),
        cmocka_unit_test(utf8_is_decoded_strictly),
        cmocka_unit_test(stopping_early_changes_no_offer),
        cmocka_unit_test(the_nearest_name_is_offered),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
