/* The members of the extra views of recv/stream_views.h. */
#include "plugin/provider/recv/stream_views.h"

#include "plugin/provider/recv/context.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define INDEX 20

static struct ls_uuid id_of(char name)
{
    return (struct ls_uuid){.b = {(uint8_t)name}};
}

/* A letter for each member; those in `admitted` are admitted at INDEX. */
static void make_config(struct ls_config *c, const char *names, const char *admitted)
{
    *c = (struct ls_config){.view = 4};
    for (; *names != '\0'; names++) {
        c->members[c->count++] = (struct ls_member){
            .id = id_of(*names), .joined_index = strchr(admitted, *names) != NULL ? INDEX : 1};
    }
}

static wsrep_view_info_t *make_view(const char *names)
{
    wsrep_view_info_t *v = calloc(1, WSREP_VIEW_INFO_SIZE(strlen(names)));

    if (v == NULL) {
        abort();
    }
    for (; *names != '\0'; names++) {
        const struct ls_uuid id = id_of(*names);
        memcpy(&v->members[v->memb_num++].id, &id, sizeof(id));
    }
    return v;
}

/* "?" stands for an id that is no letter's. Frees v. */
static void assert_members(wsrep_view_info_t *v, const char *expected)
{
    char names[16] = {};

    assert_int_equal(v->memb_num, strlen(expected));
    for (int i = 0; i < v->memb_num; i++) {
        const uint8_t *bytes = v->members[i].id.data;
        const struct ls_uuid id = id_of((char)bytes[0]);
        names[i] = (char)(memcmp(bytes, id.b, sizeof(id.b)) == 0 ? bytes[0] : '?');
    }
    free(v);
    assert_string_equal(names, expected);
}

static void test_pad_adds_each_origin_once(void **state)
{
    const struct ls_id_set origins = {.count = 3, .ids = {id_of('d'), id_of('b'), id_of('c')}};

    assert_members(ls_stream_views_pad(make_view("ab"), &origins), "abdc?");
    assert_members(ls_stream_views_pad(make_view("ab"), NULL), "ab?");
}

static void test_padded_views_differ(void **state)
{
    wsrep_view_info_t *a = ls_stream_views_pad(make_view("a"), NULL);
    wsrep_view_info_t *b = ls_stream_views_pad(make_view("a"), NULL);

    assert_memory_not_equal(&a->members[1].id, &b->members[1].id, sizeof(wsrep_uuid_t));
    free(a);
    free(b);
}

/* Of the view "abc". before: NULL if not known. */
static void check_hidden(int64_t view, const char *before, const char *admitted,
                         const char *expected)
{
    static struct ls_config old, c;
    wsrep_view_info_t *v = make_view("abc");

    make_config(&old, before != NULL ? before : "", "");
    make_config(&c, "abc", admitted);
    c.view = view;
    assert_int_equal(ls_stream_views_hide_readmitted(v, &c, INDEX, before != NULL ? &old : NULL),
                     strchr(expected, '?') != NULL);
    assert_members(v, expected);
}

static void test_hides_only_readmitted(void **state)
{
    check_hidden(4, "abc", "b", "a?c");
    check_hidden(4, "abc", "abc", "???");
    check_hidden(4, "ab", "ac", "?bc"); /* c is new, and has no streams */
    check_hidden(4, "ab", "c", "abc");
    check_hidden(4, "abcd", "", "abc");
}

static void test_unknown_view_before(void **state)
{
    check_hidden(4, NULL, "c", "ab?");
    check_hidden(4, NULL, "", "abc");
    check_hidden(1, NULL, "abc", "abc"); /* the first view of a cluster */
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_pad_adds_each_origin_once),
        cmocka_unit_test(test_padded_views_differ),
        cmocka_unit_test(test_hides_only_readmitted),
        cmocka_unit_test(test_unknown_view_before),
    };
    return cmocka_run_group_tests_name("stream_views", tests, NULL, NULL);
}
