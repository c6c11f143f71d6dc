/* The process list copies the text under the connection's lock. */
#include "plugin/provider/mariadb/server/session/shown_text.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/session/session.h"

void ls_shown_text_replace(const struct ls_server_text *with)
{
    /* Without that symbol the text is a copy, which its owner frees. */
    const struct ls_server_text *text = ls_symbols.query != NULL ? ls_session_text() : NULL;

    if (text != NULL && ls_symbols.lock != NULL && ls_symbols.unlock != NULL) {
        ls_symbols.lock(ls_server_connection());
        *(struct ls_server_text *)text = *with;
        ls_symbols.unlock(ls_server_connection());
    }
}
