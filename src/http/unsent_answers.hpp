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

  explicit UnsentAnswers(std::size_t bytes_max) : bytes_max_(bytes_max) {}

  /// Returns false if the body must not be sent. It counts for as long as it exists.
  bool admit(const Body& body) {
    constexpr std::size_t small_bytes = std::size_t{64} << 10U;
    if (!body || body->size() <= small_bytes || sizes_.contains(body)) return true;
    std::erase_if(sizes_, [](const auto& one) { return one.first.expired(); });
    std::size_t bytes = 0;
    for (const auto& [held, size] : sizes_) bytes += size;
    if (bytes >= bytes_max_) return false;
    sizes_.emplace(body, body->capacity());
    return true;
  }

 private:
  std::size_t bytes_max_;
  std::map<Body::weak_type, std::size_t, std::owner_less<>> sizes_;
};

}  // namespace rollcall::http
