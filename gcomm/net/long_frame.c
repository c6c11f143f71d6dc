/* Receives a message whose one entry is large, without a turn that takes longer for it (rule 43).
 *
 * The payload is hashed as it arrives. The finished frame leaves the connection with its buffer,
 * which the receiver of the message may take over instead of copying it. */
#include "gcomm/net/internal.h"

#include <stdlib.h>
#include <string.h>

static bool is_long(const struct conn *c, const struct ls_frame *f)
{
    return c->state == CONN_UP && c->purpose == LS_HELLO_MAIN &&
           f->payload_size > LS_NET_LONG_BYTES && ls_wire_has_one_entry(f);
}

void ls_long_frame_arriving(struct conn *c, const struct ls_frame *f)
{
    struct long_frame *l = &c->long_frame;
    size_t held = c->in_len - c->in_pos;

    if (!is_long(c, f)) {
        return;
    }
    if (l->hasher == NULL) {
        *l = (struct long_frame){.hasher = ls_hasher_create(),
                                 .hashed = LS_FRAME_HEADER_SIZE + (size_t)f->body_size,
                                 .total = (size_t)ls_frame_total(f)};
    }
    held = held < l->total ? held : l->total;
    if (l->hasher != NULL && held > l->hashed) {
        ls_hasher_add(l->hasher, c->in + c->in_pos + l->hashed, held - l->hashed);
        l->hashed = held;
    }
}

void ls_long_frame_complete(struct conn *c)
{
    struct ls_net *net = c->net;
    size_t rest = c->in_len - c->in_pos;

    if (c->long_frame.hasher == NULL) {
        return;
    }
    net->decoder.hashed = true;
    net->decoder.payload_hash = ls_hasher_result(c->long_frame.hasher);
    ls_hasher_destroy(c->long_frame.hasher);
    c->long_frame = (struct long_frame){};

    uint8_t *in = malloc(rest + 1);
    if (in == NULL) {
        return; /* the receiver copies */
    }
    net->buffer = c->in;
    net->buffer_bytes = c->in_pos;
    c->in = memcpy(in, c->in + c->in_pos, rest);
    c->in_capacity = c->in_len = rest;
    c->in_pos = 0;
}

void ls_long_frame_handled(struct ls_net *net)
{
    net->decoder.hashed = false;
    if (net->buffer != NULL) {
        ls_loop_free(net->loop, net->buffer, net->buffer_bytes);
        net->buffer = NULL;
    }
}

void *ls_net_take_buffer(struct ls_net *net, const void *payload)
{
    void *buffer = net->buffer;

    if ((uintptr_t)payload - (uintptr_t)buffer >= net->buffer_bytes) {
        return NULL;
    }
    net->buffer = NULL;
    return buffer;
}
