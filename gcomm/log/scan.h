/* Walks over the entries of a segment in memory, and trusts none of its bytes. */
#ifndef LS_LOG_SCAN_H
#define LS_LOG_SCAN_H

#include "gcomm/log/format.h"

enum ls_scan_end {
    LS_SCAN_RUNNING = 0,
    LS_SCAN_CLEAN, /* end mark, zeros, or remains of an older use */
    LS_SCAN_TORN,  /* bytes of an unfinished or damaged entry */
};

/* Walks over the entries of one segment in memory. */
struct ls_scan {
    const uint8_t *data;
    size_t size;
    uint64_t key;             /* of the segment */
    struct ls_cipher *cipher; /* NULL: it is in clear */
    uint8_t *plain;           /* = data, to decrypt in place */
    size_t offset;            /* of the next entry; at the end: where the next one belongs */
    struct ls_log_pos pos;    /* of the last entry seen */
    uint32_t generation;      /* highest seen */
    uint64_t durable;         /* highest mark seen, see log.c */
    enum ls_scan_end end;
    const char *why; /* static text for TORN */
    bool marked;     /* it ended at an end mark: nothing behind counts */
};

/* pos is the position before the first entry: the segment's base. */
void ls_scan_init(struct ls_scan *s, const uint8_t *data, size_t size,
                  const struct ls_segment_header *h);
/* For an encrypted segment, whose data must be writable: each entry passed is decrypted in place.
 */
void ls_scan_decrypt(struct ls_scan *s, struct ls_cipher *cipher, uint8_t *data);
/* The next entry, *at is its offset; its payload points into data. False at the end. */
bool ls_scan_next(struct ls_scan *s, struct ls_entry *out, size_t *at);

/* Searches from `from` on for entries of this log that are newer than s->pos, which show that
 * something before them is lost. Raises s->durable and s->generation by what it finds, and returns
 * their number. */
size_t ls_scan_behind(struct ls_scan *s, const uint8_t *data, size_t size, size_t from);

#endif
