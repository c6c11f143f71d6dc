/* Preloaded in place of a name server: the address 10.0.0.4 has the name proxy.example. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <netdb.h>
#include <stdio.h>
#include <string.h>

#define ADDRESS "10.0.0.4"
#define NAME "proxy.example"

typedef int to_name(const struct sockaddr *, socklen_t, char *, socklen_t, char *, socklen_t, int);
typedef int to_address(const char *, const char *, const struct addrinfo *, struct addrinfo **);

int getnameinfo(const struct sockaddr *address, socklen_t size, char *host, socklen_t host_size,
                char *service, socklen_t service_size, int flags)
{
    to_name *next = (to_name *)dlsym(RTLD_NEXT, "getnameinfo");

    if ((flags & NI_NAMEREQD) == 0) {
        return next(address, size, host, host_size, service, service_size, flags);
    }
    if (host == NULL || next(address, size, host, host_size, NULL, 0, NI_NUMERICHOST) != 0 ||
        strcmp(host, ADDRESS) != 0) {
        return EAI_NONAME;
    }
    snprintf(host, host_size, NAME);
    return 0;
}

int getaddrinfo(const char *host, const char *service, const struct addrinfo *hints,
                struct addrinfo **out)
{
    to_address *next = (to_address *)dlsym(RTLD_NEXT, "getaddrinfo");

    return next(host != NULL && strcmp(host, NAME) == 0 ? ADDRESS : host, service, hints, out);
}
