// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>

#include "rollcall/query.hpp"
#include "rollcall/subscription.hpp"
#include "system/io/process/callback_slot.hpp"

namespace rollcall::runtime {

/// Who answers queries on this member, by their name; the latest takes the place of others.
///
/// Threads: any.
class QueryHandlers {
 public:
  static constexpr std::size_t answer_bytes_max = std::size_t{32} << 10U;

  [[nodiscard]] Subscription add(const std::string& name, QueryHandler handler);
  /// False: nobody answers that. `answer` is called at most once, with a text that is not too long.
  bool ask(const ReceivedQuery& query, AnswerQuery answer);

  [[nodiscard]] Subscription add_in_parts(const std::string& name, PartsHandler handler);
  /// The answer in parts; null: nobody answers that so.
  [[nodiscard]] std::unique_ptr<AnswerSource> open(const ReceivedQuery& query);

 private:
  using Slot = io::CallbackSlot<const ReceivedQuery&, const AnswerQuery&>;
  using PartsSlot = io::CallbackSlot<const ReceivedQuery&, std::unique_ptr<AnswerSource>&>;
  template <class Any>
  using Slots = std::map<std::string, std::weak_ptr<Any>, std::less<>>;

  template <class Any>
  Subscription keep(Slots<Any>& slots, const std::string& name, std::shared_ptr<Any> slot);
  template <class Any>
  std::shared_ptr<Any> find(const Slots<Any>& slots, const std::string& name);

  std::mutex mutex_;
  Slots<Slot> slots_;
  Slots<PartsSlot> parts_slots_;
};

}  // namespace rollcall::runtime
