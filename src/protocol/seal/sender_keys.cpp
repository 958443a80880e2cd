// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/seal/sender_keys.hpp"

#include <algorithm>

#include <sodium.h>

#include "protocol/seal/little_endian.hpp"

namespace rollcall::seal {

static_assert(SenderKeys::life_bytes == crypto_core_hchacha20_INPUTBYTES);
static_assert(secret_bytes == crypto_core_hchacha20_OUTPUTBYTES);

const Secret& SenderKeys::find(std::uint32_t key, const Secret& secret,
                               std::span<const std::byte, life_bytes> sender) {
  // Lives are random, so any part of one is as good as a hash.
  Entry& entry = entries_[get<std::uint64_t>(sender.data()) % kept];
  if (entry.key != key || !std::ranges::equal(entry.sender, sender)) {
    entry.key = key;
    std::ranges::copy(sender, entry.sender.begin());
    crypto_core_hchacha20(entry.secret.data(), raw(sender.data()), secret.data(), nullptr);
  }
  return entry.secret;
}

void SenderKeys::clear() {
  for (Entry& entry : entries_) {
    entry.key = 0;
    sodium_memzero(entry.secret.data(), entry.secret.size());
  }
}

}  // namespace rollcall::seal
