/* See discarded_list.h. The file is one JSON object, without any row value:
 * {"cluster", "dismissed", "commits": [{"cluster", "seqno", "origin", "incarnation", "trx",
 * "streamed", "node", "what", "time", "rows"}]}. A reader ignores other members. */
#include "plugin/provider/apply/discarded_list.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#define LIST_FORMAT "{s:s, s:I, s:o}"
#define RECORD_FORMAT "{s:s, s:I, s:s, s:I, s:I, s:b, s:s, s:s, s:I, s:i}"

void ls_discarded_list_clear(struct ls_discarded_list *l)
{
    free(l->at);
    *l = (struct ls_discarded_list){};
}

bool ls_discarded_list_is_dismissed(const struct ls_discarded_list *l,
                                    const struct ls_uuid *cluster, int64_t seqno)
{
    return seqno <= l->dismissed.seqno && ls_uuid_equal(cluster, &l->dismissed.uuid);
}

struct ls_discarded_record *ls_discarded_list_find(const struct ls_discarded_list *l,
                                                   const struct ls_uuid *cluster, int64_t seqno)
{
    for (size_t i = 0; i < l->count; i++) {
        if (l->at[i].commit.seqno == seqno && ls_uuid_equal(&l->at[i].cluster, cluster)) {
            return &l->at[i];
        }
    }
    return NULL;
}

bool ls_discarded_list_add(struct ls_discarded_list *l, const struct ls_discarded_record *r)
{
    if (ls_discarded_list_is_dismissed(l, &r->cluster, r->commit.seqno) ||
        ls_discarded_list_find(l, &r->cluster, r->commit.seqno) != NULL) {
        return false;
    }
    struct ls_discarded_record *at = ls_resize(l->at, (l->count + 1) * sizeof(*at));
    size_t i = l->count++;
    for (; i > 0 && at[i - 1].commit.seqno > r->commit.seqno; i--) {
        at[i] = at[i - 1];
    }
    at[i] = *r;
    l->at = at;
    return true;
}

void ls_discarded_list_remove(struct ls_discarded_list *l, struct ls_discarded_record *r)
{
    l->count--;
    memmove(r, r + 1, (size_t)(l->at + l->count - r) * sizeof(*r));
}

bool ls_discarded_list_dismiss(struct ls_discarded_list *l, const struct ls_gtid *upto)
{
    if (upto->seqno <= 0 || ls_discarded_list_is_dismissed(l, &upto->uuid, upto->seqno)) {
        return false;
    }
    l->dismissed = *upto;
    for (size_t i = l->count; i-- > 0;) {
        if (ls_discarded_list_is_dismissed(l, &l->at[i].cluster, l->at[i].commit.seqno)) {
            ls_discarded_list_remove(l, &l->at[i]);
        }
    }
    return true;
}

static json_t *encode_record(const struct ls_discarded_record *r)
{
    const struct ls_discarded_commit *c = &r->commit;
    json_t *name = json_string(c->node); /* NULL: it is not UTF-8 */
    json_t *o = json_pack(RECORD_FORMAT, "cluster", LS_UUID_STR(&r->cluster), "seqno",
                          (json_int_t)c->seqno, "origin", LS_UUID_STR(&c->origin), "incarnation",
                          (json_int_t)c->incarnation, "trx", (json_int_t)c->trx_id, "streamed",
                          c->streamed, "node", name != NULL ? c->node : LS_UUID_STR(&c->origin),
                          "what", c->what, "time", (json_int_t)r->time_s, "rows", (int)r->rows);

    json_decref(name);
    return o;
}

char *ls_discarded_list_encode(const struct ls_discarded_list *l)
{
    json_t *commits = json_array();
    bool whole = true;

    for (size_t i = 0; i < l->count; i++) {
        whole = json_array_append_new(commits, encode_record(&l->at[i])) == 0 && whole;
    }
    json_t *root = json_pack(LIST_FORMAT, "cluster", LS_UUID_STR(&l->dismissed.uuid), "dismissed",
                             (json_int_t)l->dismissed.seqno, "commits", commits);
    char *text = whole ? json_dumps(root, JSON_INDENT(1)) : NULL;

    json_decref(root);
    return text;
}

static bool decode_record(json_t *o, struct ls_discarded_record *r)
{
    const char *cluster = "", *origin = "", *node = "", *what = "";
    json_int_t seqno = 0, incarnation = 0, trx = 0, time_s = 0;
    int streamed = 0, rows = 0;
    bool ok = json_unpack(o, RECORD_FORMAT, "cluster", &cluster, "seqno", &seqno, "origin", &origin,
                          "incarnation", &incarnation, "trx", &trx, "streamed", &streamed, "node",
                          &node, "what", &what, "time", &time_s, "rows", &rows) == 0;

    *r = (struct ls_discarded_record){
        .commit = {.seqno = seqno,
                   .incarnation = (uint64_t)incarnation,
                   .trx_id = (uint64_t)trx,
                   .streamed = streamed != 0},
        .time_s = time_s,
        .rows = rows == LS_ROWS_SAVED ? LS_ROWS_SAVED : LS_ROWS_DUE, /* a start tries again */
        .announced = true};
    ls_text_copy(r->commit.node, sizeof(r->commit.node), node);
    ls_text_copy(r->commit.what, sizeof(r->commit.what), what);
    return ok && seqno > 0 && ls_uuid_parse(cluster, &r->cluster) &&
           ls_uuid_parse(origin, &r->commit.origin);
}

bool ls_discarded_list_decode(struct ls_discarded_list *l, const char *text, size_t size)
{
    json_t *root = json_loadb(text, size, 0, NULL), *commits = NULL;
    struct ls_discarded_record r;
    struct ls_gtid upto = {};
    const char *cluster = "";
    json_int_t dismissed = 0;
    bool ok = json_unpack(root, LIST_FORMAT, "cluster", &cluster, "dismissed", &dismissed,
                          "commits", &commits) == 0 &&
              ls_uuid_parse(cluster, &upto.uuid) && json_is_array(commits);

    upto.seqno = ok ? dismissed : 0;
    (void)ls_discarded_list_dismiss(l, &upto);
    for (size_t i = 0; i < json_array_size(commits); i++) {
        if (decode_record(json_array_get(commits, i), &r)) {
            (void)ls_discarded_list_add(l, &r);
        } else {
            ok = false;
        }
    }
    json_decref(root);
    return ok;
}
