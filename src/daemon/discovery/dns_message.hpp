// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/address.hpp"
#include "base/bytes.hpp"

/// Messages of the Domain Name System, as a server that knows one zone reads and writes them.
///
/// Queries are taken apart by the C library (arpa/nameser.h), which every program on this host
/// trusts with that. A library that builds messages, such as ldns, would bring OpenSSL into every
/// agent, and an object for each record; an answer here is written straight into its datagram.
///
/// Source: RFC 1035; RFC 2782 (SRV); RFC 6891 (EDNS).
namespace rollcall::discovery {

/// Of a message, by their numbers.
enum class DnsType : std::uint16_t {
  a = 1,
  ns = 2,
  cname = 5,
  soa = 6,
  ptr = 12,
  txt = 16,
  aaaa = 28,
  srv = 33,
  opt = 41,
  any = 255
};
enum class DnsCode : std::uint8_t {
  no_error = 0,
  malformed = 1,
  failed = 2,
  no_such_name = 3,
  not_implemented = 4,
  refused = 5,
  bad_version = 16
};

/// "web", "service", "rollcall".
using DnsName = std::vector<std::string>;

/// "web.service.rollcall", without a dot at its end.
std::string to_text(const DnsName& name);
/// Nothing: it is no name; a dot at its end may be there or not.
std::optional<DnsName> parse_dns_name(std::string_view text);

struct DnsQuery {
  std::uint16_t id = 0;
  bool wants_recursion = false;
  /// To be repeated in the answer: the opcode, in its place among the flags, and the DO bit.
  std::uint16_t opcode = 0;
  bool wants_dnssec = false;
  DnsCode code = DnsCode::no_error;  // else it is to be refused with this
  DnsName name;
  DnsType type{};
  /// The question as it stands in the message, to be repeated; empty where it cannot be read.
  Bytes question;
  /// The longest datagram that the client takes, if it says so (EDNS).
  std::optional<std::size_t> datagram_max;
};

/// Nothing: it is no query at all, and has no answer.
std::optional<DnsQuery> read_dns_query(Bytes message);

/// Writes one answer.
///
/// Order:  all answers, then what is added to them (additional()), then finish().
/// Limits: records that have no room any more are left out, and finish() marks the answer as cut.
class DnsWriter {
 public:
  static constexpr std::size_t bytes_max = 65'535;
  /// The shortest datagram that everybody takes.
  static constexpr std::size_t datagram_bytes_min = 512;

  /// Into `out`, which is as long as the answer may be, and at least datagram_bytes_min.
  DnsWriter(std::span<std::byte> out, const DnsQuery& query, std::uint32_t ttl);

  // Of the question's name. Each returns false where there was no room.
  bool address(const Address& address);
  /// Of type cname, ptr or ns.
  bool host(DnsType type, const DnsName& target);
  bool text(std::string_view text);
  bool service(std::uint16_t weight, std::uint16_t port, const DnsName& target);
  bool soa(const DnsName& zone, std::uint32_t serial);

  [[nodiscard]] bool has_answers() const { return answers_ > 0 || is_cut_; }

  /// The address of a service's host; the service that was written first has number 0. Omitted if
  /// there is no room.
  void additional(std::size_t service, const Address& address);
  /// The authority record of an empty answer. The question's name must be in the zone.
  void authority(const DnsName& zone, std::uint32_t serial);

  /// What had room is a usable answer, so it is not marked as cut.
  void accept_part() { is_cut_ = is_cut_ && answers_ == 0; }

  /// How long the answer is.
  std::size_t finish(DnsCode code);

 private:
  void number16(std::uint16_t value);
  void number32(std::uint32_t value);
  void bytes(Bytes bytes);
  void label(std::string_view text);
  void name(const DnsName& name);
  void address_data(const Address& address);
  void begin(DnsType type);
  void begin(DnsType type, std::uint16_t owner);
  bool end(std::uint16_t& count);
  bool end_answer();
  void soa_data(const DnsName& zone, std::uint32_t serial);

  std::span<std::byte> out_;
  DnsQuery query_;
  std::uint32_t ttl_;
  std::size_t size_ = 0;
  std::size_t limit_ = 0;   // what is left for records
  std::size_t record_ = 0;  // where the present one begins
  std::size_t data_ = 0;    // and its data
  bool is_too_long_ = false;
  bool is_cut_ = false;
  std::uint16_t answers_ = 0;
  std::uint16_t authorities_ = 0;
  std::uint16_t additionals_ = 0;
  std::vector<std::uint16_t> targets_;  // where the names of the services' hosts stand
};

}  // namespace rollcall::discovery
