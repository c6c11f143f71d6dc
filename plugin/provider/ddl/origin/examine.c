/* See examine.h. */
#include "plugin/provider/ddl/origin/examine.h"

#include "plugin/provider/apply/retry.h"
#include "plugin/provider/client/changed_settings.h"
#include "plugin/provider/ddl/build/guard.h"
#include "plugin/provider/ddl/origin/build.h"
#include "plugin/provider/ddl/origin/emptying.h"
#include "plugin/provider/ddl/origin/evidence.h"
#include "plugin/provider/ddl/origin/late_conversion.h"
#include "plugin/provider/ddl/origin/passwords.h"
#include "plugin/provider/ddl/origin/unsafe.h"
#include "plugin/provider/ddl/session_settings.h"
#include "plugin/provider/ddl/unread_views.h"
#include "plugin/provider/mariadb/abilities.h"
#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/hooks/parsed.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/applier/edited_events.h"
#include "plugin/provider/mariadb/server/checks/refuse.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/schema/objects.h"
#include "plugin/provider/mariadb/server/schema/table_traits.h"
#include "plugin/provider/mariadb/server/session/audited_parser.h"
#include "plugin/provider/mariadb/server/session/client_text.h"
#include "plugin/provider/mariadb/server/session/prepared.h"
#include "plugin/provider/mariadb/server/session/public_session.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/provider/mariadb/server/session/variable_list.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/provider/mariadb/server/sql/own_session.h"
#include "plugin/provider/mariadb/server/transparent/transparent.h"
#include "plugin/provider/node/abilities.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/replica.h"
#include "plugin/provider/node/state.h"
#include "plugin/provider/transparent/event_statements.h"
#include "plugin/sql/assignments.h"
#include "plugin/sql/clauses.h"
#include "plugin/sql/command.h"
#include "plugin/sql/rewrite.h"

#include "wsrep/base/text.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

constexpr size_t QUERY_SIZE = 4 * LS_SQL_LITERAL_SIZE + 128;
static_assert(LS_REFUSE_REASON_SIZE <= LS_DDL_TEXT_SIZE);

static bool objects(const struct ls_ddl_objections *o)
{
    return ls_ddl_judge(o).status != WSREP_OK;
}

static bool is_held(const struct ls_ddl_request *r)
{
    return (r->toi.flags & LS_WS_HELD) != 0;
}

/* ---- a prepared statement ---- */

static bool find_change(struct ls_parser_change *out)
{
    void *connection = ls_server_connection();

    return connection != NULL &&
           (ls_audited_parser_find(out) || ls_prepared_find(ls_parsed_find(connection), out));
}

/* Makes the other nodes read it as this one has, which may have been under other settings than the
 * server sends with it. An event can have one sql_mode for its parser, and another in SET
 * STATEMENT. No other setting can be sent twice. */
static void restore_parse_mode(struct ls_ddl_request *r, struct ls_ddl_objections *o)
{
    const struct ls_sql_text sent = r->sent.text;
    struct ls_parser_change change;
    size_t len = 0;

    if (!find_change(&change) || !r->sent.is_known) {
        return;
    }
    char *own = ls_client_text(&len);
    const struct ls_sql_text text =
        own != NULL ? (struct ls_sql_text){own, len, sent.sql_mode} : sent;
    /* The server writes the text of a view or a stored program itself, for the mode in force. */
    const bool can_send =
        change.parsed.is_known && own != NULL && len == sent.len && memcmp(own, sent.at, len) == 0;
    const uint64_t mode = change.parsed.of[LS_PARSER_SQL_MODE];

    change.executed.of[LS_PARSER_SQL_MODE] = sent.sql_mode;
    for (enum ls_parser_variable v = 0; o->prepared_under == NULL && v < LS_PARSER_VARIABLES; v++) {
        if (!(v == LS_PARSER_SQL_MODE && can_send) && ls_parser_change_matters(&change, v, &text)) {
            o->prepared_under = ls_parser_variable_name(v);
            o->is_surely_prepared_so = change.parsed.is_known && change.executed.is_known;
        }
    }
    free(own);
    if (o->prepared_under == NULL && can_send && mode != sent.sql_mode) {
        void *events = ls_rewrite_sql_mode(r->events.ptr, r->events.len, mode, &len);

        r->restores_mode = true;
        r->mode_in_force = sent.sql_mode;
        ls_ddl_request_replace_events(r, events, len);
    }
}

