// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/coordinator/history_recall.hpp"

#include <algorithm>
#include <utility>

namespace rollcall::consensus {
namespace {

/// Also ends the search at the view that created the group.
void search_page(const registry::History& page, registry::HistorySearch& search) {
  std::vector<Bytes> found;
  page.search(search, found);
  if (found.empty() || search.is_over()) return;
  const registry::ViewDelta oldest = registry::decode_delta(found.back());
  search.has_gap = !oldest.joined.empty() && oldest.joined.front().standing == 1;
}

}  // namespace

void HistoryRecall::add(RequestToken token, registry::HistorySearch search, Instant until,
                        const Moment& moment) {
  const registry::History& recent = moment.registry.history();
  search_page(recent, search);
  if (search.is_over() || recent.size() == 0) {
    moment.effects.emplace_back(ReadAnswered{.token = token});
    return;
  }
  // Each page that arrives is searched for all of them at once.
  constexpr std::size_t readers_max = 4096;
  if (readers_.size() >= readers_max) {
    moment.effects.emplace_back(ReadAnswered{token, std::unexpected(RequestFailure::overloaded)});
    return;
  }
  for (const registry::History& page : pages_) search_page(page, search);
  if (!walk_) walk_.emplace(recent.begins_after());
  if (readers_.empty()) walk_->forgive();
  readers_.push_back({token, std::move(search), until});
}

void HistoryRecall::on_reply(const HistoryReply& reply) {
  auto page = walk_ ? walk_->on_reply(reply) : std::nullopt;
  if (!page) return;
  for (Reader& reader : readers_) search_page(*page, reader.search);
  pages_.push_back(std::move(*page));
}

void HistoryRecall::on_archived(const registry::HistoryPage& page) {
  if (!walk_) return;
  added_bytes_ += page.deltas.size();
  if (readers_.empty() && added_bytes_ > registry::history_bytes_max) return drop_pages();
  if (auto newest = registry::History::read(page.deltas, page.upto)) {
    pages_.insert(pages_.begin(), std::move(*newest));
  }
}

void HistoryRecall::on_reset(const Moment& moment) {
  drop_pages();
  for (Reader& reader : std::exchange(readers_, {})) {
    const registry::Group* const group = moment.registry.find(reader.search.group);
    reader.search.wanted = group == nullptr ? 0 : group->number();
    add(reader.token, std::move(reader.search), reader.until, moment);
  }
}

void HistoryRecall::advance(HistorySources& sources, const Moment& moment) {
  if (readers_.empty() || !walk_) {
    if (due_ <= moment.now) drop_pages();
    return;
  }
  const bool needs_more =
      std::ranges::any_of(readers_, [](const Reader& one) { return !one.search.is_over(); });
  const bool is_fetching = needs_more && walk_->advance(sources, moment);
  const bool has_all = !is_fetching && (walk_->is_complete() || walk_->denials() > 0);
  due_ = moment.now + Timing::history_linger;
  std::erase_if(readers_, [&](const Reader& reader) {
    if (reader.search.is_over() || has_all) {
      moment.effects.emplace_back(ReadAnswered{.token = reader.token});
    } else if (!is_fetching || reader.until <= moment.now) {
      moment.effects.emplace_back(
          ReadAnswered{reader.token, std::unexpected(RequestFailure::timeout)});
    } else {
      due_ = std::min(due_, reader.until);
      return false;
    }
    return true;
  });
}

Instant HistoryRecall::next_deadline() const {
  return readers_.empty() || !walk_ ? due_ : std::min(due_, walk_->next_deadline());
}

void HistoryRecall::drop_pages() {
  walk_.reset();
  pages_ = std::vector<registry::History>();
  added_bytes_ = 0;
  due_ = never;
}

}  // namespace rollcall::consensus
