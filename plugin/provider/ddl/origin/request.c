/* See request.h. */
#include "plugin/provider/ddl/origin/request.h"

#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/checks/refuse.h"
#include "plugin/provider/mariadb/server/session/public_session.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/provider/mariadb/server/sql/nested_sql.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/logger.h"

#include <stdio.h>
#include <stdlib.h>

enum { EVENTS, TEXT }; /* in memory[] */

static thread_local struct ls_ddl_request request;

struct ls_ddl_request *ls_ddl_request(void)
{
    return &request;
}

/* ---- the parse ---- */

/* text: NULL if it cannot be read. */
static struct ls_ddl_parse parse_of(const struct ls_sql_text *text)
{
    struct ls_ddl_parse parse = {.is_known = text != NULL,
                                 .text = text != NULL ? *text : (struct ls_sql_text){"", 0, 0}};

    parse.head = ls_statement_parse(&parse.text);
    return parse;
}

const struct ls_ddl_utf8 *ls_ddl_parse_utf8(struct ls_ddl_parse *parse)
{
    struct ls_sql_text *utf8 = &parse->utf8.text;

    if (utf8->at == NULL) {
        utf8->sql_mode = parse->text.sql_mode;
        utf8->at = ls_nested_to_utf8(parse->text.at, parse->text.len, &utf8->len);
        parse->utf8.object = parse_of(utf8).head.object;
    }
    return &parse->utf8;
}

static void free_parse(struct ls_ddl_parse *parse)
{
    free((void *)parse->utf8.text.at);
    *parse = (struct ls_ddl_parse){};
}

/* ---- a TOI statement ---- */

static void read_events(struct ls_ddl_request *r)
{
    struct ls_rewrite_query query = {};
    const bool has_text = ls_rewrite_read(r->events.ptr, r->events.len, &query);

    r->memory[TEXT] = query.memory;
    r->query = query.session;
    r->sent = parse_of(has_text ? &query.text : NULL);
}

static void free_events(struct ls_ddl_request *r)
{
    free_parse(&r->sent);
    free(r->memory[EVENTS]);
    free(r->memory[TEXT]);
    r->memory[EVENTS] = r->memory[TEXT] = NULL;
    r->events = (wsrep_buf_t){"", 0};
}

struct ls_ddl_request *ls_ddl_request_read(const struct ls_ddl_input *in)
{
    struct ls_ddl_request *r = &request;

    *r = (struct ls_ddl_request){.in = *in,
                                 .tables = ls_alloc_array(in->key_count + 1, sizeof(*r->tables)),
                                 .events =
                                     in->action_count > 0 ? in->actions[0] : (wsrep_buf_t){"", 0},
                                 .outer = r->outer};
    for (size_t i = 0; i < in->key_count; i++) {
        (void)ls_refuse_name_of(&in->keys[i], &r->tables[i]);
    }
    read_events(r);
    return r;
}

void ls_ddl_request_read_session(struct ls_ddl_request *r)
{
    if (!ls_session_shows_command() && r->sent.is_known) {
        ls_public_session_begin(&r->sent.head, r->query.client, r->in.keys, r->in.key_count);
    }
    const struct ls_server_text *own = ls_session_text();

    r->own = parse_of(
        own != NULL ? &(struct ls_sql_text){own->str, own->length, r->sent.text.sql_mode} : NULL);
    r->command = ls_session_command();
    r->temporary = ls_temporary_use_of(r->in.keys, r->in.key_count);
    r->holds_table_locks = ls_server_holds_table_locks();
    r->follows_primary = ls_statement_session_follows_primary();
}

void ls_ddl_request_replace_events(struct ls_ddl_request *r, void *events, size_t size)
{
    free_events(r);
    r->memory[EVENTS] = events;
    r->events = (wsrep_buf_t){events, size};
    read_events(r);
}

void ls_ddl_request_forget_input(struct ls_ddl_request *r)
{
    free_events(r);
    free_parse(&r->own);
    free(r->tables);
    r->tables = NULL;
    r->in = (struct ls_ddl_input){};
    r->toi.run.events = r->events;
}

void ls_ddl_request_end(struct ls_ddl_request *r)
{
    LS_ASSERT(r->tables == NULL && r->passwords.found.count == 0);
    LS_ASSERT(r->outer.survey.question.query == NULL); /* it would hold its table's writers */
    ls_public_session_end();
    free(r->toi.note);
    free(r->toi.shared_text);
    *r = (struct ls_ddl_request){.outer = r->outer};
}

const struct ls_table_name *ls_ddl_request_table(const struct ls_ddl_request *r, size_t key)
{
    const struct ls_table_name *n = key < r->in.key_count ? &r->tables[key] : NULL;

    return n != NULL && n->db[0] != '\0' && n->table[0] != '\0' ? n : NULL;
}

const struct ls_table_name *ls_ddl_request_altered(const struct ls_ddl_request *r)
{
    return ls_ddl_request_table(r, r->in.key_count > 1 ? 1 : 0);
}

/* ---- a statement in its hook ---- */

struct ls_ddl_hooked ls_ddl_hooked_read(void)
{
    const struct ls_sql_text text = ls_statement_session_text();
    struct ls_ddl_hooked s = {.parse = parse_of(&text),
                              .is_replicated = ls_statement_session_uses_toi()};

    if (s.is_replicated) {
        const struct ls_ddl_utf8 *utf8 = ls_ddl_parse_utf8(&s.parse);

        s.follows_primary = ls_statement_session_follows_primary();
        s.has_table = s.parse.head.verb == LS_VERB_CREATE
                          ? ls_statement_session_resolve(&utf8->object, &s.table)
                          : ls_statement_session_altered_table(&utf8->text, &s.table);
        s.conversion = ls_engines_convert(&text, ls_session_default_engine());
    }
    return s;
}

void ls_ddl_hooked_free(struct ls_ddl_hooked *s)
{
    free_parse(&s->parse);
    free(s->conversion.text);
}

/* ---- the client's answer ---- */

void ls_ddl_fail(const char *text)
{
    (void)ls_server_fail_statement(text);
}

static void warn_of_hazard(const char *hazard)
{
    char text[sizeof("The nodes may differ now. ") + LS_DDL_TEXT_SIZE];

    ls_warn(
        "Executing an unsafe statement of connection %lu, because of ddl.unsafe=report. Compare "
        "the nodes with lockstepctl verify. %s",
        ls_server_connection_id(), hazard);
    snprintf(text, sizeof(text), "The nodes may differ now. %s", hazard);
    ls_server_warn_client(text);
    request.safety.is_reported = true;
}

wsrep_status_t ls_ddl_decide(const struct ls_ddl_objections *o)
{
    const struct ls_ddl_plan plan = ls_ddl_judge(o);

    switch (plan.report) {
    case LS_DDL_TELL_NOTHING:
        break;
    case LS_DDL_TELL_CLIENT:
        LS_ASSERT(plan.status == WSREP_NOT_ALLOWED); /* the server would replace the error */
        ls_ddl_fail(plan.text);
        break;
    case LS_DDL_TELL_LOG:
        ls_warn("%s", plan.text);
        break;
    case LS_DDL_TELL_WARNING:
        warn_of_hazard(plan.text);
        break;
    }
    return plan.status;
}