struct ls_ddl_objections ls_examine_arrival(struct ls_provider *p, struct ls_ddl_request *r)
{
    struct ls_ddl_objections o = {.replica = ls_replica_refusal(p)};

    if (r->in.first == 0) {
        restore_parse_mode(r, &o);
        ls_origin_passwords_begin(r);
    }
    return o;
}

/* ---- a session that a node without patches cannot read (public_session.h) ---- */

static bool read_frm(const struct ls_table_name *n, struct ls_frm *out)
{
    return n != NULL && ls_frm_read(n->db, n->table, 0, out);
}

/* MariaDB 11.2 has brought both the online copy and that variable. The copy keeps the rows that a
 * partitioned table's writers roll back. */
static bool may_copy_partitions_online(const struct ls_ddl_request *r)
{
    struct ls_frm frm;

    return ls_public_session_value("character_set_collations") != NULL &&
           ls_command_may_copy_online(&r->sent.head) && read_frm(ls_ddl_request_altered(r), &frm) &&
           frm.has_innodb_partitions;
}

static bool has_fulltext_index(const struct ls_ddl_request *r)
{
    for (size_t i = 0; i < r->in.key_count; i++) {
        struct ls_frm frm;

        if (read_frm(ls_ddl_request_table(r, i), &frm) && (frm.traits & LS_TRAIT_FULLTEXT) != 0) {
            return true;
        }
    }
    return false;
}

/* The server writes the text of a view itself, without the client's SET STATEMENT. */
static bool is_parsed_differently(const struct ls_ddl_request *r)
{
    const struct ls_statement *st = &r->sent.head;

    if (st->target == LS_ON_VIEW && st->verb != LS_VERB_DROP && r->own.is_known) {
        return ls_command_changes_parsing(&r->own.head);
    }
    return (ls_command_takes_settings(st) || st->target == LS_ON_DATABASE) &&
           ls_command_changes_parsing(st);
}

static void examine_unpatched(struct ls_provider *p, struct ls_ddl_request *r,
                              struct ls_ddl_objections *o)
{
    const struct ls_public_session *s = ls_public_session();
    const struct ls_statement *st = &r->sent.head;

    if (s == NULL) {
        return;
    }
    o->unpatched.names_own_account = ls_command_names_own_account(&r->sent.text);
    o->unpatched.sets_own_password = ls_command_sets_own_password(st) && r->query.user[0] == '\0';
    o->unpatched.holds_table_locks =
        r->holds_table_locks &&
        (ls_command_takes_settings(st) || (ls_command_recreates(st) && has_fulltext_index(r)));
    o->unpatched.is_parsed_differently =
        is_parsed_differently(r) && !ls_rewrite_has_prelude(r->events.ptr, r->events.len);
    o->unpatched.may_copy_partitions_online = may_copy_partitions_online(r);
    o->unpatched.lacks_settings = ls_command_takes_settings(st) && ls_own_session_known() &&
                                  s->variable_count == 0 && s->error == 0;
    o->unpatched.query_error = s->error;
}

/* Only ALTER TABLE and its like can take long, and the server checks their account before that
 * work. It checks the columns of a write only once it has the table's lock. */
bool ls_examine_may_fail_late(const struct ls_ddl_request *r)
{
    const struct ls_public_session *s = ls_public_session();

    return r->passwords.found.count > 0 || r->write.is_repeatable ||
           (s != NULL &&
            (!s->was_queried || s->has_time_limit ||
             (s->command != LS_COMMAND_ALTER_TABLE && s->command != LS_COMMAND_MAINTAIN)));
}

