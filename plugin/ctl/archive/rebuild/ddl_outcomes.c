/* See ddl_outcomes.h. */
#include "plugin/ctl/archive/rebuild/ddl_outcomes.h"

#include "plugin/ctl/archive/log/changes.h"
#include "plugin/ctl/cli/moment.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/records/error_classes.h"
#include "plugin/records/vote.h"
#include "plugin/sql/lexer.h"
#include "wsrep/base/alloc.h"
#include "wsrep/writeset/writeset.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

struct ls_open_ending {
    int64_t seqno;
    struct ls_ending ending;
};

static bool is_listed(const struct ls_ctl_list *list, const struct ls_transaction *t)
{
    int64_t first, last;

    for (size_t i = 0; i < list->count; i++) {
        if (ls_seqnos_parse(list->items[i], &first, &last) && first <= t->seqno &&
            t->seqno <= last) {
            return true;
        }
    }
    return false;
}

bool ls_rulings_skip(const struct ls_rulings *r, const struct ls_transaction *t)
{
    return (t->flags & LS_WS_ISOLATION) != 0 && is_listed(&r->skipped, t);
}

bool ls_rulings_accept(const struct ls_rulings *r, const struct ls_transaction *t)
{
    return is_listed(&r->accepted, t);
}

static enum ls_rc ask_user(int64_t seqno, const char *why, struct ls_error *err)
{
    return ls_error_set(err, LS_E_PROTO,
                        "seqno %" PRId64 " %s. Check it with 'lockstepctl log show %" PRId64
                        "'. Then restore with --skip %" PRId64
                        " to leave it out, or with --accept %" PRId64
                        " to execute it and ignore any error",
                        seqno, why, seqno, seqno, seqno);
}

static bool has_error(const struct ls_ending *e)
{
    return e->origin_error != 0 || e->other_error != 0 || e->vote != LS_VOTE_SUCCESS;
}

/* ---- before the replay ---- */

/* A range may have rows between its statements. */
static enum ls_rc check_skip(const struct ls_rulings *r, const struct ls_transaction *t,
                             struct ls_error *err)
{
    int64_t first, last;

    for (size_t i = 0; i < r->skipped.count && (t->flags & LS_WS_ISOLATION) == 0; i++) {
        if (ls_seqnos_parse(r->skipped.items[i], &first, &last) && first == t->seqno &&
            last == first) {
            return ls_error_set(err, LS_E_PROTO,
                                "seqno %" PRId64 " changes rows, and --skip leaves out only DDL. "
                                "To end before it, restore with --before %" PRId64,
                                t->seqno, t->seqno);
        }
    }
    return LS_OK;
}

enum ls_rc ls_ddl_outcomes_take(struct ls_ddl_outcomes *all, const struct ls_rulings *r,
                                const struct ls_transaction *t, struct ls_error *err)
{
    LS_TRY(check_skip(r, t, err));
    if (is_listed(&r->accepted, t)) {
        return LS_OK;
    }
    if (t->orphaned) {
        return ask_user(t->seqno,
                        "ends a 'lockstepctl alter' during which all participating nodes left the "
                        "cluster, and the log does not say whether the table was changed. Skip it "
                        "unless later commits have used its change",
                        err);
    }
    if (has_error(&t->ending) || t->ending.view != 0) {
        all->items = ls_resize_array(all->items, all->count + 1, sizeof(*all->items));
        all->items[all->count++] = (struct ls_open_ending){t->seqno, t->ending};
    }
    return LS_OK;
}

static const char *find_doubt(const struct ls_open_ending *e, const struct ls_fates *fates)
{
    if (ls_fates_have_mismatch(fates, e->seqno, &e->ending)) {
        return e->ending.origin_error == 0
                   ? "is DDL that failed on some nodes and succeeded on others. Its client saw it "
                     "succeed, so accept it unless you have reverted it on each node"
                   : "is DDL that failed on some nodes and succeeded on others. Its client got an "
                     "error, so skip it unless later commits have used its change";
    }
    if (ls_fates_have_recovery(fates, e->seqno, e->ending.view)) {
        return "is DDL that an outage of all nodes may have interrupted, and the log does not say "
               "how much of it took effect. Accept it unless you know that the cluster went on "
               "without it";
    }
    return NULL;
}

