/* See sessions.h. */
#include "plugin/ctl/cluster/sessions.h"

#include <string.h>

char *ls_ctl_session_account(const json_t *session)
{
    const char *host = ls_ctl_json_get(session, "Host"), *port = strrchr(host, ':');
    const int len = (int)(port != NULL ? (size_t)(port - host) : strlen(host));

    return ls_ctl_format("%s%s%.*s", ls_ctl_json_get(session, "User"), len > 0 ? "@" : "", len,
                         host);
}
