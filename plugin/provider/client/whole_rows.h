/* Joins the row events that the server has split. Older servers cannot apply the parts, and neither
 * the checks of a commit nor lockstepctl would see their rows. */
#ifndef LS_PROVIDER_CLIENT_WHOLE_ROWS_H
#define LS_PROVIDER_CLIENT_WHOLE_ROWS_H

#include "wsrep/base/error.h"

struct ls_trx;

/* Call it before the write-set's events are read. It fails like ls_ws_add_data(). */
[[nodiscard]] enum ls_rc ls_whole_rows_join(struct ls_trx *trx);

#endif
