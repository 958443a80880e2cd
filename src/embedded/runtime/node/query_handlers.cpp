// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/node/query_handlers.hpp"

#include <atomic>
#include <utility>

namespace rollcall::runtime {
namespace {

std::string too_long(std::size_t bytes) {
  return "its answer has " + std::to_string(bytes) + " bytes; allowed: at most " +
         std::to_string(QueryHandlers::answer_bytes_max);
}

/// Lets through the first answer, if it is not too long.
AnswerQuery once(AnswerQuery answer) {
  const auto is_answered = std::make_shared<std::atomic<bool>>(false);
  return [is_answered, answer = std::move(answer)](const auto& result) {
    if (is_answered->exchange(true)) return;
    const std::size_t bytes = result ? result->size() : result.error().size();
    if (bytes <= QueryHandlers::answer_bytes_max) return answer(result);
    answer(std::unexpected(too_long(bytes)));
  };
}

/// Refuses parts that are too long, and fails the answer if its source throws.
class CheckedSource final : public AnswerSource {
 public:
  explicit CheckedSource(std::unique_ptr<AnswerSource> source) : source_(std::move(source)) {}

  void next(GivePart give) override {
    const auto is_given = std::make_shared<std::atomic<bool>>(false);
    const GivePart give_once =
        [is_given, give = std::move(give)](const std::expected<AnswerPart, std::string>& part) {
          if (is_given->exchange(true)) return;
          const std::size_t bytes = part ? part->text.size() : part.error().size();
          if (bytes <= QueryHandlers::answer_bytes_max) return give(part);
          give(std::unexpected(too_long(bytes)));
        };
    bool has_returned = false;
    io::call_shielded([&] {
      source_->next(give_once);
      has_returned = true;
    });
    if (!has_returned) give_once(std::unexpected("its handler threw an exception"));
  }

 private:
  std::unique_ptr<AnswerSource> source_;
};

}  // namespace

template <class Any>
Subscription QueryHandlers::keep(Slots<Any>& slots, const std::string& name,
                                 std::shared_ptr<Any> slot) {
  const std::lock_guard lock(mutex_);
  std::erase_if(slots, [](const auto& one) { return one.second.expired(); });
  slots[name] = slot;
  return Subscription(io::end_on_release(std::move(slot)));
}

/// Null where nobody answers, or does so no longer.
template <class Any>
std::shared_ptr<Any> QueryHandlers::find(const Slots<Any>& slots, const std::string& name) {
  const std::lock_guard lock(mutex_);
  const auto at = slots.find(name);
  const auto slot = at == slots.end() ? nullptr : at->second.lock();
  return slot && !slot->has_ended() ? slot : nullptr;
}

Subscription QueryHandlers::add(const std::string& name, QueryHandler handler) {
  return keep(slots_, name, std::make_shared<Slot>(std::move(handler)));
}

bool QueryHandlers::ask(const ReceivedQuery& query, AnswerQuery answer) {
  std::shared_ptr<Slot> slot = find(slots_, query.name);
  if (!slot && !query.name.starts_with("rollcall-")) slot = find(slots_, "*");
  if (!slot) return false;
  slot->call(query, once(std::move(answer)));
  return true;
}

Subscription QueryHandlers::add_in_parts(const std::string& name, PartsHandler handler) {
  return keep(parts_slots_, name,
              std::make_shared<PartsSlot>(
                  [handler = std::move(handler)](const ReceivedQuery& query,
                                                 std::unique_ptr<AnswerSource>& source) {
                    source = handler(query);
                  }));
}

std::unique_ptr<AnswerSource> QueryHandlers::open(const ReceivedQuery& query) {
  std::unique_ptr<AnswerSource> source;
  if (const auto slot = find(parts_slots_, query.name)) slot->call(query, source);
  return source ? std::make_unique<CheckedSource>(std::move(source)) : nullptr;
}

}  // namespace rollcall::runtime
