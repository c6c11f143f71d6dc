#include "sst/donor/donor.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

static struct ls_uuid id_of(int i)
{
    struct ls_uuid u = {{0}};
    u.b[0] = (uint8_t)(i + 1);
    return u;
}

/* n0 (joiner), n1 … all in segment 0 and SYNCED. */
static struct ls_config make_config(uint32_t count)
{
    struct ls_config c = {.count = count};

    c.group.b[3] = 7;
    for (uint32_t i = 0; i < count; i++) {
        c.members[i].id = id_of((int)i);
        c.members[i].state = i == 0 ? LS_NODE_JOINER : LS_NODE_SYNCED;
        c.members[i].name[0] = 'n';
        c.members[i].name[1] = (char)('0' + i);
    }
    return c;
}

static struct ls_sst_request make_request(const char *donors)
{
    struct ls_sst_request r = {.joiner = id_of(0), .position.seqno = -1};
    strcpy(r.donors, donors);
    return r;
}

/* Index chosen, or minus the error. */
static int choose(const struct ls_config *c, const struct ls_donor_facts *facts, int leader,
                  const struct ls_sst_request *r)
{
    struct ls_donor_choice choice;
    struct ls_uuid lead = leader < 0 ? ls_uuid_zero : id_of(leader);
    enum ls_rc rc = ls_donor_choose(c, facts, &lead, r, &choice);

    assert_string_not_equal(choice.line, "");
    return rc == LS_OK ? (int)choice.index : -(int)rc;
}

static int choose_named(const struct ls_config *c, const char *donors)
{
    struct ls_sst_request r = make_request(donors);
    return choose(c, NULL, -1, &r);
}

static void test_named(void **state)
{
    struct ls_config c = make_config(4);

    assert_int_equal(choose_named(&c, "n3,n2"), 3);
    c.members[3].state = LS_NODE_DONOR;
    assert_int_equal(choose_named(&c, "n3,n2"), 2);
    assert_int_equal(choose_named(&c, " n2 "), 2);
    assert_int_equal(choose_named(&c, "n3"), -LS_E_BUSY);
    assert_int_equal(choose_named(&c, "n3,"), 1);
    assert_int_equal(choose_named(&c, "nobody"), -LS_E_NOTFOUND);
    assert_int_equal(choose_named(&c, "nobody,"), 1);
    assert_int_equal(choose_named(&c, "n0"), -LS_E_NOTFOUND); /* the joiner itself */
    assert_int_equal(choose_named(&c, ""), 1);
}

/* As with Galera, which compares as much as the wish has; and names of cloud machines are longer
 * than what is kept of them. */
static void test_named_by_the_beginning(void **state)
{
    struct ls_config c = make_config(4);
    char wish[100];

    strcpy(c.members[1].name, "db10.example.com");
    strcpy(c.members[2].name, "db1.example.com");
    assert_int_equal(choose_named(&c, "db1."), 2);
    assert_int_equal(choose_named(&c, "db1"), 1);
    strcpy(c.members[3].name, "db1");
    assert_int_equal(choose_named(&c, "db1"), 3); /* the very name goes before */
    c.members[3].state = LS_NODE_DONOR;
    assert_int_equal(choose_named(&c, "db1"), -LS_E_BUSY);
    assert_int_equal(choose_named(&c, "db1.example.com.au"), -LS_E_NOTFOUND);
    memset(wish, 'w', sizeof(wish) - 1);
    wish[sizeof(wish) - 1] = '\0';
    memcpy(c.members[2].name, wish, LS_NAME_SIZE - 1);
    assert_int_equal(choose_named(&c, wish), 2);
}

static void test_only_synced_with_data(void **state)
{
    struct ls_config c = make_config(4);

    c.members[1].no_data = 1;
    c.members[2].state = LS_NODE_JOINED;
    assert_int_equal(choose_named(&c, ""), 3);
    assert_int_equal(choose_named(&c, "n1"), -LS_E_NOTFOUND);
    c.members[3].state = LS_NODE_DONOR;
    assert_int_equal(choose_named(&c, ""), -LS_E_BUSY);
}

static void test_stateless_is_never_chosen(void **state)
{
    struct ls_config c = make_config(3);

    c.members[1].stateless = 1;
    assert_int_equal(choose_named(&c, ""), 2);
    assert_int_equal(choose_named(&c, "n1,"), 2);
    assert_int_equal(choose_named(&c, "n1"), -LS_E_NOTFOUND);
}

