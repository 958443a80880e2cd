// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/discovery/dns_message.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <arpa/nameser.h>

#include "base/check.hpp"
#include "base/phrases.hpp"

namespace rollcall::discovery {
namespace {

constexpr std::size_t header_bytes = 12;
constexpr std::size_t question_fixed_bytes = 4;  // type and class, behind the name
constexpr std::size_t opt_bytes = 11;
constexpr std::size_t label_bytes_max = 63;
constexpr std::size_t name_bytes_max = 255;
constexpr std::uint16_t pointer_mark = 0xC000;
constexpr std::uint16_t pointer_max = 0x3FFF;
constexpr std::uint16_t question_name = header_bytes;
constexpr std::size_t text_bytes_max = 255;
/// The longest query that this server takes.
constexpr std::uint16_t datagram_bytes_taken = 1232;

// Bits of the header's second word.
constexpr std::uint16_t is_answer = 0x8000;
constexpr std::uint16_t opcode_bits = 0x7800;
constexpr std::uint16_t is_authority = 0x0400;
constexpr std::uint16_t is_cut_bit = 0x0200;
constexpr std::uint16_t wants_recursion_bit = 0x0100;

// How long secondary servers wait, which there are none of.
constexpr std::uint32_t soa_refresh = 3600;
constexpr std::uint32_t soa_retry = 600;
constexpr std::uint32_t soa_expire = 86'400;

const unsigned char* raw(Bytes bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.data());
}

/// The labels of the question's name, and how many bytes it takes. Nothing: it is malformed.
struct UnpackedName {
  DnsName labels;
  std::size_t bytes = 0;
};
std::optional<UnpackedName> unpack_question(const ns_msg& message) {
  std::array<unsigned char, NS_MAXCDNAME> bytes{};
  const int taken = ns_name_unpack(ns_msg_base(message), ns_msg_end(message),
                                   ns_msg_base(message) + header_bytes, bytes.data(), bytes.size());
  if (taken <= 0) return std::nullopt;
  UnpackedName name{.labels = {}, .bytes = static_cast<std::size_t>(taken)};
  std::size_t at = 0;
  for (; bytes.at(at) != 0; at += bytes.at(at) + std::size_t{1}) {
    name.labels.emplace_back(reinterpret_cast<const char*>(&bytes.at(at + 1)), bytes.at(at));
  }
  // The first name of a message has nothing to point to.
  return name.bytes == at + 1 ? std::optional(std::move(name)) : std::nullopt;
}

void read_question(ns_msg& message, Bytes bytes, DnsQuery& query) {
  ns_rr question{};
  auto name = unpack_question(message);
  if (!name || ns_parserr(&message, ns_s_qd, 0, &question) != 0) {
    query.code = DnsCode::malformed;
    return;
  }
  query.name = std::move(name->labels);
  query.type = static_cast<DnsType>(ns_rr_type(question));
  query.question = bytes.subspan(header_bytes, name->bytes + question_fixed_bytes);
  const bool is_transfer = question.type == ns_t_axfr || question.type == ns_t_ixfr;
  if (ns_rr_class(question) != ns_c_in || is_transfer) query.code = DnsCode::refused;
}

void read_options(ns_msg& message, DnsQuery& query) {
  for (int i = 0; i < ns_msg_count(message, ns_s_ar); ++i) {
    ns_rr record{};
    if (ns_parserr(&message, ns_s_ar, i, &record) != 0) {
      query.code = DnsCode::malformed;
      return;
    }
    if (ns_rr_type(record) != static_cast<int>(DnsType::opt)) continue;
    query.datagram_max = std::max<std::size_t>(ns_rr_class(record), DnsWriter::datagram_bytes_min);
    const std::uint32_t version = (ns_rr_ttl(record) >> 16U) & 0xFFU;
    query.wants_dnssec = (ns_rr_ttl(record) & NS_OPT_DNSSEC_OK) != 0;
    if (version != 0) query.code = DnsCode::bad_version;
  }
}

}  // namespace

std::string to_text(const DnsName& name) {
  return joined(name, ".");
}

