// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <string>

namespace rollcall::http {

/// Bounds the memory in large answers that clients have not taken yet. A shared body counts once.
///
/// Threads: the server's.
class UnsentAnswers {
 public:
  using Body = std::shared_ptr<const std::string>;

  /// An answer of up to `small_bytes` is always sent.
  UnsentAnswers(std::size_t bytes_max, std::size_t small_bytes)
      : bytes_max_(bytes_max),
        small_bytes_(small_bytes) {}

  /// Returns false if the body must not be sent. It counts for as long as it exists.
  bool admit(const Body& body) {
    if (!body || body->size() <= small_bytes_ || sizes_.contains(body)) return true;
    std::erase_if(sizes_, [](const auto& one) { return one.first.expired(); });
    std::size_t bytes = 0;
    for (const auto& [held, size] : sizes_) bytes += size;
    if (bytes >= bytes_max_) return false;
    sizes_.emplace(body, body->capacity());
    return true;
  }

 private:
  std::size_t bytes_max_;
  std::size_t small_bytes_;
  std::map<Body::weak_type, std::size_t, std::owner_less<>> sizes_;
};

}  // namespace rollcall::http
