// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/coordinator/history_archive.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "protocol/consensus/raft/config.hpp"

namespace rollcall::consensus {
namespace {

/// Only a command far larger than any that a leader makes can overfill a page.
bool fits_a_frame(const registry::HistoryPage& page) {
  return page.deltas.size() <= raft::Config::payload_bytes_max;
}

}  // namespace

bool HistoryArchive::on_status(const LogStatus& status) {
  const bool is_learner = status.role == "learner";
  if (status.log == sources_.log && status.voters == voters_ && is_learner == is_learner_) {
    return false;
  }
  sources_.log = status.log;
  is_learner_ = is_learner;
  if (status.voters != voters_) former_voters_ = std::exchange(voters_, status.voters);
  return true;
}

void HistoryArchive::on_picture(const ClusterPicture& picture, const Moment& moment) {
  const auto can_serve = [&picture](const std::string& name) {
    const Peer* const peer = picture.peer(name);
    return peer != nullptr && peer->takes_part && peer->is_live();
  };
  sources_.voters.clear();
  std::ranges::copy_if(voters_, std::back_inserter(sources_.voters), can_serve);
  // Its own disk comes first. Then each member has its own order, which spreads the load.
  std::ranges::sort(sources_.voters, {}, [this](const std::string& name) {
    return name == sources_.self ? 0 : hash_bytes(name, hash_bytes(sources_.self));
  });
  for (const std::string& name : former_voters_) {
    if (can_serve(name) && !std::ranges::contains(voters_, name)) sources_.voters.push_back(name);
  }
  const bool stores = is_learner_ || std::ranges::count(voters_, sources_.self) > 0;
  if (std::exchange(stores_, stores) != stores) restart_backfill(moment);
}

void HistoryArchive::shorten(registry::History& history, const Moment& moment) {
  if (voters_.empty()) return;
  while (auto page = history.take_oldest(page_bytes_)) {
    recall_.on_archived(*page);
    if (stores_ && fits_a_frame(*page)) moment.effects.emplace_back(StoreHistory{std::move(*page)});
  }
}

void HistoryArchive::on_reset(const Moment& moment) {
  recall_.on_reset(moment);
  recall_.advance(sources_, moment);
  restart_backfill(moment);
}

void HistoryArchive::recall(RequestToken token, registry::HistorySearch search, Instant until,
                            const Moment& moment) {
  const bool is_hopeless = search.wanted - search.after > registry::history_views_max;
  if (is_hopeless || search.group == registry::cluster_group || voters_.empty() ||
      !may_have_older(moment)) {
    moment.effects.emplace_back(ReadAnswered{.token = token});
    return;
  }
  recall_.add(token, std::move(search), until, moment);
  recall_.advance(sources_, moment);
}

/// A voter that has not come that far stays silent, because it does not know.
void HistoryArchive::on_request(const std::string& from, const HistoryRequest& request,
                                const Moment& moment) const {
  if (request.log != sources_.log || request.upto > moment.registry.index()) return;
  registry::HistoryPage page = moment.registry.history().page_before(request.upto, page_bytes_);
  if (page.views > 0 && fits_a_frame(page)) {
    moment.effects.emplace_back(
        SendToMember{from, HistoryReply{request.token, std::move(page.deltas)}});
  } else {
    moment.effects.emplace_back(LoadHistory{from, request.token, request.upto});
  }
}

void HistoryArchive::on_reply(const std::string& from, const HistoryReply& reply,
                              const Moment& moment) {
  recall_.on_reply(reply);
  if (backfill_) {
    const std::uint64_t upto = backfill_->upto();
    const auto page = backfill_->on_reply(reply);
    if (page && from != sources_.self) {
      moment.effects.emplace_back(StoreHistory{page->page_before(upto, SIZE_MAX)});
    }
  }
  on_deadline(moment);
}

void HistoryArchive::restart_backfill(const Moment& moment) {
  backfill_.reset();
  backfill_again_ = never;
  if (!stores_ || !may_have_older(moment)) return;
  backfill_.emplace(moment.registry.history().begins_after());
  advance_backfill(moment);
}

void HistoryArchive::advance_backfill(const Moment& moment) {
  if (!backfill_ || (backfill_again_ != never && moment.now < backfill_again_)) return;
  backfill_again_ = never;
  if (backfill_->advance(sources_, moment)) return;
  if (backfill_->is_complete() ||
      backfill_->denials() >= std::max(voters_.size(), sources_.voters.size())) {
    return backfill_.reset();
  }
  backfill_->forgive();
  backfill_again_ = moment.now + Timing::history_retry;
}

void HistoryArchive::on_deadline(const Moment& moment) {
  recall_.advance(sources_, moment);
  advance_backfill(moment);
}

Instant HistoryArchive::next_deadline() const {
  return std::min(
      {recall_.next_deadline(), backfill_again_, backfill_ ? backfill_->next_deadline() : never});
}

}  // namespace rollcall::consensus
