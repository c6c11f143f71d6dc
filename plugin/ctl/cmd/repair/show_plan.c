/* See show_plan.h. An advised command names the tables of one family, because --from holds for all
 * that a command covers. */
#include "plugin/ctl/cmd/repair/show_plan.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/compare/known_differences.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define KEYS_NAMED 5

/* ---- words ---- */

static bool is_listed(const struct ls_repair_entry *e, size_t peer, enum ls_repair_action action)
{
    return action == LS_REPAIR_KEEP ? e->steps == NULL
                                    : e->steps != NULL && e->steps[peer].action == action;
}

/* Adds "2 rows (keys 4, 7)" for those with this action on the peer, or with LS_REPAIR_KEEP for
 * those without a majority. */
static void add_rows(struct ls_ctl_buf *b, const struct ls_repair_table *t, size_t peer,
                     enum ls_repair_action action, int64_t count)
{
    int64_t named = 0;

    ls_ctl_buf_add(b, "%" PRId64 " row%s", count, count == 1 ? "" : "s");
    for (const struct ls_repair_entry *e = t->entries; e < t->entries + t->count; e++) {
        if (e->key != NULL && named < KEYS_NAMED && is_listed(e, peer, action)) {
            ls_ctl_buf_add(b, "%s%s",
                           named++ > 0  ? ", "
                           : count == 1 ? " (key "
                                        : " (keys ",
                           e->key);
        }
    }
    ls_ctl_buf_add(b, "%s", named == 0 ? "" : named < count ? ", ...)" : ")");
}

static void add_name(struct ls_ctl_buf *b, const char *name)
{
    if (strpbrk(name, ".`") != NULL || name[0] == '-') {
        ls_ctl_buf_sql(b, "`%s`", name);
    } else {
        ls_ctl_buf_add(b, "%s", name);
    }
}

/* What --from takes. */
static void add_node(struct ls_ctl_buf *b, const struct ls_verify_peer *p)
{
    const struct ls_ctl_node *n = p->reader;

    ls_ctl_buf_shell(b, strcmp(p->label, n->name) == 0 ? n->name : n->address);
}

static void add_command(struct ls_ctl_buf *b, const struct ls_repair *r, size_t family, size_t from)
{
    ls_ctl_buf_add(b, "'lockstepctl repair");
    for (const struct ls_repair_table *t = r->tables; t < r->tables + r->count; t++) {
        LS_AUTO_BUF struct ls_ctl_buf word = {};

        if (t->family == family) {
            add_name(&word, t->db);
            ls_ctl_buf_add(&word, ".");
            add_name(&word, t->name);
            ls_ctl_buf_add(b, " ");
            ls_ctl_buf_shell(b, word.text);
        }
    }
    if (from != LS_REPAIR_NO_PEER) {
        ls_ctl_buf_add(b, " --from ");
        add_node(b, &r->v.peers[from]);
    }
    ls_ctl_buf_add(b, "'");
}

static void add_loss(struct ls_ctl_buf *b, const struct ls_repair *r,
                     const struct ls_repair_table *t, size_t loser)
{
    ls_ctl_buf_add(b, "%s has ", r->v.peers[loser].label);
    add_rows(b, t, loser, LS_REPAIR_DELETE, t->tallies[loser].deleted);
    ls_ctl_buf_add(b, " that %s lacks, which may be the only copy",
                   r->voters.source != LS_REPAIR_NO_PEER ? r->v.peers[r->voters.source].label
                                                         : "the majority");
}

/* ---- refusals ---- */

static void add_only_copy(struct ls_ctl_buf *b, const struct ls_repair *r,
                          const struct ls_repair_table *t)
{
    size_t loser = ls_repair_heavy_loser(&t->facts, r->voters.peers);

    add_loss(b, r, t, loser);
    ls_ctl_buf_add(b, ". To keep its rows, run ");
    add_command(b, r, t->family, loser);
    ls_ctl_buf_add(b, ". To delete them, run ");
    add_command(b, r, t->family, t->choice.source);
}

static void add_unfinished(struct ls_ctl_buf *b, const struct ls_repair *r,
                           const struct ls_repair_table *t)
{
    ls_ctl_buf_add(b,
                   "a repair from %s has not finished, so the other nodes may have a mix of its "
                   "rows and their own. ",
                   t->begun_from);
    if (t->begun_peer != LS_REPAIR_NO_PEER) {
        ls_ctl_buf_add(b, "To finish it, run ");
        add_command(b, r, t->family, t->begun_peer);
    } else {
        ls_ctl_buf_add(b, "Repeat it when that node is back");
    }
    ls_ctl_buf_add(b, ". The rows that it has replaced are in the file that it saved");
}

