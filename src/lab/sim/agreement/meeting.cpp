// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <map>
#include <memory>
#include <optional>

#include "base/samples.hpp"
#include "lab/sim/agreement/life.hpp"

/// Two logs that meet, with clients of both.
namespace rollcall::sim::agreement {

using namespace std::chrono_literals;

namespace {

/// The highest number of each group's views that anybody was shown.
class HighestNumbers final : public Observer {
 public:
  void on_changed(Run, const std::vector<registry::ViewDelta>& changes) override {
    for (const registry::ViewDelta& delta : changes) {
      std::uint64_t& number = numbers_[delta.group];
      number = std::max(number, delta.number);
    }
  }
  void on_broken(Run, const std::string& what) override { broken_ += what + "\n"; }

  [[nodiscard]] const std::map<std::string, std::uint64_t>& numbers() const { return numbers_; }
  [[nodiscard]] const std::string& broken() const { return broken_; }

 private:
  std::map<std::string, std::uint64_t> numbers_;
  std::string broken_;
};

class Meeting {
 public:
  explicit Meeting(std::uint64_t seed)
      : prng_(hash_combine(seed, 13)),
        world_({.seed = seed,
                .members = 3 + prng_.below(3),
                .beginning = Beginning::each,
                .voter_replace_after = 30s},
               highest_) {}

  std::string run() {
    for (std::size_t member = 0; member < world_.size(); ++member) world_.start(member);
    if (!has_one_log(20s)) return "no log was begun";
    if (!write_some(0)) return "no write was answered";
    const consensus::LogId old = world_.log(0)->replica().log();

    const std::size_t founder = prng_.below(world_.size());
    const std::size_t other = founder == 0 ? 1 : 0;
    world_.partition({founder});
    world_.run_for(2ms);  // a datagram in flight would tell its next life of the log
    world_.restart(founder, Directory::lost);
    if (!write_some(founder)) return "the founder has begun no log";
    if (!write_some(other)) return "the others do not go on";
    if (world_.log(founder)->replica().log() == old) return "there is only one log";
    world_.run_for(prng_.between(0s, 20s));

    world_.mend_network();
    if (!has_one_log(60s)) return "both logs go on";
    if (world_.log(founder)->replica().log() != old) return "the older log has not gone on";
    if (world_.machine(founder).directory.ended.size() != 1) {
      return "the founder has not put its log aside";
    }
    const std::map<std::string, std::uint64_t> before = highest_.numbers();
    for (std::size_t group = 0; group < groups; ++group) {
      const auto number = write(other, group);
      if (!number) return "no write is answered after the meeting";
      const std::string name = name_of(group);
      if (*number <= before.at(name)) {
        return "view " + std::to_string(*number) + " of " + name + " came after view " +
               std::to_string(before.at(name));
      }
    }
    return highest_.broken();
  }

 private:
  static constexpr std::size_t groups = 3;
  static std::string name_of(std::size_t group) { return "g" + std::to_string(group); }

  /// And all who shall vote do.
  bool has_one_log(Duration limit) {
    return world_.run_until(
        [this] {
          for (std::size_t member = 0; member < world_.size(); ++member) {
            if (!world_.why_not_ready(member).empty()) return false;
            const consensus::LogId& log = world_.log(member)->replica().log();
            if (log.is_nobody() || log != world_.log(0)->replica().log()) return false;
          }
          return true;
        },
        limit);
  }

  /// The view that a new client's coming makes.
  std::optional<std::uint64_t> write(std::size_t member, std::size_t group) {
    for (int tries = 0; tries < 10; ++tries) {
      const auto number = std::make_shared<std::optional<std::uint64_t>>();
      registry::MemberSpec spec;
      spec.id = sample::client_id(++clients_);
      spec.address = "10.0.0.1:1";
      world_.log(member)->join({.group = name_of(group), .member = spec}, 2s,
                               [number](const auto& result) {
                                 if (result) *number = result->number;
                               });
      if (world_.run_until([&] { return number->has_value(); }, 2s)) return *number;
    }
    return std::nullopt;
  }
  bool write_some(std::size_t member) {
    for (std::size_t i = groups + prng_.below(20); i > 0; --i) {
      if (!write(member, i % groups)) return false;
    }
    return true;
  }

  HighestNumbers highest_;
  Prng prng_;
  WholeCluster world_;
  std::size_t clients_ = 0;
};

}  // namespace

std::string run_meeting(std::uint64_t seed) {
  return Meeting(seed).run();
}

}  // namespace rollcall::sim::agreement