static void test_stalled_is_the_last_choice(void **state)
{
    struct ls_config c = make_config(3);
    struct ls_sst_request any = make_request("");

    c.members[1].stalled = 1;
    assert_int_equal(choose(&c, NULL, 2, &any), 2); /* although that one is to be spared */
    assert_int_equal(choose_named(&c, "n1,"), 2);
    assert_int_equal(choose_named(&c, "n1,n2"), 2);
    assert_int_equal(choose_named(&c, "n1"), 1);
    c.members[2].site[0] = 'b';
    assert_int_equal(choose_named(&c, ""), 2);
    c.members[1].state = LS_NODE_JOINED; /* nor is it awaited for its site */
    assert_int_equal(choose_named(&c, ""), 2);
    c.members[1].state = LS_NODE_SYNCED;
    c.members[2].stalled = 1;
    assert_int_equal(choose_named(&c, ""), 1);
}

static void test_ranking(void **state)
{
    struct ls_config c = make_config(4);
    struct ls_sst_request r = make_request("");
    struct ls_donor_facts facts[4] = {{-1, 0}, {-1, 5}, {-1, 3}, {-1, 4}};

    assert_int_equal(choose(&c, facts, -1, &r), 2); /* load */
    assert_int_equal(choose(&c, facts, 2, &r), 3);  /* not the leader */
    c.members[3].segment = 1;
    assert_int_equal(choose(&c, facts, 2, &r), 1); /* same segment before load */
    c.members[1].segment = 1;
    assert_int_equal(choose(&c, facts, 2, &r), 2); /* same segment before leadership */
    facts[3].first_seqno = 10;
    assert_int_equal(choose(&c, facts, 2, &r), 2); /* IST not asked for */
    r.ist_wanted = true;
    r.position.uuid = c.group;
    r.position.seqno = 9;
    assert_int_equal(choose(&c, facts, 2, &r), 3);
    r.position.seqno = 8;
    assert_int_equal(choose(&c, facts, 2, &r), 2); /* 9 is not held any more */
    r.position.seqno = 20;
    r.position.uuid = id_of(9);
    assert_int_equal(choose(&c, facts, 2, &r), 2); /* another history */
    c.members[1].state = c.members[3].state = LS_NODE_DONOR;
    assert_int_equal(choose(&c, facts, 2, &r), 2); /* the leader if there is no other */
}

static void test_lines(void **state)
{
    struct ls_config c = make_config(3);
    struct ls_sst_request r = make_request("");
    struct ls_donor_choice choice;

    assert_int_equal(ls_donor_choose(&c, NULL, &ls_uuid_zero, &r, &choice), LS_OK);
    assert_non_null(strstr(choice.line, "Member 0.0 (n0) requested state transfer from '*any*'. "
                                        "Selected 1.0 (n1)(SYNCED) as donor."));
    r.joiner = id_of(9);
    assert_int_equal(ls_donor_choose(&c, NULL, &ls_uuid_zero, &r, &choice), LS_E_NOTFOUND);
    memset(r.donors, 'x', sizeof(r.donors) - 1);
    r.joiner = id_of(0);
    assert_int_equal(ls_donor_choose(&c, NULL, &ls_uuid_zero, &r, &choice), LS_E_NOTFOUND);
}

static void test_codec(void **state)
{
    struct ls_sst_request r = make_request("a,b,"), back;
    uint8_t buf[2048];
    struct ls_writer w = ls_writer_init(buf, sizeof(buf));
    size_t size;

    r.ist_wanted = true;
    r.position = (struct ls_gtid){.uuid = id_of(4), .seqno = 77};
    r.request = "rsync\0host:1/x";
    r.request_size = 15;
    assert_true(ls_sst_request_encode(&r, &w));
    size = (size_t)(w.pos - buf);
    assert_int_equal(size, ls_sst_request_size(&r));
    assert_int_equal(ls_sst_request_decode(buf, size, &back, NULL), LS_OK);
    assert_string_equal(back.donors, "a,b,");
    assert_true(back.ist_wanted);
    assert_int_equal(back.position.seqno, 77);
    assert_int_equal(back.request_size, 15);
    assert_memory_equal(back.request, r.request, 15);

    for (size_t cut = 0; cut < size; cut++) {
        uint8_t *exact = malloc(cut > 0 ? cut : 1); /* so that a sanitizer sees each byte beyond */
        memcpy(exact, buf, cut);
        assert_int_not_equal(ls_sst_request_decode(exact, cut, &back, NULL), LS_OK);
        free(exact);
    }
    assert_int_equal(ls_sst_request_decode(buf, size + 1, &back, NULL), LS_E_PROTO);
    buf[0] = 9;
    assert_int_equal(ls_sst_request_decode(buf, size, &back, NULL), LS_E_VERSION);
    r.request_size = LS_SST_REQUEST_MAX_BYTES + 1;
    w = ls_writer_init(buf, sizeof(buf));
    assert_false(ls_sst_request_encode(&r, &w));
}

