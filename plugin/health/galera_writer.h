/* Names a writer under Galera, which has no leader: the first node of a fixed order that can take
 * writes. Each daemon watches the endpoints that come before its own (--writer-after). There is no
 * lease, so daemons that cannot reach each other name several writers, which Galera allows. */
#ifndef LS_HEALTH_GALERA_WRITER_H
#define LS_HEALTH_GALERA_WRITER_H

#include "plugin/health/sampler.h"

struct ls_galera_writer;

/* Replaces *source with one that adds lockstep_writer to the samples of a Galera node. */
enum ls_rc ls_galera_writer_start(const char *after, struct ls_health_source *source,
                                  struct ls_galera_writer **out, struct ls_error *err);
/* Once that source is no longer asked. NULL is allowed. */
void ls_galera_writer_stop(struct ls_galera_writer *w);

#endif
