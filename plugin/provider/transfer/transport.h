/* sst.transport: chooses between the scripts' own connection and a tunnel over the replication
 * port (sst/transport), and connects the tunnel with the replication engine's network.
 *
 * The joiner's setting decides, as with wsrep_sst_method. Its HELLO names the methods for which it
 * wants the tunnel; that of 4fc6e78 names none. */
#ifndef LS_PROVIDER_TRANSFER_TRANSPORT_H
#define LS_PROVIDER_TRANSFER_TRANSPORT_H

#include "gcomm/net/sst.h"
#include "gcomm/options/provider_options.h"
#include "plugin/provider/order/queue.h"
#include "sst/transport/script.h"
#include "wsrep/api/wsrep_api.h"

struct ls_provider;

/* Before each connection: what the replication engine's network has to know. */
struct ls_net_sst ls_transport_configure(struct ls_provider *p,
                                         const struct ls_provider_settings *s);
/* On the replication engine's thread, every 10 ms. */
void ls_transport_tick(struct ls_provider *p);

/* Before the script of this method starts: reserves its source port, if it has one, so that no
 * other user of this machine can reach the script or take its place. */
enum ls_rc ls_transport_reserve(struct ls_provider *p, enum ls_script_method method,
                                struct ls_error *err);

/* Donor, before it sends data. False: with TLS, the method is not permitted, as logged. */
bool ls_transport_permits(struct ls_provider *p, const struct ls_donation *d);
/* Donor. *request is what the server gets, for free(). False: the SST has failed, as logged. */
bool ls_transport_begin_donor(struct ls_provider *p, const struct ls_item *item, void **request,
                              size_t *size);
/* After the script, if a tunnel was begun or not. False: the joiner does not have all of the SST.
 */
bool ls_transport_end_donor(struct ls_provider *p, bool script_succeeded);

/* Joiner, once it has a donor. */
void ls_transport_begin_joiner(struct ls_provider *p, const void *request, size_t size);
/* `lock` is held. Ends the joiner's wait if its tunnel has failed. */
void ls_transport_check_joiner(struct ls_provider *p);
/* After its donor has failed. True: the script can still take an SST from another donor. */
bool ls_transport_abandon_donor(struct ls_provider *p);
void ls_transport_end_joiner(struct ls_provider *p);

#endif
