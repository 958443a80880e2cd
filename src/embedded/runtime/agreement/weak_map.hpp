// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace rollcall::runtime {

/// Finds objects by name for as long as others own them. The names of ended ones are swept when
/// the map has doubled, so that adding one costs the same however many there are.
template <class Value>
class WeakMap {
 public:
  [[nodiscard]] std::shared_ptr<Value> find(std::string_view name) const {
    const auto at = values_.find(name);
    return at == values_.end() ? nullptr : at->second.lock();
  }
  void set(const std::string& name, const std::shared_ptr<Value>& value) {
    values_[name] = value;
    if (values_.size() <= 2 * swept_size_) return;
    std::erase_if(values_, [](const auto& one) { return one.second.expired(); });
    swept_size_ = values_.size();
  }
  [[nodiscard]] std::vector<std::shared_ptr<Value>> all() const {
    std::vector<std::shared_ptr<Value>> alive;
    for (const auto& [name, value] : values_) {
      if (auto owned = value.lock()) alive.push_back(std::move(owned));
    }
    return alive;
  }
  [[nodiscard]] std::vector<std::string> names(std::size_t count_max) {
    std::vector<std::string> alive;
    for (auto at = values_.begin(); at != values_.end() && alive.size() < count_max;) {
      if (at->second.expired()) {
        at = values_.erase(at);
      } else {
        alive.push_back((at++)->first);
      }
    }
    return alive;
  }

 private:
  std::map<std::string, std::weak_ptr<Value>, std::less<>> values_;
  std::size_t swept_size_ = 0;
};

}  // namespace rollcall::runtime