/* ---- settings ---- */

static bool stores_path(const struct ls_ddl_request *r)
{
    return ls_settings_stores_path(&r->own.head) &&
           ls_variables_find(ls_variables_list(), LS_SETTINGS_PATH) != NULL;
}

char *ls_examine_path_to_send(const struct ls_ddl_request *r)
{
    return ls_public_session() != NULL && stores_path(r) ? ls_changed_settings_path() : NULL;
}

static void note_path(void *is_set, const struct ls_lexer *name, enum ls_assignment_scope scope)
{
    *(bool *)is_set |= ls_lexer_is(name, LS_SETTINGS_PATH);
}

/* Under SET STATEMENT the server finds routines by the session's path, and stores the other one. */
static void examine_settings(struct ls_provider *p, struct ls_ddl_request *r,
                             struct ls_ddl_objections *o)
{
    if (stores_path(r)) {
        char *path = ls_examine_path_to_send(r);

        ls_assignments_each(&r->own.text, true, note_path, &o->sets_path);
        o->unpatched.lacks_path = ls_public_session() != NULL && path == NULL;
        free(path);
    }
    ls_session_settings_examine(&r->own.text, &r->own.head, o);
}

/* ---- what the server would refuse only after the statement was ordered ---- */

/* The statement would fail on this node alone, which would then have to leave. */
static void examine_files(struct ls_provider *p, struct ls_ddl_request *r,
                          struct ls_ddl_objections *o)
{
    struct ls_error err = {};

    if (ls_retry_lacks_files(p, &r->toi.run, &err)) {
        (void)ls_error_wrap(&err, LS_E_IO,
                            "Not executed on any node. Use another node, or remove the cause");
        ls_text_copy(o->lacks_files, sizeof(o->lacks_files), err.text);
    }
}

static void examine_late_checks(struct ls_provider *p, struct ls_ddl_request *r,
                                struct ls_ddl_objections *o)
{
    if (!r->own.is_known) {
        return;
    }
    (void)ls_refuse_lacks_lock(r->in.keys, r->in.key_count, is_held(r), o->lacks_lock);
    o->mixes_temporary = r->temporary == LS_TEMPORARY_MIXED;
    o->sends_part_of_model = ls_temporary_is_sent_in_part(r->events.ptr, r->events.len);
    if (ls_session_creates_table()) {
        o->misread_model =
            ls_generated_table_check_model((struct ls_piece){r->events.ptr, r->events.len});
    }
    o->exchanges_in_transaction =
        ls_server_autocommit_is_off() && ls_statement_exchanges(r->own.text.at, r->own.text.len);
}

/* ---- the steps before the order ---- */

typedef void step(struct ls_provider *p, struct ls_ddl_request *r, struct ls_ddl_objections *o);

static void read_session(struct ls_provider *p, struct ls_ddl_request *r,
                         struct ls_ddl_objections *o)
{
    ls_ddl_request_read_session(r);
}

static void hash_passwords(struct ls_provider *p, struct ls_ddl_request *r,
                           struct ls_ddl_objections *o)
{
    ls_origin_passwords_hash(r, o);
}

static void examine_emptying(struct ls_provider *p, struct ls_ddl_request *r,
                             struct ls_ddl_objections *o)
{
    ls_emptying_examine(r, o);
}

static void read_facts(struct ls_provider *p, struct ls_ddl_request *r, struct ls_ddl_objections *o)
{
    ls_evidence_before(p, r);
    if (ls_origin_build_consider(p, &r->toi)) {
        r->toi.flags = LS_DDL_FLAGS_HELD;
    }
}

/* The server's check sets the client's error, and so comes last. */
static void examine_definer(struct ls_provider *p, struct ls_ddl_request *r,
                            struct ls_ddl_objections *o)
{
    o->lacks_definer_right = ls_refuse_definer();
}

