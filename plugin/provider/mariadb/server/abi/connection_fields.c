/* Lets the server's own functions show each place on a stand-in. */
#include "plugin/provider/mariadb/server/abi/connection_fields.h"

#include "plugin/provider/mariadb/server/abi/series.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/structs.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/server/constants.h"

#include "wsrep/base/alloc.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

#define TRIAL_ERROR 5
#define TRIAL_STATUS 7
#define STACK_MAX 131072 /* bytes of the calls between a statement and a handler */

/* Offsets in a connection; 0: unknown. */
static _Atomic size_t error_at, retries_at, insert_id_at, row_count_at, client_flag_at, counters_at;
static atomic_bool is_unknown;

/* Gives each word its own address, so that a value which is read names its place. */
static void *addressed(uintptr_t *stand_in)
{
    for (size_t i = 0; i < LS_THD_WORDS_MAX; i++) {
        stand_in[i] = (uintptr_t)&stand_in[i];
    }
    return stand_in;
}

/* The lower half of the address suffices, and one function returns no more. */
static size_t offset_of(uintptr_t value, const uintptr_t *stand_in, size_t size)
{
    const uint32_t at = (uint32_t)(value - (uintptr_t)stand_in);

    return at < size && at % sizeof(uintptr_t) == 0 ? at : 0;
}

static size_t find_insert_id(uintptr_t *stand_in, size_t size)
{
    static const struct ls_server_text no_base = {"", 0};
    const void *variable = ls_symbols.find_variable("last_insert_id", strlen("last_insert_id"));
    const char *value = variable != NULL ? ls_symbols.variable_value(variable, addressed(stand_in),
                                                                     LS_SHOW_OPT_SESSION, &no_base)
                                         : NULL;
    uintptr_t word = 0;

    if (value != NULL) {
        memcpy(&word, value, sizeof(word));
    }
    return offset_of(word, stand_in, size);
}

/* The function reads nothing of its item, and asks for this thread's connection. */
static size_t find_row_count(uintptr_t *stand_in, size_t size)
{
    void *own = ls_server_connection();

    ls_symbols.set_current(addressed(stand_in));
    const long long value = ls_symbols.row_count(stand_in);
    ls_symbols.set_current(own);
    return offset_of((uintptr_t)value, stand_in, size);
}

/* The offset of the connection's wsrep::client_state, which begins with its virtual table. */
static size_t find_client_state(const void *const *connection, size_t size)
{
    for (size_t i = 0; i < size / sizeof(*connection); i++) {
        if (connection[i] == ls_symbols.client_state_table + LS_VTABLE_HEAD) {
            return i * sizeof(*connection);
        }
    }
    return 0;
}

/* The function may assert that this thread owns the object, so each word names this thread. */
static size_t find_error(const void *connection, uintptr_t *stand_in, size_t size)
{
    static const int trial[] = {TRIAL_ERROR, TRIAL_STATUS};
    const size_t state_at = find_client_state((const void *const *)connection, size);

    for (size_t i = 0; i < LS_THD_WORDS_MAX; i++) {
        stand_in[i] = (uintptr_t)ls_thread_current();
    }
    ls_symbols.override_error(stand_in, TRIAL_ERROR, TRIAL_STATUS);
    const char *found = memmem(stand_in, size - state_at, trial, sizeof(trial));
    return state_at != 0 && found != NULL ? state_at + (size_t)(found - (const char *)stand_in) : 0;
}

/* No function shows the flag. An empty Xid follows it closely, which shows that no field lies
 * between it and the count of retries but those of the known series. */
static size_t find_client_flag(const char *connection)
{
    long format = 0;

    if (ls_series() == NULL || retries_at <= ls_series()->client_flag_to_retries) {
        return 0;
    }
    memcpy(&format, connection + retries_at - LS_THD_WSREP_XID_TO_RETRIES, sizeof(format));
    return format == -1 ? retries_at - ls_series()->client_flag_to_retries : 0;
}

/* The list of status variables has the place of each counter among a session's. */
static size_t find_counters(uintptr_t *stand_in, size_t size)
{
    const struct ls_server_shown *v = ls_symbols.status_variables;
    size_t at = 0;

    while (v != NULL && v->name != NULL && strcmp(v->name, "Bytes_received") != 0) {
        v++;
    }
    ls_symbols.count_received(memset(stand_in, 0, size), 1);
    while (at < size && stand_in[at / sizeof(*stand_in)] == 0) {
        at += sizeof(*stand_in);
    }
    return v != NULL && v->name != NULL && at < size && at > (uintptr_t)v->value
               ? at - (uintptr_t)v->value
               : 0;
}