static void add_refusal(struct ls_ctl_buf *b, const struct ls_repair *r,
                        const struct ls_repair_table *t)
{
    bool needs_source = r->voters.source == LS_REPAIR_NO_PEER;

    switch (t->choice.verdict) {
    case LS_REPAIR_NOT_WRITABLE:
        ls_ctl_buf_add(b, "%s. Rebuild the node", t->obstacle);
        return;
    case LS_REPAIR_ONLY_COPY:
        add_only_copy(b, r, t);
        return;
    case LS_REPAIR_UNFINISHED:
        add_unfinished(b, r, t);
        return;
    case LS_REPAIR_NOT_COMPARED:
        ls_ctl_buf_add(b, "not all of it could be compared");
        needs_source = false;
        break;
    case LS_REPAIR_NOT_ASKED:
        ls_ctl_buf_add(b, "it was not named, but a foreign key ties it to a table that was");
        needs_source = false;
        break;
    case LS_REPAIR_NO_MAJORITY:
        ls_ctl_buf_add(b, "there is no majority for ");
        add_rows(b, t, 0, LS_REPAIR_KEEP, (int64_t)t->facts.undecided);
        break;
    case LS_REPAIR_ACCOUNTS:
        ls_ctl_buf_add(b, "a majority could restore an account, a password or a privilege that was "
                          "removed on one node");
        break;
    case LS_REPAIR_NO_SOURCE:
        ls_ctl_buf_add(b, "each node is outvoted in some row, so there is no majority");
        break;
    default:
        ls_ctl_buf_add(b, t->facts.is_replicated
                              ? "the scrub may exclude it, so it must be named"
                              : "it is not InnoDB, so each node may have rows of its own");
        needs_source = needs_source && !t->facts.is_replicated;
    }
    ls_ctl_buf_add(b, needs_source ? ". Decide which node is right, and run "
                                   : ". To repair it, run ");
    add_command(b, r, t->family, r->voters.source);
    ls_ctl_buf_add(b, "%s", needs_source ? " with it as --from" : "");
}

/* For free(); NULL if the table is repaired. */
static char *refusal_of(const struct ls_repair *r, const struct ls_repair_table *t)
{
    const struct ls_repair_table *reason = &r->tables[t->choice.table];
    struct ls_ctl_buf b = {};

    if (t->choice.verdict != LS_REPAIR_GOES_AHEAD && reason == t) {
        add_refusal(&b, r, t);
    } else if (t->choice.verdict != LS_REPAIR_GOES_AHEAD) {
        ls_ctl_buf_add(&b, "foreign keys tie it to %s.%s, which is not repaired", reason->db,
                       reason->name);
    }
    return b.text;
}

/* ---- tables ---- */

static void show_node(const struct ls_repair *r, const struct ls_repair_table *t, size_t peer,
                      json_t *nodes)
{
    static const char *const verbs[LS_REPAIR_ACTIONS] = {"", "insert", "update", "delete"};
    const struct ls_repair_tally *tally = &t->tallies[peer];
    const int64_t counts[LS_REPAIR_ACTIONS] = {0, tally->inserted, tally->updated, tally->deleted};
    json_auto_t *node = json_pack("{s:o}", "node", ls_ctl_json_text(r->v.peers[peer].label));
    LS_AUTO_BUF struct ls_ctl_buf line = {};

    for (enum ls_repair_action a = LS_REPAIR_INSERT; a < LS_REPAIR_ACTIONS; a++) {
        json_object_set_new(node, verbs[a], json_integer(counts[a]));
        if (counts[a] > 0) {
            ls_ctl_buf_add(&line, "%s%s ", line.size > 0 ? ", " : "", verbs[a]);
            add_rows(&line, t, peer, a, counts[a]);
        }
    }
    if (line.size > 0) {
        ls_ctl_say(LS_CTL_PLAIN, "    %s: %s", r->v.peers[peer].label, line.text);
        json_array_append(nodes, node);
    }
}