std::optional<DnsName> parse_dns_name(std::string_view text) {
  if (text.ends_with('.')) text.remove_suffix(1);
  if (text.empty() || text.size() + 2 > name_bytes_max) return std::nullopt;
  DnsName name;
  for (std::size_t begin = 0; begin <= text.size();) {
    const std::size_t end = std::min(text.find('.', begin), text.size());
    if (end == begin || end - begin > label_bytes_max) return std::nullopt;
    name.emplace_back(text.substr(begin, end - begin));
    begin = end + 1;
  }
  return name;
}

std::optional<DnsQuery> read_dns_query(Bytes message) {
  if (message.size() < header_bytes) return std::nullopt;
  const unsigned char* const head = raw(message);
  const auto flags = static_cast<std::uint16_t>(ns_get16(head + 2));
  if ((flags & is_answer) != 0) return std::nullopt;  // to answer an answer could go on for ever
  DnsQuery query;
  query.id = static_cast<std::uint16_t>(ns_get16(head));
  query.wants_recursion = (flags & wants_recursion_bit) != 0;
  query.opcode = flags & opcode_bits;
  ns_msg parsed{};
  if (ns_initparse(head, static_cast<int>(message.size()), &parsed) != 0 ||
      ns_msg_count(parsed, ns_s_qd) != 1) {
    query.code = DnsCode::malformed;
    return query;
  }
  if (ns_msg_getflag(parsed, ns_f_opcode) != ns_o_query) {
    query.code = DnsCode::not_implemented;
    return query;
  }
  read_question(parsed, message, query);
  read_options(parsed, query);
  return query;
}

// --- Writing -------------------------------------------------------------------------------------

DnsWriter::DnsWriter(std::span<std::byte> out, const DnsQuery& query, std::uint32_t ttl)
    : out_(out),
      query_(query),
      ttl_(ttl),
      limit_(out.size() - (query.datagram_max ? opt_bytes : 0)) {
  ROLLCALL_CHECK(out.size() >= datagram_bytes_min);
  size_ = header_bytes;
  std::ranges::copy(query.question, out_.begin() + header_bytes);
  size_ += query.question.size();
}

void DnsWriter::number16(std::uint16_t value) {
  if (size_ + sizeof value > limit_) {
    is_too_long_ = true;
    return;
  }
  out_[size_++] = static_cast<std::byte>(value >> 8U);
  out_[size_++] = static_cast<std::byte>(value & 0xFFU);
}

void DnsWriter::number32(std::uint32_t value) {
  number16(static_cast<std::uint16_t>(value >> 16U));
  number16(static_cast<std::uint16_t>(value & 0xFFFFU));
}

void DnsWriter::bytes(Bytes bytes) {
  if (size_ + bytes.size() > limit_) {
    is_too_long_ = true;
    return;
  }
  std::ranges::copy(bytes, out_.begin() + static_cast<std::ptrdiff_t>(size_));
  size_ += bytes.size();
}

void DnsWriter::label(std::string_view text) {
  const auto size = static_cast<std::byte>(text.size());
  bytes(Bytes(&size, 1));
  bytes(as_bytes(text));
}

void DnsWriter::name(const DnsName& name) {
  for (const std::string& text : name) label(text);
  label({});
}

void DnsWriter::begin(DnsType type) {
  begin(type, static_cast<std::uint16_t>(pointer_mark | question_name));
}

void DnsWriter::begin(DnsType type, std::uint16_t owner) {
  record_ = size_;
  is_too_long_ = false;
  number16(owner);
  number16(static_cast<std::uint16_t>(type));
  number16(ns_c_in);
  number32(ttl_);
  number16(0);  // the length of what follows, known at the end
  data_ = size_;
}

/// A record that has no room is taken back whole.
bool DnsWriter::end(std::uint16_t& count) {
  if (is_too_long_) {
    size_ = record_;
    return false;
  }
  const std::size_t length = size_ - data_;
  out_[data_ - 2] = static_cast<std::byte>(length >> 8U);
  out_[data_ - 1] = static_cast<std::byte>(length & 0xFFU);
  ++count;
  return true;
}

