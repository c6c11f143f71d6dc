/* See json_values.h. */
#include "plugin/provider/stats/json_values.h"

#include "plugin/provider/client/conflicts.h"
#include "plugin/provider/client/context.h"
#include "plugin/provider/node/node.h"

json_t *ls_json_values_member_table(const struct ls_members *all)
{
    const struct ls_config *c = &all->config;
    const struct ls_engine_stats *s = &all->stats;
    int64_t ordered = all->ordered;
    json_t *list = json_array();

    for (uint32_t i = 0; i < c->count; i++) {
        const struct ls_member *m = &c->members[i];
        json_t *o = json_object();
        json_object_set_new(o, "name", ls_rows_string(m->name));
        json_object_set_new(o, "state", json_integer(m->state));
        json_object_set_new(o, "votes", json_integer(m->role == LS_MEMBER_VOTER));
        json_object_set_new(o, "no_data", json_integer(m->no_data));
        if (m->replica) {
            json_object_set_new(o, "replica", json_integer(1));
        }
        if (ls_members_is_stale(all, m)) {
            json_object_set_new(o, "stale", json_integer(1));
        }
        for (uint32_t k = 0; k < s->applied_count; k++) {
            if (ls_uuid_equal(&s->applied[k].id, &m->id) && ordered >= s->applied[k].seqno) {
                json_object_set_new(o, "lag", json_integer(ordered - s->applied[k].seqno));
            }
        }
        json_array_append_new(list, o);
    }
    return list;
}

static void add_count(void *ctx, const char *name, uint64_t n)
{
    json_object_set_new(ctx, name, json_integer((json_int_t)n));
}

json_t *ls_json_values_conflict_table(struct ls_provider *p)
{
    json_t *o = json_object();

    ls_conflicts_each(&p->client->conflicts, add_count, o);
    return o;
}

json_t *ls_json_values_flow_control_table(const struct ls_engine_stats *s)
{
    json_t *o = json_object();

    for (uint32_t i = 0; i < s->culprit_count; i++) {
        json_t *name = ls_rows_string(s->culprits[i].name);
        json_object_set_new(o, json_string_value(name), json_real((double)s->culprits[i].ns / 1e9));
        json_decref(name);
    }
    return o;
}

json_t *ls_json_values_commit_histogram(const struct ls_engine_stats *s)
{
    json_t *buckets = json_array();

    for (size_t i = 0; i < LS_LATENCY_BUCKETS; i++) {
        json_array_append_new(buckets, json_pack("[f,I]", ls_engine_latency_bounds[i],
                                                 (json_int_t)s->latency_buckets[i]));
    }
    return json_pack("{s:o,s:I,s:f}", "buckets", buckets, "over",
                     (json_int_t)s->latency_buckets[LS_LATENCY_BUCKETS], "sum", s->latency_sum_s);
}

json_t *ls_json_values_log_position(struct ls_provider *p)
{
    struct ls_engine *e = ls_node_use_engine(p);
    struct ls_log_pos last = {};

    if (e != NULL) {
        last = ls_log_last(ls_engine_log(e));
        ls_node_drop_engine(p);
    }
    ls_mutex_lock(&p->lock);
    struct ls_uuid group = p->cluster.config.group;
    uint64_t epoch = p->cluster.config.epoch;
    ls_mutex_unlock(&p->lock);
    return last.index == 0 || ls_uuid_is_zero(&group)
               ? json_null()
               : json_pack("{s:s,s:I,s:I,s:I,s:I}", "uuid", LS_UUID_STR(&group), "seqno",
                           (json_int_t)last.seqno, "epoch", (json_int_t)epoch, "term",
                           (json_int_t)last.term, "index", (json_int_t)last.index);
}
