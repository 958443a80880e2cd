// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/handlers/handler_order.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "daemon/agent/handlers/handler_trigger.hpp"

namespace rollcall::agent {

bool HandlerOrder::add(ChainId chain, const Event& event) {
  std::deque<Entry>& waiting = queues_[chain].waiting;
  waiting.push_back(
      {event.index, event.type, is_member_event(event.type) ? event.member.name : ""});
  if (waiting.size() <= waiting_max_) return true;
  waiting.pop_front();
  return false;
}

HandlerOrder::Earliest HandlerOrder::unfinished_by_others(ChainId chain) const {
  Earliest earliest;
  const auto note = [&](const Entry& entry) {
    if (entry.member.empty()) return;
    auto& index = earliest[entry.member].try_emplace(entry.type, entry.index).first->second;
    index = std::min(index, entry.index);
  };
  for (const auto& [other, queue] : queues_) {
    if (other == chain) continue;
    std::ranges::for_each(queue.running, note);
    std::ranges::for_each(queue.waiting, note);
  }
  return earliest;
}

std::vector<std::uint64_t> HandlerOrder::take(ChainId chain) {
  Queue& queue = queues_[chain];
  if (queue.waiting.empty()) return {};
  Earliest unfinished = unfinished_by_others(chain);
  std::set<std::string> held_members;
  std::vector<std::uint64_t> indexes;
  for (Entry& entry : std::exchange(queue.waiting, {})) {
    const auto comes_first = [&](const auto& other) {
      return other.first != entry.type && other.second < entry.index;
    };
    if (std::ranges::any_of(unfinished[entry.member], comes_first)) {
      held_members.insert(entry.member);
    }
    if (held_members.contains(entry.member) || indexes.size() == batch_max) {
      queue.waiting.push_back(std::move(entry));
    } else {
      indexes.push_back(entry.index);
      queue.running.push_back(std::move(entry));
    }
  }
  queue.is_held_back = !queue.waiting.empty();
  return indexes;
}

std::vector<HandlerOrder::ChainId> HandlerOrder::held_back() const {
  std::vector<ChainId> chains;
  for (const auto& [chain, queue] : queues_) {
    if (queue.is_held_back) chains.push_back(chain);
  }
  return chains;
}

}  // namespace rollcall::agent