enum ls_rc ls_ddl_outcomes_check(const struct ls_ddl_outcomes *all, struct ls_history *h,
                                 struct ls_error *err)
{
    struct ls_error unread;

    if (all->count > 0 && ls_history_look_ahead(h, &unread) != LS_OK) {
        return ls_error_set(err, LS_E_CORRUPT,
                            "%.300s. That part of the log may have the outcome of seqno %" PRId64
                            "; --accept %" PRId64 "- goes on without it",
                            unread.text, all->items[0].seqno, all->items[0].seqno);
    }
    for (size_t i = 0; i < all->count; i++) {
        const char *doubt = find_doubt(&all->items[i], &h->fates);

        if (doubt != NULL) {
            return ask_user(all->items[i].seqno, doubt, err);
        }
    }
    return LS_OK;
}

int64_t ls_ddl_outcomes_last_doubt(const struct ls_ddl_outcomes *all, const struct ls_fates *fates)
{
    for (size_t i = all->count; i-- > 0;) {
        if (find_doubt(&all->items[i], fates) != NULL) {
            return all->items[i].seqno;
        }
    }
    return 0;
}

void ls_ddl_outcomes_free(struct ls_ddl_outcomes *all)
{
    free(all->items);
}

/* ---- in the replay ---- */

#define FAILURES_NAMED 5

bool ls_ddl_outcomes_must_fail(const struct ls_rulings *r, const struct ls_transaction *t)
{
    return (t->ending.origin_error != 0 || t->ending.vote != LS_VOTE_SUCCESS) &&
           !ls_rulings_accept(r, t);
}

enum ls_rc ls_ddl_outcomes_doubt(const struct ls_rulings *r, const struct ls_transaction *t,
                                 const char *why, struct ls_error *err)
{
    if (!ls_rulings_accept(r, t)) {
        return ask_user(t->seqno, why, err);
    }
    ls_ctl_warn("Seqno %" PRId64 " %s. It is accepted", t->seqno, why);
    return LS_OK;
}

enum ls_rc ls_ddl_outcomes_check_premise(const struct ls_rulings *r, const struct ls_transaction *t,
                                         struct ls_ctl_node *n, struct ls_error *err)
{
    static const char why[] =
        "is an ALTER TABLE that would give other rows here than in the cluster, because its table "
        "has another order, or had rows that were not replicated. A later backup has the right "
        "ones";

    if (t->premise_query == NULL || t->fate == LS_FATE_FAILED) {
        return LS_OK;
    }
    LS_AUTO_RESULT MYSQL_RES *result = ls_ctl_query(n, "%s", t->premise_query);
    MYSQL_ROW row = result != NULL ? mysql_fetch_row(result) : NULL;
    if (row != NULL && row[0] != NULL && strcmp(row[0], t->premise_value) == 0) {
        return LS_OK;
    }
    return ls_ddl_outcomes_doubt(r, t, why, err);
}

static bool is_logged_number(const struct ls_ending *e, uint32_t error)
{
    if (e->vote != LS_VOTE_SUCCESS) {
        return error != 0 && ls_vote_error(e->vote) == error;
    }
    return error != 0 && (error == e->origin_error || error == e->other_error);
}

/* Returns the next number in the server's report of a failure, and advances *text; 0: no more.
 * Without patches an answer has no other. */
static uint32_t next_reported(const char **text)
{
    static const char label[] = " Error_code: ";
    const char *at = strstr(*text, label);

    if (at == NULL) {
        return 0;
    }
    *text = at + strlen(label);
    return (uint32_t)strtoul(*text, NULL, 10);
}

static bool is_logged_error(const struct ls_ending *e, const struct ls_feed_answer *a)
{
    bool is_logged =
        (e->vote != LS_VOTE_SUCCESS && e->vote == a->vote) || is_logged_number(e, a->error);
    const char *text = a->error == 0 ? a->text : "";

    for (uint32_t error; !is_logged && (error = next_reported(&text)) != 0;) {
        is_logged = is_logged_number(e, error);
    }
    return is_logged;
}

/* A node orders a hidden error after the statement has ended (rule 33), so a crash of all that have
 * executed it can lose that entry. A view then lies between the statement and its commit cut. Such
 * an error says that an object exists or is missing, which follows from the data, and not from this
 * machine. Any other goes to a vote, and an outage before its result leaves a RECOVERED entry. */
