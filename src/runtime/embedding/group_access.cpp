// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "runtime/embedding/group_access.hpp"

#include "base/leading.hpp"

namespace rollcall {
namespace {

class EmbeddedGroup final : public runtime::GroupAccess {
 public:
  EmbeddedGroup(Groups& groups, const CandidateOptions& options)
      : groups_(groups),
        group_(options.group),
        timeout_(LeaseTerms{options.ttl}.request_timeout()) {}

  void listen(Listener listener) override {
    watch_ =
        groups_.on_change_of(group_, [this, listener = std::move(listener)](const auto& change) {
          if (change == nullptr) {
            groups_.get(group_, Consistency::local, timeout_, [listener](const auto& group) {
              if (group) listener.on_group(*group);
            });
          } else {
            listener.on_change(*change);
          }
        });
  }
  std::expected<Subscription, Error> follow(std::uint64_t) override { return {}; }
  void read(Groups::Callback<Group> done) override {
    groups_.get(group_, Consistency::linearizable, timeout_, std::move(done));
  }
  void join(const GroupMemberSpec& member, Groups::Callback<GroupOutcome> done) override {
    groups_.join(group_, member, timeout_, std::move(done));
  }
  void renew(const LeaseHolder& holder, Groups::Callback<GroupOutcome> done) override {
    groups_.renew(holder, timeout_, std::move(done));
  }
  void release(const LeaseHolder& holder, Groups::Callback<GroupOutcome> done) override {
    groups_.release(holder, ReleaseCause::left, timeout_, std::move(done));
  }

 private:
  Groups& groups_;
  std::string group_;
  Duration timeout_;
  Subscription watch_;
};

}  // namespace

std::expected<Candidate, Error> Candidate::create(Groups& groups, const CandidateOptions& options,
                                                  OnChange on_change) {
  return runtime::GroupAccess::stand(std::make_unique<EmbeddedGroup>(groups, options), options,
                                     std::move(on_change));
}

}  // namespace rollcall
