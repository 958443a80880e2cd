// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <type_traits>
#include <utility>

namespace rollcall {

/// An allocator that keeps a container's freed nodes for its next ones. It suits tables of requests
/// in progress, which fill and empty in bursts that are longer than malloc's own cache.
template <class Node>
class Recycler {
 public:
  using value_type = Node;                 // NOLINT(readability-identifier-naming)
  using is_always_equal = std::true_type;  // NOLINT(readability-identifier-naming)

  Recycler() = default;
  // The spare nodes stay with the original.
  Recycler(const Recycler& /*other*/) noexcept {}
  template <class Other>
  explicit Recycler(const Recycler<Other>& /*other*/) noexcept {}
  Recycler& operator=(const Recycler&) = delete;
  ~Recycler() {
    while (first_ != nullptr) std::allocator<Node>().deallocate(allocate(1), 1);
  }

  Node* allocate(std::size_t count) {
    if (count != 1 || first_ == nullptr) return std::allocator<Node>().allocate(count);
    --spares_;
    void* const memory = std::exchange(first_, first_->next);
    return static_cast<Node*>(memory);
  }
  void deallocate(Node* node, std::size_t count) {
    static_assert(sizeof(Node) >= sizeof(Spare));
    if (count != 1 || spares_ == spares_max) return std::allocator<Node>().deallocate(node, count);
    ++spares_;
    void* const memory = node;
    first_ = std::construct_at(static_cast<Spare*>(memory), Spare{first_});
  }

  bool operator==(const Recycler& /*other*/) const { return true; }

 private:
  static constexpr std::size_t spares_max = 256;
  struct Spare {
    Spare* next;
  };

  Spare* first_ = nullptr;
  std::size_t spares_ = 0;
};

template <class Key, class Value>
using RecyclingMap = std::map<Key, Value, std::less<>, Recycler<std::pair<const Key, Value>>>;
template <class Key>
using RecyclingSet = std::set<Key, std::less<>, Recycler<Key>>;

}  // namespace rollcall
