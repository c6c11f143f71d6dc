/* See binlog_statement.h. */
#include "plugin/ctl/cluster/binlog_statement.h"

#include "plugin/binlog/base64.h"
#include "plugin/binlog/write.h"

#include <stdlib.h>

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
    LS_AUTO char *text = ls_ctl_alloc(LS_BASE64_SIZE(size));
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