/* With the NUL behind a literal each of these ends as the server's requests do. */
#define PLAIN(text) ls_sst_request_is_plain(text, sizeof(text))

static void test_plain_requests(void **state)
{
    assert_true(PLAIN("rsync\0"
                      "10.0.0.1:4444/rsync_sst"));
    assert_true(PLAIN("mariabackup\0"
                      "[fe80::1]:4444/xtrabackup_sst//1"));
    assert_true(PLAIN("mariabackup\0"
                      "*.example.com:0123456789abcdef@db1:4444/xtrabackup_sst//1"));
    assert_true(PLAIN("mariabackup\0"
                      "K\303\266ln (db 1):00@db1:4444/xtrabackup_sst//1"));

    assert_false(PLAIN("mariabackup\0"
                       "x!!/var/lib/mysql/ibdata1:00@db1:4444/xtrabackup_sst//1"));
    assert_false(PLAIN("mariabackup\0"
                       "x,verify=0:00@db1:4444/xtrabackup_sst//1"));
    assert_false(PLAIN("rsync\0"
                       "x\nexec=/bin/sh:00@db1:4444/rsync_sst"));
    assert_false(PLAIN("rsync\0"
                       "$(id):00@db1:4444/rsync_sst"));
    assert_false(PLAIN("../rsync\0"
                       "db1"));
    assert_false(PLAIN("rsync"));   /* the server would read on behind it */
    assert_true(PLAIN("backup\0")); /* its script needs no address */
    assert_false(PLAIN("\0"
                       "db1"));
    assert_false(PLAIN("rsync\0"
                       "db1\0"
                       "db2"));
    assert_false(ls_sst_request_is_plain("rsync\0"
                                         "db1",
                                         sizeof("rsync\0"
                                                "db1") -
                                             1));
    assert_false(ls_sst_request_is_plain("rsync", 5));
    assert_false(ls_sst_request_is_plain("", 0));
}

static void test_sites(void **state)
{
    struct ls_config c = make_config(5);
    struct ls_sst_request any = make_request(""), named = make_request("n1");

    c.members[0].replica = c.members[4].replica = 1;
    assert_int_equal(choose(&c, NULL, -1, &any), 4); /* a replica spares the voters */
    c.members[0].replica = 0;
    c.members[1].replica = 1;
    assert_int_equal(choose(&c, NULL, -1, &any), 2);

    strcpy(c.members[0].site, "b");
    assert_int_equal(choose(&c, NULL, -1, &any), 2); /* the first of its site */
    strcpy(c.members[4].site, "b");
    c.members[4].segment = 1;
    assert_int_equal(choose(&c, NULL, -1, &any), 4); /* before role and segment */
    c.members[4].state = LS_NODE_DONOR;
    assert_int_equal(choose(&c, NULL, -1, &any), -LS_E_BUSY);
    assert_int_equal(choose(&c, NULL, -1, &named), 1);
    c.members[4].state = LS_NODE_ERROR;
    assert_int_equal(choose(&c, NULL, -1, &any), 2);

    /* Of two joiners, exactly one waits. */
    c.members[4].state = LS_NODE_JOINER;
    c.members[0].joined_index = 9;
    c.members[4].joined_index = 8;
    assert_int_equal(choose(&c, NULL, -1, &any), -LS_E_BUSY);
    any.joiner = id_of(4);
    assert_int_equal(choose(&c, NULL, -1, &any), 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_named),
        cmocka_unit_test(test_named_by_the_beginning),
        cmocka_unit_test(test_only_synced_with_data),
        cmocka_unit_test(test_stateless_is_never_chosen),
        cmocka_unit_test(test_stalled_is_the_last_choice),
        cmocka_unit_test(test_ranking),
        cmocka_unit_test(test_sites),
        cmocka_unit_test(test_lines),
        cmocka_unit_test(test_codec),
        cmocka_unit_test(test_plain_requests),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
