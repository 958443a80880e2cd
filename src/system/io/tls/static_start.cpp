// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// Keeps the static program from loading code of the host, which was built for another C library and
// would crash it. Only that program links this file (cmake/rollcall_static.cmake).
#include <nss.h>

namespace {

[[gnu::constructor]] void ignore_modules_of_the_host() {
  // These two sources are part of glibc. /etc/nsswitch.conf may name others, such as mdns or LDAP.
  __nss_configure_lookup("hosts", "files dns");
  for (const char* const database : {"passwd", "group", "initgroups", "services"}) {
    __nss_configure_lookup(database, "files");
  }
}

}  // namespace
