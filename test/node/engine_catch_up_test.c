/* What the loops hash and write in one turn while a node catches up over a large entry. */
#include "gcomm/net/net.h"
#include "test/node/engine_cluster.h"
#include "wsrep/os/file.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>
#include <stdlib.h>

#define LARGE ((size_t)24 << 20)
#define TURN_BYTES ((size_t)4 << 20)

static thread_local size_t turn_bytes;
static atomic_size_t most_bytes;

static void count(const struct ls_piece *pieces, size_t n)
{
    for (size_t i = 0; i < n; i++) {
        turn_bytes += pieces[i].len;
    }
}

/* NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): the linker's names */
typeof(ls_net_flush) __real_ls_net_flush, __wrap_ls_net_flush;
typeof(ls_hash64) __real_ls_hash64, __wrap_ls_hash64;
typeof(ls_hash64_pieces) __real_ls_hash64_pieces, __wrap_ls_hash64_pieces;
typeof(ls_hasher_add) __real_ls_hasher_add, __wrap_ls_hasher_add;
typeof(ls_file_write_pieces_at) __real_ls_file_write_pieces_at, __wrap_ls_file_write_pieces_at;

/* Only a loop calls it, at the end of each turn. */
void __wrap_ls_net_flush(struct ls_net *net)
{
    size_t most = most_bytes;

    __real_ls_net_flush(net);
    while (turn_bytes > most && !atomic_compare_exchange_weak(&most_bytes, &most, turn_bytes)) {
    }
    turn_bytes = 0;
}

uint64_t __wrap_ls_hash64(const void *data, size_t len)
{
    turn_bytes += len;
    return __real_ls_hash64(data, len);
}

uint64_t __wrap_ls_hash64_pieces(const struct ls_piece *pieces, size_t n)
{
    count(pieces, n);
    return __real_ls_hash64_pieces(pieces, n);
}

void __wrap_ls_hasher_add(struct ls_hasher *h, const void *data, size_t len)
{
    turn_bytes += len;
    __real_ls_hasher_add(h, data, len);
}

enum ls_rc __wrap_ls_file_write_pieces_at(int fd, const struct ls_piece *pieces, size_t n,
                                          uint64_t offset, const char *what, struct ls_error *err)
{
    count(pieces, n);
    return __real_ls_file_write_pieces_at(fd, pieces, n, offset, what, err);
}
/* NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */

static void test_no_turn_handles_an_entry_whole(void **state)
{
    struct cluster *c = calloc(1, sizeof(*c));
    struct node *peers[] = {&c->nodes[0], &c->nodes[1]};
    uint64_t index;

    cluster_start(c);
    node_stop(&c->nodes[2], true);
    for (int i = 0; i < 2; i++) {
        assert_int_equal(node_submit(peers[0], LARGE, &index), LS_OK);
        assert_int_equal(node_submit(peers[0], 100, &index), LS_OK);
    }
    most_bytes = 0;
    node_start(&c->nodes[2], peers, 2, false, false);
    node_wait_synced(&c->nodes[2]);
    assert_int_equal(c->nodes[2].from_log, 1);
    cluster_check(c);
    assert_in_range(most_bytes, 1, TURN_BYTES);
    cluster_stop(c);
    free(c);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_no_turn_handles_an_entry_whole)};

    node_usual_times = true;
    return cmocka_run_group_tests(tests, NULL, NULL);
}
