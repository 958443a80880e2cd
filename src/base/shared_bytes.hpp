// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <memory>

#include "base/bytes.hpp"
#include "base/check.hpp"

namespace rollcall {

/// Immutable bytes. Copies and parts share one buffer, and may be used on different threads.
class SharedBytes {
 public:
  SharedBytes() = default;
  explicit SharedBytes(Bytes bytes) : size_(bytes.size()) {
    if (bytes.empty()) return;
    // NOLINTNEXTLINE(*-avoid-c-arrays): this form allocates the count and the bytes together
    auto buffer = std::make_shared_for_overwrite<std::byte[]>(size_);
    std::byte* const first = buffer.get();
    std::ranges::copy(bytes, first);
    data_ = {std::move(buffer), first};
  }
  // NOLINTNEXTLINE(*-explicit-constructor): it has the same value
  SharedBytes(const ByteVector& bytes) : SharedBytes(Bytes(bytes)) {}

  /// `inside` must point into these bytes. The part keeps the whole buffer alive.
  [[nodiscard]] SharedBytes part(Bytes inside) const {
    SharedBytes shared;
    if (inside.empty()) return shared;
    ROLLCALL_CHECK(inside.data() >= begin() && inside.data() + inside.size() <= end());
    shared.data_ = {data_, inside.data()};
    shared.size_ = inside.size();
    return shared;
  }

  [[nodiscard]] const std::byte* data() const { return data_.get(); }
  [[nodiscard]] std::size_t size() const { return data_ ? size_ : 0; }
  [[nodiscard]] bool empty() const { return size() == 0; }
  [[nodiscard]] const std::byte* begin() const { return data(); }
  [[nodiscard]] const std::byte* end() const { return data() + size(); }

  friend bool operator==(const SharedBytes& a, const SharedBytes& b) {
    return as_text({a.data(), a.size()}) == as_text({b.data(), b.size()});
  }

 private:
  std::shared_ptr<const std::byte> data_;
  std::size_t size_ = 0;
};

}  // namespace rollcall
