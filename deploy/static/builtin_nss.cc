// Makes a static program resolve names with /etc/hosts and DNS alone, as etcd's programs do.
//
// Both are built into glibc. For any other service in /etc/nsswitch.conf, glibc would load the
// machine's module, and with it a second C library of another version.
#include <nss.h>

#include <initializer_list>

namespace {

[[gnu::constructor]] void UseBuiltinServices() {
  __nss_configure_lookup("hosts", "files dns");
  for (const char* database : {"passwd", "group", "services", "protocols"})
    __nss_configure_lookup(database, "files");
}

}  // namespace
