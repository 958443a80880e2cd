// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/lifecycle/rescue.hpp"

#include <algorithm>
#include <utility>

#include "base/cluster_id.hpp"
#include "daemon/agent/api/groups/agreement_json.hpp"
#include "embedded/runtime/agreement/groups_conversion.hpp"
#include "embedded/runtime/agreement/stopped_log.hpp"
#include "embedded/runtime/storage/backup.hpp"
#include "system/io/process/durable_file.hpp"

namespace rollcall::agent {
namespace {

constexpr auto others_timeout = std::chrono::seconds(3);

AgreedFacts facts_of(const runtime::BackupHead& head, const registry::Registry& registry) {
  AgreedFacts facts{.cluster = head.cluster,
                    .log = to_text(head.log),
                    .taken = std::chrono::system_clock::time_point(head.taken),
                    .is_possibly_old = head.is_possibly_old};
  for (const auto& [name, group] : registry.groups()) {
    if (name == registry::cluster_group || group.is_empty()) continue;
    if (runtime::is_hidden_group(registry, name)) continue;
    ++facts.groups;
    facts.clients += group.size();
  }
  return facts;
}

/// Two synchronised clocks differ by less, and a repeated recovery may be ahead by a few seconds.
constexpr std::chrono::seconds clock_tolerance{5};

/// Tokens start from the clock, so one that is behind the data would issue them again.
std::optional<Error> clock_error(std::chrono::seconds written, std::uint64_t token_floor) {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  if (token_floor != 0 || written <= now + clock_tolerance) return std::nullopt;
  return Error{ErrorCode::not_allowed,
               "this machine's clock is earlier than the data, so fencing tokens could fall: set "
               "the clock, or give the highest token so far as --token-floor. Nothing was changed",
               {}};
}

}  // namespace

std::expected<AgreedFacts, Error> save_backup(const std::filesystem::path& file,
                                              std::string_view bytes) {
  const auto backup = runtime::decode_backup(as_bytes(bytes));
  if (!backup) {
    return std::unexpected(
        Error{ErrorCode::storage, "what the agent answered " + backup.error(), {}});
  }
  ByteVector contents(as_bytes(bytes).begin(), as_bytes(bytes).end());
  if (!backup->has_checksum) runtime::append_backup_checksum(contents);
  if (auto written = io::write_durably(file, contents); !written) {
    return std::unexpected(written.error());
  }
  return facts_of(backup->head, backup->registry);
}

std::expected<std::string, Error> backup_json(const std::filesystem::path& file) {
  const auto backup = runtime::read_backup(file);
  if (!backup) return std::unexpected(backup.error());
  std::vector<Group> groups;
  for (const auto& [name, group] : backup->registry.groups()) {
    if (runtime::is_hidden_group(backup->registry, name)) continue;
    groups.push_back({.view = runtime::to_public(group.view()), .members = {}});
    for (const auto& [standing, member] : group.members()) {
      groups.back().members.push_back(runtime::to_public(member, name, backup->registry));
    }
  }
  api::BackupContents contents{.cluster = backup->head.cluster,
                               .log = to_text(backup->head.log),
                               .taken = backup->head.taken.count(),
                               .possibly_old = backup->head.is_possibly_old};
  for (const Group& group : groups) contents.groups.push_back(to_api(group));
  return api::to_json(contents);
}

std::expected<AgreedFacts, Error> restore_backup(const std::filesystem::path& file,
                                                 const std::filesystem::path& directory,
                                                 const std::string& cluster,
                                                 const seal::KeySource& keys,
                                                 std::uint64_t token_floor) {
  const auto backup = runtime::read_backup(file);
  if (!backup) return std::unexpected(backup.error());
  if (auto error = clock_error(backup->head.taken, token_floor)) {
    return std::unexpected(std::move(*error));
  }
  const std::string& name = cluster.empty() ? backup->head.cluster : cluster;
  const auto running = runtime::running_members(backup->registry, name, keys, others_timeout);
  // With a key, members of the backup's own cluster answer to its name only. They are not in the
  // way of a copy with another name.
  const auto are_of_the_original = [&] {
    return name != backup->head.cluster &&
           runtime::running_members(backup->registry, backup->head.cluster, keys, others_timeout);
  };
  if (!running && !are_of_the_original()) return std::unexpected(running.error());
  if (running && !running->empty()) {
    return std::unexpected(Error{ErrorCode::not_allowed,
                                 "members of cluster '" + name + "' are running, such as " +
                                     running->front() +
                                     ", and each job would run in both clusters: stop all agents "
                                     "first, or choose another --cluster",
                                 {}});
  }
  if (auto done = runtime::restore_log(*backup, directory, name, runtime::time_above(token_floor));
      !done) {
    return std::unexpected(done.error());
  }
  AgreedFacts facts = facts_of(backup->head, backup->registry);
  facts.cluster = name;
  return facts;
}

struct Survivor::Impl {
  runtime::StoppedLog log;
};

Survivor::Survivor(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
Survivor::Survivor(Survivor&&) noexcept = default;
Survivor& Survivor::operator=(Survivor&&) noexcept = default;
Survivor::~Survivor() = default;

std::expected<Survivor, Error> Survivor::open(const std::filesystem::path& directory) {
  auto log = runtime::StoppedLog::open(directory);
  if (!log) return std::unexpected(log.error());
  return Survivor(std::make_unique<Impl>(std::move(*log)));
}

AgreedFacts Survivor::facts() const {
  return facts_of({.cluster = impl_->log.cluster(), .log = impl_->log.log()},
                  impl_->log.registry());
}
std::string Survivor::member() const {
  return impl_->log.member();
}
std::uint64_t Survivor::last_entry() const {
  return consensus::raft::number(impl_->log.last().index);
}
bool Survivor::has_forked() const {
  return impl_->log.has_forked();
}

bool Survivor::votes() const {
  return impl_->log.votes() && !impl_->log.is_clone();
}

std::expected<std::vector<Survivor::OtherVoter>, Error> Survivor::find_others(
    const seal::KeySource& keys) const {
  auto found = impl_->log.find_others(keys, others_timeout);
  if (!found) return std::unexpected(found.error());
  std::vector<OtherVoter> others;
  for (auto& other : *found) {
    others.push_back({.name = std::move(other.name), .answers = other.answers});
  }
  std::ranges::sort(others, {}, &OtherVoter::name);
  return others;
}

std::expected<std::filesystem::path, Error> Survivor::go_on_alone(std::uint64_t token_floor) {
  if (auto error = clock_error(std::chrono::seconds(cluster_founding_seconds(impl_->log.log())),
                               token_floor)) {
    return std::unexpected(std::move(*error));
  }
  return impl_->log.go_on_alone(runtime::time_above(token_floor));
}

}  // namespace rollcall::agent
