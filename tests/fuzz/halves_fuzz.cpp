// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

/// Whatever pieces came over a QUIC link before, the next datagram arrives whole.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>

#include "base/check.hpp"
#include "embedded/runtime/quic/halves.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using rollcall::runtime::Halves;
  const rollcall::Bytes all = std::as_bytes(std::span(data, size));
  Halves receiver;
  for (rollcall::Bytes rest = all; !rest.empty();) {
    const std::size_t length = std::min(rest.size() - 1, 5 * std::to_integer<std::size_t>(rest[0]));
    const auto joined = receiver.join(rest.subspan(1, length));
    ROLLCALL_CHECK(!joined || joined->size() <= 2 * Halves::whole_max);
    rest = rest.subspan(1 + length);
  }
  if (all.empty() || all.size() > 2 * Halves::whole_max) return 0;
  std::optional<rollcall::ByteVector> whole;
  for (const rollcall::ByteVector& piece : Halves().split(all)) whole = receiver.join(piece);
  ROLLCALL_CHECK(whole && std::ranges::equal(*whole, all));
  return 0;
}
