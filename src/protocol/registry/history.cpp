// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/registry/history.hpp"

#include <algorithm>

#include "protocol/registry/member_codec.hpp"

namespace rollcall::registry {
namespace {

std::uint16_t short_hash(std::string_view group) {
  return static_cast<std::uint16_t>(hash_bytes(group));
}

}  // namespace

ViewDelta decode_delta(Bytes delta) {
  Reader in(delta);
  return read_delta(in);
}

std::optional<History> History::read(Bytes deltas, std::uint64_t upto) {
  History history(of_clients);
  history.buffer_.reserve(deltas.size());
  std::uint64_t last = 1;
  for (Reader in(deltas); in.left() > 0;) {
    const ViewDelta delta = read_delta(in);
    if (!in.is_good() || delta.index < last) return std::nullopt;
    last = delta.index;
    if (delta.index <= upto) history.append(delta);
  }
  if (history.size() == 0) return std::nullopt;
  return history;
}

void History::append(const ViewDelta& delta) {
  entries_.push_back({.offset = dropped_bytes_ + buffer_.size(),
                      .index = delta.index,
                      .content_bytes = static_cast<std::uint32_t>(content_bytes(delta)),
                      .group_hash = short_hash(delta.group),
                      .is_promotion = delta.promoted != 0});
  content_bytes_ += entries_.back().content_bytes;
  Writer out(buffer_);
  write(out, delta);
  while (size() > 1 && (size() > limits_.views_max || content_bytes_ > limits_.bytes_max)) {
    forget_oldest(1);
  }
}

void History::forget_oldest(std::size_t count) {
  for (; count > 0; --count) {
    content_bytes_ -= entries_.front().content_bytes;
    entries_.pop_front();
  }
  const std::size_t unused = buffer_.size() - encoded().size();
  if (unused < buffer_.size() / 4) return;
  buffer_.erase(buffer_.begin(), buffer_.begin() + static_cast<std::ptrdiff_t>(unused));
  dropped_bytes_ += unused;
  if (buffer_.size() < buffer_.capacity() / 8) buffer_.shrink_to_fit();
}

Bytes History::between(std::size_t first, std::size_t end) const {
  const auto offset = [this](std::size_t position) {
    return position == size() ? buffer_.size() : entries_[position].offset - dropped_bytes_;
  };
  return Bytes(buffer_).subspan(offset(first), offset(end) - offset(first));
}

bool History::splits_command(std::size_t position) const {
  return position > 0 && position < size() &&
         entries_[position - 1].index == entries_[position].index;
}

void History::search(HistorySearch& search, std::vector<Bytes>& found) const {
  const std::uint16_t hash = short_hash(search.group);
  for (std::size_t end = size(); end > 0 && !search.is_over(); --end) {
    if (entries_[end - 1].group_hash != hash) continue;
    const Bytes delta = between(end - 1, end);
    Reader in(delta);
    if (in.text(UINT16_MAX) != search.group) continue;
    search.has_gap = in.word<std::uint64_t>() != search.wanted;
    if (search.has_gap) return;
    found.push_back(delta);
    --search.wanted;
  }
}

HistoryPage History::page_before(std::uint64_t upto, std::size_t bytes) const {
  const auto end = static_cast<std::size_t>(
      std::ranges::upper_bound(entries_, upto, {}, &Entry::index) - entries_.begin());
  std::size_t first = end;
  while (first > 0 && (between(first, end).size() < bytes || splits_command(first))) --first;
  return {.after = first == end ? upto : entries_[first].index - 1,
          .upto = upto,
          .views = end - first,
          .deltas = SharedBytes(between(first, end))};
}

std::optional<HistoryPage> History::take_oldest(std::size_t bytes) {
  if (encoded().size() < 2 * bytes) return std::nullopt;
  std::size_t end = 1;
  while (between(0, end).size() < bytes || splits_command(end)) ++end;
  if (between(end, size()).size() < bytes) return std::nullopt;
  HistoryPage page{.after = begins_after(),
                   .upto = entries_[end].index - 1,
                   .views = end,
                   .deltas = SharedBytes(between(0, end))};
  forget_oldest(end);
  return page;
}

bool History::has_promotion() const {
  return std::ranges::any_of(entries_, &Entry::is_promotion);
}

}  // namespace rollcall::registry