struct ls_ddl_objections ls_examine_statement(struct ls_provider *p, struct ls_ddl_request *r)
{
    static step *const steps[] = {
        read_session,     examine_unpatched, hash_passwords, ls_unsafe_examine,   examine_emptying,
        examine_settings, read_facts,        examine_files,  examine_late_checks, examine_definer};
    struct ls_ddl_objections o = {.is_inconsistent = atomic_load(&p->state.inconsistent),
                                  .takes_no_commits = !ls_state_accepts_commits(p)};

    /* One that is back from its build was examined before that. */
    for (size_t i = 0; r->in.first == 0 && i < sizeof(steps) / sizeof(steps[0]) && !objects(&o);
         i++) {
        steps[i](p, r, &o);
    }
    return o;
}

/* ---- abilities ---- */

/* Whether the statement would enable an event here that the writer runs too, or would leave one to
 * this node alone. Shared events outlast the switch. */
static bool needs_shared_events(const struct ls_statement *st)
{
    if (st->target != LS_ON_EVENT || (st->verb != LS_VERB_CREATE && st->verb != LS_VERB_ALTER)) {
        return false;
    }
    return ls_transparent_is_on() || ((st->verb == LS_VERB_ALTER || st->or_replace) &&
                                      !ls_frm_is_missing("mysql", LS_EVENT_TABLE));
}

/* The switch leaves the statements of an asynchronous primary as they are. */
static void examine_own_abilities(struct ls_ddl_request *r, struct ls_ddl_objections *o)
{
    if (r->follows_primary || r->toi.is_private) {
        return;
    }
    o->cannot_share_event =
        ls_node_abilities_lack(LS_CAN_SHARE_EVENTS) && needs_shared_events(&r->sent.head);
    if (ls_node_abilities_lack(LS_CAN_CONVERT_ENGINES)) {
        ls_late_conversion_examine(r, o);
    }
}

struct ls_ddl_objections ls_examine_abilities(struct ls_provider *p, struct ls_ddl_request *r,
                                              struct ls_piece events)
{
    struct ls_ddl_objections o = {};
    struct ls_lacking_member m;

    examine_own_abilities(r, &o);
    if (!objects(&o) && ls_node_abilities_find_lacking(p, ls_abilities_needed(events), &m)) {
        o.member.is_found = true;
        ls_text_copy(o.member.name, sizeof(o.member.name), m.name);
        if (m.abilities != 0) {
            o.member.lack = ls_ability_first(m.abilities)->lack;
            o.member.advice = ls_ability_first(m.abilities)->without;
        }
    }
    return o;
}

/* ---- at its turn ---- */

static void note_row(void *has_row, const struct ls_own_row *row)
{
    *(bool *)has_row = true;
}

/* Without an answer the statement runs, and a vote finds out whether it should have. */
static bool finds_nothing(const char *query)
{
    bool has_row = false;

    return ls_local_sql_ask(query, LS_HURRIED, note_row, &has_row) == 0 && !has_row;
}

static bool fits_literal(const char *name)
{
    return strlen(name) < LS_TABLE_NAME_SIZE;
}

/* The server finds the trigger's table before it replicates the statement. */
static bool has_lost_trigger(struct ls_ddl_request *r)
{
    char trigger[LS_TABLE_NAME_SIZE];
    bool is_lost = false;

    (void)ls_lexer_unquote(&ls_ddl_parse_utf8(&r->sent)->object.name, trigger, sizeof(trigger));
    for (size_t i = 0; i < r->in.key_count; i++) {
        const struct ls_table_name *n = ls_ddl_request_table(r, i);

        is_lost |= n != NULL && ls_frm_has_lost_trigger(n->db, n->table, trigger);
    }
    return is_lost;
}

