/* Preloaded into a server: no address has a name. That is what a name server says of most private
 * addresses, and a test's network has none to ask. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <netdb.h>

typedef int lookup(const struct sockaddr *, socklen_t, char *, socklen_t, char *, socklen_t, int);

int getnameinfo(const struct sockaddr *address, socklen_t size, char *host, socklen_t host_size,
                char *service, socklen_t service_size, int flags)
{
    lookup *next = (lookup *)dlsym(RTLD_NEXT, "getnameinfo");

    return (flags & NI_NAMEREQD) != 0
               ? EAI_NONAME
               : next(address, size, host, host_size, service, service_size, flags);
}
