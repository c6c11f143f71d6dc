/* Reads the errors that the server has raised, and compares the definition files. */
#include "plugin/provider/ddl/failure.h"

#include "plugin/provider/apply/open_creations.h"
#include "plugin/provider/ddl/run.h"
#include "plugin/provider/mariadb/hooks/stored_position.h"
#include "plugin/provider/mariadb/server/applier/apply_failure.h"
#include "plugin/provider/node/node.h"
#include "plugin/records/error_classes.h"
#include "plugin/records/facts.h"
#include "plugin/server/constants.h"

struct errors {
    enum ls_error_cause cause;
    bool is_of_system;
    bool has_swapped; /* ls_refusal_is_of_swap() */
};

/* A setting that forbids the statement lasts like damage, and says nothing about other nodes. */
static enum ls_error_cause cause_of(unsigned code, const char *message)
{
    if (ls_refusal_of(code) == LS_REFUSAL_METHOD ||
        code == LS_ER_GALERA_REPLICATION_NOT_SUPPORTED) {
        return LS_CAUSE_DAMAGE;
    }
    return ls_refusal_is_of_existence(code) && !ls_error_is_shortage(code, message)
               ? LS_CAUSE_DATA
               : ls_error_cause_of(code, message);
}

/* The first error is the statement's. Later ones may show that its rollback has failed too. Some
 * bypass the hook that records them, and without patches only the first one's number is known. */
static struct errors read_errors(unsigned error, const char *text)
{
    const struct ls_raised_error *e = ls_apply_failure_error(0);
    const unsigned code = e != NULL ? e->code : error;
    const char *message = e != NULL ? e->message : text;
    struct errors all = {.cause = cause_of(code, message),
                         .has_swapped = ls_refusal_is_of_swap(error)};

    if (ls_open_creations_may_cause(code, message)) {
        all.cause = LS_CAUSE_LOCAL;
        all.is_of_system = true;
        return all;
    }
    all.is_of_system = all.cause == LS_CAUSE_LOCAL && ls_error_is_of_system(code, message);
    for (size_t i = 1; (e = ls_apply_failure_error(i)) != NULL; i++) {
        all.has_swapped = all.has_swapped || ls_refusal_is_of_swap(e->code);
        if (ls_error_cause_of(e->code, e->message) == LS_CAUSE_DAMAGE) {
            all.cause = LS_CAUSE_DAMAGE;
        }
    }
    return all;
}

bool ls_ddl_is_incidental(unsigned error)
{
    return error != 0 &&
           (!ls_refusal_is_of_existence(error) || read_errors(error, "").cause == LS_CAUSE_LOCAL);
}

bool ls_ddl_has_failed_by_own_rows(const struct ls_ddl_run *r, unsigned error)
{
    return r->alters && r->before.has_own_rows && ls_refusal_is_of_rows(error);
}

/* The server removes a database's directory last, when it has dropped all that it knows of. That an
 * object is missing is a difference which the nodes had before. */
bool ls_ddl_failure_is_harmless(const struct ls_ddl_run *r, unsigned error)
{
    if (r->drops_database) {
        return error == LS_ER_DB_DROP_RMDIR;
    }
    if (r->is_upkeep) {
        return error != 0;
    }
    return r->keeps_content && error != 0 &&
           (error == LS_ER_OPTION_PREVENTS_STATEMENT || !ls_refusal_is_of_existence(error)) &&
           !ls_refusal_is_of_rows(error) && !ls_refusal_is_of_orphan(error) &&
           !ls_refusal_is_of_swap(error);
}

static bool has_kept_definitions(const struct ls_provider *p, const struct ls_ddl_run *r)
{
    struct ls_definitions now;

    if (!r->before.known || r->before.first == 0) {
        return false;
    }
    ls_definitions_read(p->server.data_dir, r->note.ptr, r->note.len, &now);
    return ls_definitions_fingerprint(&now) == ls_definitions_fingerprint(&r->before);
}

/* A sequence keeps what was drawn. Other storage engines than InnoDB change some tables in place,
 * without a rollback. */
static enum ls_trace trace_of(const struct ls_provider *p, const struct ls_ddl_run *r,
                              const struct errors *e)
{
    const enum ls_ddl_repeat repeat = (enum ls_ddl_repeat)ls_note_repeat(r->note.ptr, r->note.len);
    const bool is_kept = has_kept_definitions(p, r);

    if (r->alters && (e->has_swapped || r->before.uses_sequences)) {
        return LS_TRACE_LEFT;
    }
    if (r->is_atomic && is_kept && !r->before.has_own_rows && e->cause != LS_CAUSE_DAMAGE) {
        return LS_TRACE_NONE;
    }
    return repeat == LS_REPEAT_ALWAYS || (repeat == LS_REPEAT_IF_UNCHANGED && is_kept)
               ? LS_TRACE_COVERED
               : LS_TRACE_LEFT;
}

/* The server calls an object missing, or one of another kind, if it cannot open its file. So no
 * error shows a difference while a definition cannot be read. Only the error's message tells which
 * table is missing, so without that all of them are checked. */
static bool may_be_unopened(const struct ls_provider *p, const struct ls_ddl_run *r, unsigned error,
                            const char *text)
{
    struct ls_definitions d;
    const bool lacks_name =
        error == LS_ER_NO_SUCH_TABLE && text[0] == '\0' && ls_apply_failure_error(0) == NULL;

    ls_definitions_read(p->server.data_dir, r->note.ptr, r->note.len, &d);
    return d.first != 0 && (!d.known || (lacks_name && d.first_exists && !d.lacks_other));
}

struct ls_failure ls_ddl_failure_of(const struct ls_provider *p, const struct ls_ddl_run *r,
                                    unsigned error, const char *text, const wsrep_buf_t *report)
{
    const struct errors e = read_errors(error, text);
    const bool is_unopened = e.cause == LS_CAUSE_DATA && may_be_unopened(p, r, error, text);
    const bool is_immaterial =
        ls_ddl_failure_is_harmless(r, error) || ls_ddl_has_failed_by_own_rows(r, error);

    return (struct ls_failure){
        .seqno = r->seqno,
        .error = error,
        .report = report,
        .origin = r->origin,
        .incarnation = r->incarnation,
        .own = {.cause = is_unopened ? LS_CAUSE_LOCAL : e.cause,
                .is_of_system = e.is_of_system,
                .trace = is_immaterial ? LS_TRACE_IMMATERIAL : trace_of(p, r, &e),
                .can_repeat = r->marked && r->gtids.is_known && ls_stored_position_is_hooked(),
                .is_statement = true}};
}
