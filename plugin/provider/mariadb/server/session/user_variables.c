/* A connection keeps its user variables in a hash, which is found by the two functions in it. */
#include "plugin/provider/mariadb/server/session/user_variables.h"

#include "plugin/binlog/events.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/server/constants.h"

#include "wsrep/base/alloc.h"

#include <stdlib.h>
#include <string.h>

constexpr size_t FIELDS_SIZE = 64; /* an event's numbers, and the longest packed DECIMAL */

static const struct ls_server_hash *find_hash(const void *connection)
{
    const size_t size = ls_server_connection_size(connection);

    for (size_t at = 0; at + sizeof(struct ls_server_hash) <= size; at += sizeof(void *)) {
        const struct ls_server_hash *h = (const void *)((const char *)connection + at);

        if (h->get_key == ls_symbols.variable_key && h->free == ls_symbols.free_variable) {
            return h;
        }
    }
    return NULL;
}

static void put_value(struct ls_writer *w, uint8_t type, const struct ls_server_user_variable *v,
                      struct ls_piece value)
{
    ls_put_u8(w, type);
    ls_put_u32(w, *v->collation);
    ls_put_u32(w, (uint32_t)value.len);
    ls_put_bytes(w, value.data, value.len);
}

static bool put_decimal(struct ls_writer *w, const struct ls_server_user_variable *v)
{
    const struct ls_server_decimal *d = v->value;
    const uint8_t digits = (uint8_t)(d->whole + d->fraction), scale = (uint8_t)d->fraction;
    uint8_t packed[FIELDS_SIZE] = {digits, scale};

    if (digits == 0 || ls_symbols.pack_decimal(d, packed + 2, digits, scale) != 0) {
        return false;
    }
    put_value(w, LS_DECIMAL_RESULT, v,
              (struct ls_piece){packed, 2 + ls_symbols.packed_decimal_size(digits, scale)});
    return true;
}

static bool put_variable(struct ls_writer *w, const struct ls_server_user_variable *v)
{
    const struct ls_symbols *s = &ls_symbols;
    const struct ls_piece value = {v->value, v->size};

    if (v->type == s->text_type) {
        put_value(w, LS_STRING_RESULT, v, value);
    } else if (v->type == s->real_type) {
        put_value(w, LS_REAL_RESULT, v, value);
    } else if (v->type == s->signed_type || v->type == s->unsigned_type) {
        put_value(w, LS_INT_RESULT, v, value);
        ls_put_u8(w, v->type == s->unsigned_type);
    } else {
        return v->type == s->decimal_type && put_decimal(w, v);
    }
    return true;
}

struct ls_piece ls_user_variable_encode(const char *name)
{
    const struct ls_symbols *s = &ls_symbols;
    const bool has_symbols = s->variable_key != NULL && s->free_variable != NULL &&
                             s->search_hash != NULL && s->pack_decimal != NULL &&
                             s->packed_decimal_size != NULL;
    const struct ls_server_hash *hash = has_symbols ? find_hash(ls_server_connection()) : NULL;
    const size_t len = strlen(name);
    const struct ls_server_user_variable *v = hash != NULL ? s->search_hash(hash, name, len) : NULL;

    if (hash == NULL || (v != NULL && v->name.length != len)) {
        return (struct ls_piece){};
    }
    const bool is_null = v == NULL || v->value == NULL;
    const size_t room = FIELDS_SIZE + len + (is_null ? 0 : v->size);
    uint8_t *body = ls_alloc_raw(room);
    struct ls_writer w = ls_writer_init(body, room);

    ls_put_u32(&w, (uint32_t)len);
    ls_put_bytes(&w, name, len);
    ls_put_u8(&w, is_null);
    if (!is_null && !put_variable(&w, v)) {
        free(body);
        return (struct ls_piece){};
    }
    return (struct ls_piece){body, (size_t)(w.pos - body)};
}