static json_t *show_table(const struct ls_repair *r, const struct ls_repair_table *t)
{
    size_t loser = ls_repair_heavy_loser(&t->facts, r->voters.peers);
    LS_AUTO char *refusal = refusal_of(r, t);
    LS_AUTO_BUF struct ls_ctl_buf loss = {};
    json_t *nodes = json_array();

    ls_ctl_say(LS_CTL_BOLD, "table %s.%s: %zu row%s", t->db, t->name, t->count,
               t->count == 1 ? " differs" : "s differ");
    if (loser != LS_REPAIR_NO_PEER &&
        (t->choice.verdict != LS_REPAIR_ONLY_COPY || &r->tables[t->choice.table] != t)) {
        add_loss(&loss, r, t, loser);
    }
    if (refusal == NULL && t->facts.is_mixed) {
        ls_ctl_buf_add(&loss, "%s", loss.size > 0 ? "; " : "");
        add_unfinished(&loss, r, t);
    }
    if (loss.size > 0) {
        ls_ctl_say(LS_CTL_WARN, "    %s", loss.text);
    }
    for (size_t i = 0; refusal == NULL && i < r->voters.peers; i++) {
        show_node(r, t, i, nodes);
    }
    if (refusal != NULL) {
        ls_ctl_say(LS_CTL_WARN, "    not repaired: %s", refusal);
    }
    return json_pack("{s:O, s:O, s:I, s:I, s:o*, s:o*, s:o}", "database",
                     json_object_get(t->object, "db"), "name", json_object_get(t->object, "name"),
                     "rows", (json_int_t)t->count, "without_majority",
                     (json_int_t)t->facts.undecided, "refusal",
                     refusal != NULL ? ls_ctl_json_text(refusal) : NULL, "warning",
                     loss.size > 0 ? ls_ctl_json_text(loss.text) : NULL, "nodes", nodes);
}

/* ---- the rebuild ---- */

/* Adds the nodes that are wrong in a definition, and returns whether any differs. */
static bool add_wrong_in_definitions(const struct ls_repair *r, json_t *names)
{
    bool any = false;

    LS_EACH_JSON (finding, r->v.differences) {
        if (!ls_ctl_json_is(finding, "differs", "rows")) {
            ls_verify_add_minority(names, finding, &r->v);
            any = true;
        }
    }
    return any;
}

/* The same for the tables that cannot be written. */
static bool add_wrong_in_rows(const struct ls_repair *r, json_t *names)
{
    bool any = false;

    for (const struct ls_repair_table *t = r->tables; t < r->tables + r->count; t++) {
        for (size_t i = 0; t->choice.verdict == LS_REPAIR_NOT_WRITABLE && i < r->voters.peers;
             i++) {
            const struct ls_repair_tally *own = &t->tallies[i];

            if (own->inserted + own->updated + own->deleted > 0) {
                ls_verify_add_name(names, r->v.peers[i].label);
            }
            any = true;
        }
    }
    return any;
}

/* Without a donor's name, the SST could come from another node that is wrong. */
static void advise_rebuild(const struct ls_repair *r)
{
    json_auto_t *names = json_array();
    bool definitions = add_wrong_in_definitions(r, names);
    size_t donor = r->voters.source;
    LS_AUTO_BUF struct ls_ctl_buf wrong = {};

    if (donor != LS_REPAIR_NO_PEER) {
        json_array_clear(names); /* the majority does not count */
    }
    bool rows = add_wrong_in_rows(r, names);
    for (size_t i = 0; i < r->voters.peers; i++) {
        if (ls_verify_has_name(names, r->v.peers[i].label)) {
            ls_ctl_buf_add(&wrong, "%s%s", wrong.size > 0 ? ", " : "", r->v.peers[i].label);
        } else if (donor == LS_REPAIR_NO_PEER && json_array_size(names) > 0) {
            donor = i;
        }
    }
    if (definitions || rows) {
        bool known = wrong.size > 0 && donor != LS_REPAIR_NO_PEER &&
                     (!definitions || r->voters.source == LS_REPAIR_NO_PEER);

        ls_ctl_say(LS_CTL_WARN,
                   "%sRebuild %s: stop the server, move its data directory aside, and start it "
                   "with an empty one and wsrep_sst_donor=%s. It then receives an SST, which "
                   "replaces all its tables. So first dump the tables and rows that only it has: "
                   "they may be the only copy.",
                   definitions ? "Definitions are not repaired. " : "",
                   known ? wrong.text : "each node that is wrong",
                   donor != LS_REPAIR_NO_PEER ? r->v.peers[donor].reader->name : "THE_RIGHT_NODE");
    }
}

json_t *ls_repair_show(const struct ls_repair *r)
{
    json_t *plan = json_array();

    LS_EACH_JSON (item, r->left_out) {
        ls_ctl_say(LS_CTL_PLAIN, "%s is left out, because the scrub excludes it.",
                   json_string_value(item));
    }
    for (size_t i = 0; i < r->count; i++) {
        json_array_append_new(plan, show_table(r, &r->tables[i]));
    }
    advise_rebuild(r);
    return plan;
}
