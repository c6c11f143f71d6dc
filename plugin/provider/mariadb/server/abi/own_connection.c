/* See own_connection.h. */
#include "plugin/provider/mariadb/server/abi/own_connection.h"

#include "plugin/provider/mariadb/server/abi/symbols.h"

#include <stddef.h>

static thread_local unsigned attached;

bool ls_own_connection_known(void)
{
    const struct ls_symbols *s = &ls_symbols;

    return s->create_connection != NULL && s->destroy_connection != NULL &&
           s->attach_connection != NULL && s->detach_connection != NULL;
}

void ls_own_connection_attach(struct ls_own_connection *c)
{
    attached++;
    c->connection = ls_symbols.create_connection();
    c->saved = ls_symbols.attach_connection(c->connection);
}

void ls_own_connection_detach(struct ls_own_connection *c)
{
    ls_symbols.detach_connection(c->saved);
    ls_symbols.destroy_connection(c->connection);
    attached--;
}

bool ls_own_connection_is_attached(void)
{
    return attached > 0;
}
