/* The editor of option files. */
#include "plugin/ctl/host/option_edits.h"

#include "wsrep/os/file.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

static char *drop_second_and_change_third(const struct ls_option_line *l, void *ctx)
{
    return l->number == 2   ? ls_ctl_format("%s", "")
           : l->number == 3 ? ls_ctl_format("%s0%s", l->text, l->ending)
                            : NULL;
}

static void other_lines_and_all_endings_stay(void **state)
{
    static const char *const cases[][2] = {
        {"", ""},
        {"[g]\na\nb=1", "[g]\nb=10"},
        {"\xef\xbb\xbf[g]\r\na\r\nb=1\r\n\r\n c ", "\xef\xbb\xbf[g]\r\nb=10\r\n\r\n c "},
        {"\r\rb=1\r", "\rb=10\r"},
    };
    char path[] = "/tmp/lockstep-test-XXXXXX";

    ls_file_close(mkstemp(path));
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        LS_AUTO char *text = NULL;
        size_t size;

        assert_int_equal(ls_file_replace(path, cases[i][0], strlen(cases[i][0]), NULL), LS_OK);
        assert_int_equal(ls_option_file_rewrite(path, drop_second_and_change_third, NULL, NULL),
                         LS_OK);
        assert_int_equal(ls_file_read_small(path, 100, &text, &size, NULL), LS_OK);
        assert_string_equal(text, cases[i][1]);
    }
    assert_int_equal(ls_file_unlink(path, NULL), LS_OK);
    assert_int_equal(ls_option_file_rewrite(path, drop_second_and_change_third, NULL, NULL),
                     LS_E_NOTFOUND);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(other_lines_and_all_endings_stay),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