static bool may_be_lost_error(const struct ls_ending *e, const struct ls_feed_answer *a)
{
    const char *text = a->error == 0 ? a->text : "";
    uint32_t error = a->error != 0 ? a->error : next_reported(&text);
    bool may_be_lost = !has_error(e) && e->view != 0 && error != 0;

    for (; may_be_lost && error != 0; error = next_reported(&text)) {
        may_be_lost = ls_refusal_is_of_object(error);
    }
    return may_be_lost;
}

/* An applier also reports an error that the server clears, as it does for ALTER TABLE IF EXISTS
 * without a table. The statement then succeeds on its origin, and here with the same condition. */
static bool has_cleared_error(const struct ls_ending *e, const struct ls_feed_answer *a)
{
    return e->origin_error == 0 && is_logged_error(e, a);
}

/* It succeeded for its client, and failed only on nodes that never had its table. */
static bool failed_only_without_table(const struct ls_ending *e)
{
    return e->origin_error == 0 && e->vote == LS_VOTE_SUCCESS && !e->had_tables;
}

static void describe_ending(struct ls_ctl_buf *b, const struct ls_ending *e)
{
    if (e->vote != LS_VOTE_SUCCESS) {
        ls_ctl_buf_add(b, "the cluster has voted for another error");
    } else if (has_error(e)) {
        ls_ctl_buf_add(b, "it failed in the cluster with error %" PRIu32,
                       e->origin_error != 0 ? e->origin_error : e->other_error);
    } else {
        ls_ctl_buf_add(b, "the log has no error for it");
    }
}

/* A statement that failed in the cluster is executed too, for the part of it that took effect. */
enum ls_rc ls_ddl_outcomes_compare(const struct ls_rulings *r, const struct ls_transaction *t,
                                   const char *excerpt, const struct ls_feed_answer *a,
                                   size_t *failed_alike, struct ls_error *err)
{
    const bool succeeded = a->vote == LS_VOTE_SUCCESS;
    LS_AUTO_BUF struct ls_ctl_buf text = {};

    if (a->refused) { /* its error may have come from another server, so none can be compared */
        if (++*failed_alike <= FAILURES_NAMED) {
            ls_ctl_warn("Seqno %" PRId64 " (%s) fails here, as it did in the cluster", t->seqno,
                        excerpt);
        }
        return LS_OK;
    }
    if (succeeded && (!has_error(&t->ending) || failed_only_without_table(&t->ending) ||
                      has_cleared_error(&t->ending, a))) {
        return LS_OK;
    }
    ls_ctl_buf_add(&text, "(%s", excerpt);
    if (succeeded) {
        ls_ctl_buf_add(&text, ") succeeds here");
    } else if (a->error == 0) {
        ls_ctl_buf_add(&text, ") fails here (%.120s)", a->text + strspn(a->text, " "));
    } else {
        ls_ctl_buf_add(&text, ") fails here with error %u (%.120s)", a->error, a->text);
    }
    if (!succeeded && is_logged_error(&t->ending, a)) {
        if (++*failed_alike <= FAILURES_NAMED) {
            ls_ctl_warn("Seqno %" PRId64 " %s, as it did in the cluster", t->seqno, text.text);
        }
        return LS_OK;
    }
    if (!succeeded && may_be_lost_error(&t->ending, a)) {
        ls_ctl_warn("Seqno %" PRId64 " %s. The membership changed before the nodes could log how "
                    "it ended, so the restore takes that for the cluster's error, and goes on",
                    t->seqno, text.text);
        return LS_OK;
    }
    ls_ctl_buf_add(&text, ", but ");
    describe_ending(&text, &t->ending);
    return ls_ddl_outcomes_doubt(r, t, text.text, err);
}

void ls_ddl_outcomes_sum_up(size_t failed_alike)
{
    if (failed_alike > FAILURES_NAMED) {
        ls_ctl_warn("In all, %zu statements have failed here as in the cluster, which is harmless",
                    failed_alike);
    }
}

/* ---- user variables ---- */

struct check {
    const struct ls_transaction *transaction;
    struct ls_ctl_node *node;
    bool has_variables; /* user variables precede the next statement */
};