void ls_connection_fields_find(const void *connection)
{
    const size_t size = connection != NULL ? ls_server_connection_size(connection) : SIZE_MAX;
    uintptr_t *stand_in = malloc(LS_THD_WORDS_MAX * sizeof(*stand_in));

    if (stand_in != NULL && size <= LS_THD_WORDS_MAX * sizeof(*stand_in) &&
        ls_patches_have(LS_FOR_SAFETY) && ls_statement_session_init()) {
        error_at = find_error(connection, stand_in, size);
        retries_at = offset_of(ls_symbols.retries(addressed(stand_in)), stand_in, size);
        insert_id_at = find_insert_id(stand_in, size);
        row_count_at = find_row_count(stand_in, size);
        client_flag_at = find_client_flag(connection);
        counters_at = find_counters(stand_in, size);
    }
    is_unknown = error_at == 0 || retries_at == 0 || insert_id_at == 0 || row_count_at == 0;
    free(stand_in);
}

bool ls_connection_fields_are_unknown(void)
{
    return is_unknown;
}

static void *field(void *connection, size_t at)
{
    return connection != NULL && at != 0 ? (char *)connection + at : NULL;
}

int *ls_connection_pending_error(void *connection)
{
    return field(connection, error_at);
}

unsigned long *ls_connection_retries(void *connection)
{
    return field(connection, retries_at);
}

bool *ls_connection_client_flag(void *connection)
{
    return field(connection, client_flag_at);
}

uint64_t *ls_connection_last_insert_id(void *connection)
{
    return field(connection, insert_id_at);
}

int64_t *ls_connection_row_count(void *connection)
{
    return field(connection, row_count_at);
}

/* The observer is a variable of a function that has called this one. */
static bool has_open(const struct ls_server_open_tables *state, const void *table)
{
    return state->table == table &&
           (uintptr_t)state->observer - (uintptr_t)__builtin_frame_address(0) < STACK_MAX;
}

static size_t find_open_tables(void *connection, const void *table)
{
    const size_t size = ls_server_connection_size(connection);
    size_t found = 0, count = 0;

    for (size_t at = sizeof(void *); size <= LS_THD_WORDS_MAX * sizeof(void *) &&
                                     at + sizeof(struct ls_server_open_tables) <= size;
         at += sizeof(void *)) {
        if (has_open(field(connection, at), table)) {
            found = at;
            count++;
        }
    }
    return count == 1 ? found : 0;
}

void *ls_connection_observer(void *connection, const void *handler)
{
    static _Atomic size_t tables_at;
    const void *table = ((const struct ls_server_handler *)handler)->table;

    if (tables_at == 0) {
        tables_at = find_open_tables(connection, table);
    }
    const struct ls_server_open_tables *state = field(connection, tables_at);
    return state != NULL && has_open(state, table) ? state->observer : NULL;
}

const char *ls_connection_counters(void *connection)
{
    return field(connection, counters_at);
}

void ls_connection_forget_writes(void *connection, const void *engine)
{
    const size_t size = ls_server_connection_size(connection);

    if (engine == NULL || ls_symbols.engine_data == NULL ||
        size > LS_THD_WORDS_MAX * sizeof(uintptr_t)) {
        return;
    }
    uintptr_t *stand_in = ls_alloc_raw(LS_THD_WORDS_MAX * sizeof(*stand_in));
    const uintptr_t own = (uintptr_t)ls_symbols.engine_data(addressed(stand_in), engine);
    struct ls_server_engine_data *data = field(connection, offset_of(own, stand_in, size));

    if (data != NULL && data->parts[1].engine == engine) {
        data->parts[1].flags &= (uint8_t)~LS_TRX_READ_WRITE;
    }
    free(stand_in);
}

static struct ls_server_diagnostics *diagnostics_of(void *connection)
{
    char *end = ls_symbols.error_text(connection) + LS_MYSQL_ERRMSG_SIZE;

    return (void *)(end + -(uintptr_t)end % alignof(struct ls_server_diagnostics));
}

struct ls_row_counts ls_connection_get_counts(void *connection)
{
    const int64_t *function = ls_connection_row_count(connection);

    return function != NULL
               ? (struct ls_row_counts){*function, diagnostics_of(connection)->affected_rows}
               : (struct ls_row_counts){};
}

void ls_connection_set_counts(void *connection, struct ls_row_counts counts)
{
    int64_t *function = ls_connection_row_count(connection);

    if (function != NULL) {
        *function = counts.function;
        if (diagnostics_of(connection)->status == LS_DA_OK) {
            diagnostics_of(connection)->affected_rows = counts.affected;
        }
    }
}

struct ls_answer ls_connection_take_answer(void *connection)
{
    struct ls_answer answer = {.status = diagnostics_of(connection)->status};

    memcpy(answer.text, ls_symbols.error_text(connection), sizeof(answer.text));
    diagnostics_of(connection)->status = LS_DA_EMPTY;
    return answer;
}

void ls_connection_put_answer(void *connection, const struct ls_answer *answer)
{
    memcpy(ls_symbols.error_text(connection), answer->text, sizeof(answer->text));
    diagnostics_of(connection)->status = answer->status;
}

void ls_connection_end_bulk(void *connection)
{
    struct ls_server_diagnostics *d = diagnostics_of(connection);
    uint8_t *flag = d->flags[d->flags[0][0] != 1];

    if (d->status == LS_DA_ERROR && *flag == 1) {
        *flag = 0;
    }
}