bool DnsWriter::end_answer() {
  const bool has_room = end(answers_);
  is_cut_ = is_cut_ || !has_room;
  return has_room;
}

void DnsWriter::address_data(const Address& address) {
  const Bytes ip = std::as_bytes(std::span(address.ip));
  bytes(address.is_v4() ? ip.subspan(Address::v4_prefix.size()) : ip);
}

bool DnsWriter::address(const Address& address) {
  begin(address.is_v4() ? DnsType::a : DnsType::aaaa);
  address_data(address);
  return end_answer();
}

bool DnsWriter::host(DnsType type, const DnsName& target) {
  begin(type);
  name(target);
  return end_answer();
}

bool DnsWriter::text(std::string_view text) {
  begin(DnsType::txt);
  label(text.substr(0, text_bytes_max));
  return end_answer();
}

bool DnsWriter::service(std::uint16_t weight, std::uint16_t port, const DnsName& target) {
  begin(DnsType::srv);
  number16(1);  // priority
  number16(weight);
  number16(port);
  const std::size_t place = size_;
  name(target);  // as it is: RFC 2782 does not let it be compressed
  if (!end_answer()) return false;
  targets_.push_back(place <= pointer_max ? static_cast<std::uint16_t>(place) : std::uint16_t{0});
  return true;
}

void DnsWriter::soa_data(const DnsName& zone, std::uint32_t serial) {
  DnsName server = zone;
  server.insert(server.begin(), "ns");
  DnsName mailbox = zone;
  mailbox.insert(mailbox.begin(), "hostmaster");
  name(server);
  name(mailbox);
  number32(serial);
  number32(soa_refresh);
  number32(soa_retry);
  number32(soa_expire);
  number32(ttl_);  // of answers that say that there is nothing
}

bool DnsWriter::soa(const DnsName& zone, std::uint32_t serial) {
  begin(DnsType::soa);
  soa_data(zone, serial);
  return end_answer();
}

void DnsWriter::authority(const DnsName& zone, std::uint32_t serial) {
  // The zone's name ends the question's.
  std::size_t zone_bytes = 1;
  for (const std::string& label : zone) zone_bytes += label.size() + 1;
  const std::size_t name_bytes = query_.question.size() - question_fixed_bytes;
  const std::size_t place = question_name + name_bytes - zone_bytes;
  begin(DnsType::soa, static_cast<std::uint16_t>(pointer_mark | place));
  soa_data(zone, serial);
  end(authorities_);
}

void DnsWriter::additional(std::size_t service, const Address& address) {
  if (service >= targets_.size() || targets_[service] == 0) return;
  begin(address.is_v4() ? DnsType::a : DnsType::aaaa,
        static_cast<std::uint16_t>(pointer_mark | targets_[service]));
  address_data(address);
  end(additionals_);
}

std::size_t DnsWriter::finish(DnsCode code) {
  const auto full_code = static_cast<unsigned>(code);
  if (query_.datagram_max) {
    limit_ = out_.size();
    constexpr std::byte root{0};
    bytes(Bytes(&root, 1));
    number16(static_cast<std::uint16_t>(DnsType::opt));
    number16(datagram_bytes_taken);
    number16(static_cast<std::uint16_t>((full_code >> 4U)
                                        << 8U));  // the upper bits of the code, and version 0
    number16(query_.wants_dnssec ? NS_OPT_DNSSEC_OK : 0);
    number16(0);
    ++additionals_;
  }
  const std::size_t size = std::exchange(size_, 0);
  std::uint16_t flags = is_answer | query_.opcode;
  if (code == DnsCode::no_error || code == DnsCode::no_such_name) flags |= is_authority;
  if (is_cut_) flags |= is_cut_bit;
  if (query_.wants_recursion) flags |= wants_recursion_bit;
  number16(query_.id);
  number16(static_cast<std::uint16_t>(flags | (full_code & 0xFU)));
  number16(query_.question.empty() ? 0 : 1);
  number16(answers_);
  number16(authorities_);
  number16(additionals_);
  return size;
}

}  // namespace rollcall::discovery