/* *whole: no quote is left open. */
static bool find_variable(const struct ls_sql_text *text, bool *whole)
{
    bool found = false;

    for (struct ls_lexer s = ls_lexer_begin(text); s.size > 0; ls_lexer_next(&s)) {
        found |= !ls_lexer_skip(&s, "@ @") && ls_lexer_is_mark(&s, '@');
        *whole = !s.unclosed;
    }
    return found;
}

static bool has_variable(const char *text, size_t size)
{
    bool whole = true, found = find_variable(&(struct ls_sql_text){text, size, 0}, &whole);

    return whole ? found
                 : find_variable(&(struct ls_sql_text){text, size, LS_MODE_NO_BACKSLASH_ESCAPES},
                                 &whole);
}

static enum ls_rc refuse(const struct ls_transaction *t, const char *reader, struct ls_error *err)
{
    return ls_error_set(
        err, LS_E_PROTO,
        "seqno %" PRId64 " was replicated as a statement, and %.150s uses a user "
        "variable whose value the log lacks. Restore a later backup, or add --accept "
        "%" PRId64 " to take it as NULL, as the other nodes did",
        t->seqno, reader, t->seqno);
}

static bool is_named(const json_t *program, const json_t *reached, const struct ls_logged_sql *sql)
{
    const char *called = ls_ctl_json_get(program, "called");
    bool named = ls_words_may_name(sql, called);

    for (size_t i = 0; !named && i < json_array_size(reached); i++) {
        const char *body = ls_ctl_json_get(json_array_get(reached, i), "body");

        named = ls_words_may_name(&(struct ls_logged_sql){body, strlen(body), ""}, called);
    }
    return named;
}

static enum ls_rc check_programs(struct ls_ctl_node *n, const struct ls_transaction *t,
                                 const struct ls_logged_sql *sql, struct ls_error *err)
{
    json_auto_t *programs = ls_ctl_rows(
        n,
        "SELECT CONCAT('the trigger ', TRIGGER_NAME) AS name, EVENT_OBJECT_TABLE AS called,"
        " ACTION_STATEMENT AS body FROM information_schema.TRIGGERS WHERE TRIGGER_SCHEMA <> 'sys'"
        " UNION ALL SELECT CONCAT('the routine ', name), name, CONVERT(body_utf8 USING utf8mb4)"
        " FROM mysql.proc WHERE db <> 'sys'");
    enum ls_rc rc = ls_check_query(programs != NULL, n, err);
    json_auto_t *reached = json_array();

    for (size_t i = 0; rc == LS_OK && i < json_array_size(programs);) {
        json_t *program = json_array_get(programs, i++);
        const char *body = ls_ctl_json_get(program, "body");

        if (!is_named(program, reached, sql)) {
            continue;
        }
        if (has_variable(body, strlen(body))) {
            rc = refuse(t, ls_ctl_json_get(program, "name"), err);
        }
        json_array_append(reached, program);
        json_array_remove(programs, i - 1);
        i = 0; /* it may lead to one that was passed */
    }
    return rc;
}

static enum ls_rc check_event(void *ctx, const struct ls_change *c, struct ls_error *err)
{
    struct check *k = ctx;
    const struct ls_logged_sql sql = {c->text, c->text_size, c->db};
    bool is_due = c->event.type == LS_EVENT_QUERY && !k->has_variables;

    k->has_variables =
        c->event.type == LS_EVENT_USER_VAR || (k->has_variables && c->event.type != LS_EVENT_QUERY);
    if (is_due && has_variable(c->text, c->text_size)) {
        return refuse(k->transaction, "it", err);
    }
    return is_due && k->node != NULL && !ls_words_begin_with(&sql, "CREATE")
               ? check_programs(k->node, k->transaction, &sql, err)
               : LS_OK;
}

enum ls_rc ls_variables_check(struct ls_history *h, const struct ls_rulings *rulings,
                              struct ls_ctl_node *n, struct ls_error *err)
{
    const struct ls_transaction *t = &h->transaction;

    if (!t->has_statement || t->is_opaque || (t->flags & LS_WS_ISOLATION) != 0 ||
        ls_rulings_accept(rulings, t)) {
        return LS_OK;
    }
    return ls_changes_each(h, check_event, &(struct check){t, n, false}, err);
}
