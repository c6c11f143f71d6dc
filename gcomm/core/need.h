/* What the core is about to read from its log on behalf of another node (rule 43). */
#ifndef LS_CORE_NEED_H
#define LS_CORE_NEED_H

#include <stdint.h>

enum ls_need_kind {
    LS_NEED_ENTRY = 1, /* entry_get() of `index` */
    LS_NEED_PAYLOAD,   /* the same, and its payload for a message */
    LS_NEED_SEQNO,     /* find_seqno() of `seqno` */
};

struct ls_need {
    uint8_t kind; /* enum ls_need_kind */
    bool later;   /* it is needed again after the next commit, and should still be at hand then */
    uint64_t index;
    uint32_t size; /* of the payload */
    int64_t seqno;
};

#endif