/* The server has written this text, as in SET DEFAULT ROLE 'role' FOR 'user'@'host'. */
static bool has_lost_role(const struct ls_sql_text *text)
{
    struct ls_sql_text quoted = *text;
    char *copy = ls_sql_rewrite_default_role(text, &quoted.len);
    char names[3][LS_OBJECT_NAME_SIZE], literals[3][LS_SQL_LITERAL_SIZE], query[QUERY_SIZE];
    static const char *const before[] = {"SET DEFAULT ROLE", "FOR", "@"};
    bool is_read = true;

    quoted = copy != NULL ? (struct ls_sql_text){copy, quoted.len, 0} : *text;
    struct ls_lexer s = ls_lexer_begin(&quoted);
    for (size_t i = 0; i < 3 && is_read; i++, ls_lexer_next(&s)) {
        is_read = ls_lexer_skip(&s, before[i]);
        (void)ls_lexer_unquote(&s, names[i], sizeof(names[i]));
        is_read = is_read && fits_literal(names[i]);
    }
    free(copy);
    if (!is_read || strcasecmp(names[0], "NONE") == 0) {
        return false;
    }
    snprintf(query, sizeof(query),
             "SELECT 1 FROM mysql.roles_mapping WHERE Role = %s AND User = %s AND LOWER(Host) = "
             "LOWER(%s) COLLATE utf8mb3_bin",
             ls_sql_literal(names[0], literals[0]), ls_sql_literal(names[1], literals[1]),
             ls_sql_literal(names[2], literals[2]));
    return finds_nothing(query);
}

static void keep_last(void *last, const struct ls_object *o)
{
    *(struct ls_object *)last = *o;
}

/* A server gives the role to a later account of that name only when it reloads its privileges. A
 * name without a host may be a role's, whose host is empty. */
static bool lacks_admin(struct ls_lexer s, wsrep_buf_t events)
{
    char user[LS_SQL_LITERAL_SIZE], host[LS_SQL_LITERAL_SIZE], query[QUERY_SIZE];
    struct ls_object admin = {};

    if (!ls_lexer_seek(&s, "WITH ADMIN") ||
        ls_lexer_is(&s, "WITH ADMIN CURRENT_USER|WITH ADMIN CURRENT_ROLE")) {
        return false;
    }
    ls_objects_of_events(events.ptr, events.len, NULL, 0, keep_last, &admin);
    snprintf(query, sizeof(query),
             "SELECT 1 FROM mysql.global_priv WHERE User = %s AND (LOWER(Host) = LOWER(%s) COLLATE "
             "utf8mb3_bin OR Host = '' AND %d)",
             ls_sql_literal(admin.name, user), ls_sql_literal(admin.scope, host),
             strcmp(admin.scope, "%") == 0);
    return admin.kind == LS_OBJECT_ACCOUNT && fits_literal(admin.name) &&
           fits_literal(admin.scope) && finds_nothing(query);
}

/* Checks what the server checks too early, or not at all. The origin would otherwise get another
 * result than the appliers, which parse the statement only now. */
static void examine_premises(struct ls_ddl_request *r, struct ls_ddl_objections *o)
{
    const struct ls_statement *st = &r->sent.head;

    o->has_lost_trigger =
        st->verb == LS_VERB_DROP && st->target == LS_ON_TRIGGER && has_lost_trigger(r);
    o->has_lost_role = st->target == LS_ON_LOGIN && has_lost_role(&r->sent.text);
    o->lacks_admin = st->verb == LS_VERB_CREATE && st->target == LS_ON_ROLE &&
                     lacks_admin(st->at_verb, r->events);
    o->drops_unread_view = ls_unread_views_are_dropped(r->events);
}

/* A build may have begun since the statement was sent. A held one can still wait for that. */
struct ls_ddl_objections ls_examine_turn(struct ls_provider *p, struct ls_ddl_request *r,
                                         int64_t seqno)
{
    struct ls_ddl_objections o = {};

    ls_origin_passwords_examine_again(&r->passwords, &o);
    o.meets_build = is_held(r) && ls_build_guard_holds(p, r->in.keys, r->in.key_count, r->events);
    if (!objects(&o) && is_held(r) && ls_server_has_tables()) {
        examine_premises(r, &o);
    }
    if (!objects(&o)) {
        ls_unsafe_examine_at_turn(p, r, seqno, &o);
    }
    return o;
}
