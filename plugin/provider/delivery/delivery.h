/* The delivery thread: one for each connection to the cluster. */
#ifndef LS_PROVIDER_DELIVERY_DELIVERY_H
#define LS_PROVIDER_DELIVERY_DELIVERY_H

/* arg is the provider. Returns when the stream has ended. */
void *ls_delivery_main(void *arg);

#endif
