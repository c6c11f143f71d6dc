/* Reads the members' split_writes. */
#include "plugin/problems/split.h"

static bool is(const json_t *row, const char *flag)
{
    return json_is_true(json_object_get(row, flag));
}

void ls_problems_of_split(struct ls_problems *p, const json_t *rows)
{
    for (size_t i = 0; i < json_array_size(rows); i++) {
        const json_t *row = json_array_get(rows, i);

        if (is(row, "split_writes") && !is(row, "stale")) {
            ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_SPLIT_WRITES,
                            ls_problems_field(row, "name"),
                            "takes writes through a proxy, but is not the writer");
            ls_problems_detail(
                p, "these clients can get error 1213 and stale reads. To move them, use "
                   "'lockstepctl drain --close' there, and then 'lockstepctl undrain'. Check that "
                   "every proxy reaches the writer, and has the file of 'lockstepctl haproxy'. "
                   "If a client on a proxy's machine writes to this node directly or through the "
                   "read port, send its writes to the write port");
        }
    }
}
