// pod_network.c: stands in for a pod's network namespace and cluster DNS. Loaded with LD_PRELOAD.
//
// The wildcard address and localhost both mean POD_NETWORK_IP, the pod's own loopback address.
// Cluster names are symbolic links to addresses in POD_NETWORK_NAMES, which services.py maintains.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <dlfcn.h>
#include <limits.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define REAL(function) ((__typeof__(&function))dlsym(RTLD_NEXT, #function))

typedef union {
  struct sockaddr any;
  struct sockaddr_in v4;
  struct sockaddr_in6 v6;
} Address;

static void RedirectIpv4(in_addr_t* ip) {
  if (*ip == htonl(INADDR_ANY) || *ip == htonl(INADDR_LOOPBACK)) {
    *ip = inet_addr(getenv("POD_NETWORK_IP"));
  }
}

// Returns the address to use, which may be stored in `copy`.
static const struct sockaddr* Redirect(const struct sockaddr* address, Address* copy) {
  if (address->sa_family == AF_INET) {
    memcpy(copy, address, sizeof copy->v4);
    RedirectIpv4(&copy->v4.sin_addr.s_addr);
  } else if (address->sa_family == AF_INET6) {
    memcpy(copy, address, sizeof copy->v6);
    struct in6_addr* ip = &copy->v6.sin6_addr;
    if (IN6_IS_ADDR_UNSPECIFIED(ip) || IN6_IS_ADDR_LOOPBACK(ip)) {
      inet_pton(AF_INET6, "::ffff:127.0.0.1", ip);
    }
    if (IN6_IS_ADDR_V4MAPPED(ip)) RedirectIpv4(&ip->s6_addr32[3]);
  } else {
    return address;
  }
  return &copy->any;
}

int bind(int fd, const struct sockaddr* address, socklen_t size) {
  Address copy;
  return REAL(bind)(fd, Redirect(address, &copy), size);
}

int connect(int fd, const struct sockaddr* address, socklen_t size) {
  Address copy;
  return REAL(connect)(fd, Redirect(address, &copy), size);
}

int getaddrinfo(const char* name, const char* service, const struct addrinfo* hints,
                struct addrinfo** result) {
  if (name == NULL || (hints != NULL && (hints->ai_flags & AI_NUMERICHOST))) {
    return REAL(getaddrinfo)(name, service, hints, result);
  }
  const char* search_list[] = {getenv("POD_NETWORK_DOMAIN"), ".svc.cluster.local", ".cluster.local",
                               ""};
  for (size_t i = 0; i < sizeof search_list / sizeof *search_list; ++i) {
    char path[PATH_MAX];
    char ip[INET_ADDRSTRLEN] = "";
    snprintf(path, sizeof path, "%s/%s%s", getenv("POD_NETWORK_NAMES"), name, search_list[i]);
    if (readlink(path, ip, sizeof ip - 1) > 0) return REAL(getaddrinfo)(ip, service, hints, result);
  }
  // The host's DNS server does not know cluster names, and may take long to say so.
  const char* suffix = strrchr(name, '.');
  if ((suffix != NULL && strcmp(suffix, ".svc") == 0) || strstr(name, ".cluster.local") != NULL) {
    return EAI_NONAME;
  }
  return REAL(getaddrinfo)(name, service, hints, result);
}
