// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

/// Whatever is asked, the answer is a message that the C library can read whole, and no longer than
/// the client takes.
#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>

#include <arpa/nameser.h>

#include "base/check.hpp"
#include "daemon/discovery/dns_zone.hpp"

namespace rollcall::discovery {
namespace {

MemberList members() {
  auto list = std::make_shared<MemberList::Storage>();
  list->push_back(std::make_shared<const Member>(
      Member{.name = "db1",
             .address = "10.0.0.1:7420",
             .tags = {{"rack", "r1"}},
             .services = {{.id = "a", .name = "web", .port = 80, .tags = {"eu"}},
                          {.id = "b", .name = "far", .address = "far.example", .port = 6}}}));
  return {"db1", std::move(list)};
}

DnsZone& zone() {
  static DnsZone zone({.domain = {"rollcall"},
                       .cluster = "default",
                       .members = [list = members()] { return list; },
                       .leader = [](const std::string&) { return std::string("10.0.0.7:99"); }});
  zone.update();
  return zone;
}

void check_answer(Bytes answer) {
  ns_msg message{};
  const auto* const data = reinterpret_cast<const unsigned char*>(answer.data());
  ROLLCALL_CHECK(ns_initparse(data, static_cast<int>(answer.size()), &message) == 0);
  for (const ns_sect section : {ns_s_qd, ns_s_an, ns_s_ns, ns_s_ar}) {
    for (int i = 0; i < ns_msg_count(message, section); ++i) {
      ns_rr record{};
      ROLLCALL_CHECK(ns_parserr(&message, section, i, &record) == 0);
    }
  }
}

void fuzz(Bytes query) {
  std::array<std::byte, 8192> out{};
  for (const auto transport : {DnsZone::Transport::datagram, DnsZone::Transport::stream}) {
    const std::size_t size = zone().answer(query, transport, out);
    ROLLCALL_CHECK(size <= out.size());
    if (size > 0) check_answer(Bytes(out).first(size));
  }
}

}  // namespace
}  // namespace rollcall::discovery

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  rollcall::discovery::fuzz(std::as_bytes(std::span(data, size)));
  return 0;
}
