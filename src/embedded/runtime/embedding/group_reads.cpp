// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <memory>
#include <utility>

#include "embedded/lease_server/position_news.hpp"
#include "embedded/runtime/embedding/groups_copies.hpp"
#include "embedded/runtime/embedding/groups_impl.hpp"
#include "embedded/runtime/embedding/groups_requests.hpp"
#include "protocol/registry/frozen/marks.hpp"

namespace rollcall::runtime {
namespace {

/// Threads: the agreement's.
struct PositionFollower {
  void report(const AgreementLoop& loop) {
    auto position = filter.next(loop.readable_registry());
    if (position) on_news->call(*std::move(position));
  }

  lease_server::PositionFilter filter;
  std::shared_ptr<io::CallbackSlot<const election::Position&>> on_news;
};

void read_shared(AgreementLoop& loop, const std::string& group, Consistency consistency,
                 const Groups::Callback<SharedGroup::Ptr>& done) {
  constexpr std::size_t shared_members_min = 5;
  const registry::Group* const found = loop.registry().find(group);
  if (found == nullptr || found->size() < shared_members_min) {
    return share_copy(loop, group, consistency, done);
  }
  const auto copy = [&loop, group, consistency](const Groups::Callback<SharedGroup::Ptr>& copied) {
    if (consistency != Consistency::stored && !loop.read_gate().is_open()) {
      return copied(std::unexpected(closed_gate_error(loop)));
    }
    share_copy(loop, group, consistency, copied);
  };
  // The age of a stale copy differs for each reader, who would then share nothing.
  using Tenths = std::chrono::duration<std::int64_t, std::deci>;
  std::optional<Duration> age = age_of_read(loop, consistency);
  if (age) age = std::chrono::ceil<Tenths>(*age);
  const SharedCopies::Version version{found->number(), loop.registry().cluster().number(), age,
                                      found->drained_count()};
  loop.copies().read({group, consistency}, version, io::current_instant(), copy, done);
}

}  // namespace

void GroupsImpl::summary(const std::string& group, Reading reading, Callback<GroupSummary> done) {
  const auto look = [group, reading](AgreementLoop& here, const auto& answer) {
    const registry::Group* const found = here.registry().find(group);
    if (found != nullptr) return answer(summary_of(*found));
    answer(std::unexpected(missing_group(here, group, reading.consistency)));
  };
  run_read(loop_, {reading.consistency, reading.timeout, subject_of(group)}, std::move(done), look);
}

void GroupsImpl::summaries(Reading reading, Callback<std::vector<GroupSummary>> done) {
  run_read(loop_, {reading.consistency, reading.timeout}, std::move(done), copy_summaries);
}

void GroupsImpl::totals(Reading reading, Callback<GroupTotals> done) {
  const auto count = [](AgreementLoop& here, const auto& answer) {
    const registry::Usage used = here.registry().usage();
    GroupTotals totals{used.groups - 1, used.members - used.cluster_members};
    for (const std::string_view name : registry::frozen::groups_of_marks) {
      const registry::Group* const marks = here.registry().find(name);
      if (marks == nullptr || !is_hidden_group(here.registry(), name)) continue;
      totals = {totals.groups - 1, totals.members - marks->size()};
    }
    answer(totals);
  };
  run_read(loop_, {reading.consistency, reading.timeout, cluster_subject}, std::move(done), count);
}

void GroupsImpl::share(const std::string& group, std::size_t members_max, Reading reading,
                       Callback<SharedGroup::Ptr> done) {
  const auto look = [group, members_max, reading](AgreementLoop& here, const auto& answer) {
    if (members_max == SIZE_MAX) return read_shared(here, group, reading.consistency, answer);
    share_copy(here, group, reading.consistency, answer, members_max);
  };
  run_read(loop_, {reading.consistency, reading.timeout, subject_of(group)}, std::move(done), look);
}

member::LostLeases GroupsImpl::lost_leases() const {
  return loop_->board().lost_leases();
}

Subscription GroupsImpl::on_position(const std::string& group, const std::string& id,
                                     std::function<void(const election::Position&)> callback) {
  const auto slot =
      std::make_shared<io::CallbackSlot<const election::Position&>>(std::move(callback));
  const auto follower = std::make_shared<PositionFollower>(
      PositionFollower{lease_server::PositionFilter(registry::MemberName{group, id}), slot});
  Subscription views = loop_->board().positions.subscribe(
      group, id, [follower, loop = loop_.get()] { follower->report(*loop); });
  run_caught_up(loop_, consensus::topic_of(group), Callback<void>([slot](const auto& begun) {
                  if (!begun) slot->call(election::Position());
                }),
                [follower](const AgreementLoop& loop, const auto& answer) {
                  follower->report(loop);
                  answer(std::expected<void, Error>());
                });
  return Subscription(std::make_shared<std::pair<Subscription, std::shared_ptr<void>>>(
      std::move(views), io::end_on_release(slot)));
}

Subscription GroupsImpl::on_notes(std::function<void(const member::GroupNote&)> callback) {
  return loop_->board().notes.subscribe(std::move(callback));
}

}  // namespace rollcall::runtime
