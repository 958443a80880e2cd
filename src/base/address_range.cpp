// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/address_range.hpp"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "base/numbers.hpp"

namespace rollcall {
namespace {

constexpr unsigned bits_of_byte = 8;
constexpr unsigned address_bits = 128;
constexpr unsigned v4_prefix_bits = 96;

/// The address without the bits behind the prefix.
Address beginning(Address address, unsigned prefix_bits) {
  address.port = 0;
  for (unsigned i = 0; i < address.ip.size(); ++i) {
    const unsigned kept =
        std::clamp(prefix_bits, i * bits_of_byte, (i + 1) * bits_of_byte) - i * bits_of_byte;
    address.ip.at(i) &= static_cast<std::uint8_t>(0xFF00U >> kept);
  }
  return address;
}

}  // namespace

bool AddressRange::contains(const Address& address) const {
  return beginning(address, prefix_bits) == first;
}

std::optional<AddressRange> parse_range(std::string_view text) {
  const std::size_t slash = std::min(text.find('/'), text.size());
  const std::string_view host = text.substr(0, slash);
  const bool is_v6 = host.contains(':');
  const auto address =
      parse_address(is_v6 ? "[" + std::string(host) + "]:0" : std::string(host) + ":0");
  if (!address) return std::nullopt;
  AddressRange range{.first = *address, .prefix_bits = address_bits};
  if (slash < text.size()) {
    const auto bits = parse_number<unsigned>(text.substr(slash + 1));
    const unsigned before = is_v6 ? 0 : v4_prefix_bits;
    if (!bits || *bits > address_bits - before) return std::nullopt;
    range.prefix_bits = *bits + before;
  }
  if (range.first != beginning(range.first, range.prefix_bits)) return std::nullopt;
  return range;
}

std::string to_text(const AddressRange& range) {
  std::string host = ip_text(range.first);
  if (range.prefix_bits == address_bits) return host;
  const bool is_v4 = range.first.is_v4() && range.prefix_bits >= v4_prefix_bits;
  return host + "/" + std::to_string(range.prefix_bits - (is_v4 ? v4_prefix_bits : 0));
}

std::optional<AllowList> AllowList::parse(const std::vector<std::string>& ranges) {
  std::vector<AddressRange> parsed;
  for (const std::string& text : ranges) {
    const auto range = parse_range(text);
    if (!range) return std::nullopt;
    parsed.push_back(*range);
  }
  return AllowList(std::move(parsed));
}

bool AllowList::allows(const Address& address) const {
  return ranges_.empty() || std::ranges::any_of(ranges_, [&address](const AddressRange& range) {
           return range.contains(address);
         });
}

}  // namespace rollcall
