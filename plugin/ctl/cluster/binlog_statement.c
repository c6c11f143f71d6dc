/* See binlog_statement.h. */
#include "plugin/ctl/cluster/binlog_statement.h"

#include "plugin/binlog/write.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/base64.h"

#include <stdlib.h>
#include <strings.h>

/* The server joins two variables, for events that do not fit into one packet. */
static bool send_halves(struct ls_ctl_node *n, char *text)
{
    char *middle = text + strlen(text) / 2;
    bool sent = ls_ctl_exec(n, "SET @binlog_fragment_1 = '%s'", middle);

    *middle = '\0';
    return sent && ls_ctl_exec(n, "SET @binlog_fragment_0 = '%s'", text) &&
           ls_ctl_exec(n, "BINLOG @binlog_fragment_0, @binlog_fragment_1");
}

static bool send_bytes(struct ls_ctl_node *n, const void *events, size_t size)
{
    LS_AUTO char *text = ls_alloc(LS_BASE64_SIZE(size));
    bool fits = (int64_t)size < ls_ctl_json_number(n->variables, "max_allowed_packet", 0) / 2;

    (void)ls_base64_encode(text, events, size);
    return fits ? ls_ctl_exec(n, "BINLOG '%s'", text) : send_halves(n, text);
}

bool ls_send_format(struct ls_ctl_node *n)
{
    uint8_t format[LS_EVENT_MADE_MAX];

    return send_bytes(n, format, ls_event_make_format(false, format));
}

bool ls_send_events(struct ls_ctl_node *n, struct ls_ctl_buf *events)
{
    bool sent = events->size == 0 || send_bytes(n, events->text, events->size);

    events->size = 0;
    return sent;
}

/* The statement's text would be the rows once more, in base64. Generated columns are computed in
 * the appliers' time zone. */
bool ls_send_begin(struct ls_ctl_node *n)
{
    bool connected = ls_ctl_connect(n);

    n->timeout_us = 0;
    return connected &&
           ls_ctl_exec(
               n, "SET SESSION time_zone = DEFAULT, sql_mode = 'ALLOW_INVALID_DATES',"
                  " binlog_annotate_row_events = OFF, binlog_row_image = FULL,"
                  " foreign_key_checks = ON, unique_checks = ON, wsrep_on = ON,"
                  " max_statement_time = 0, sql_big_selects = ON, sql_select_limit = DEFAULT") &&
           ls_send_format(n) && ls_ctl_exec(n, "SET autocommit = OFF") &&
           ls_ctl_exec(n, "START TRANSACTION") && ls_ctl_exec(n, "SAVEPOINT whole");
}

bool ls_send_next_unfit(const struct ls_ctl_node *n, size_t *cursor, const char **name,
                        const char **needed)
{
    static const char *const settings[][2] = {{"wsrep_on", "ON"},
                                              {"slave_exec_mode", "STRICT"},
                                              {"slave_skip_errors", "OFF"},
                                              {"slave_run_triggers_for_rbr", "NO"}};

    while (*cursor < sizeof(settings) / sizeof(settings[0])) {
        *name = settings[*cursor][0];
        *needed = settings[(*cursor)++][1];
        if (strcasecmp(ls_ctl_variable(n, *name), *needed) != 0) {
            return true;
        }
    }
    return false;
}
