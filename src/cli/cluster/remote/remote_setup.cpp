// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/cluster/remote/host_files.hpp"
#include "cli/cluster/remote/program_variants.hpp"
#include "cli/cluster/remote/remote_cluster.hpp"
#include "protocol/seal/key_ring.hpp"
#include "system/terminal/document_failure.hpp"

namespace rollcall::cli {

terminal::Outcome<void> RemoteCluster::open_programs() {
  if (!inventory_.package.empty()) {
    auto package = RemotePackage::open(inventory_.package);
    if (!package) return terminal::refused("cluster", package.error());
    package_ = *std::move(package);
    return {};
  }
  for (const RemoteHost& host : inventory_.hosts) {
    for (const std::filesystem::path& file : {host.program, quic_variant(host.program)}) {
      if (programs_.contains(file)) continue;
      auto program = RemoteProgram::open(file);
      if (!program) return terminal::refused("cluster", program.error());
      programs_.emplace(file, *std::move(program));
    }
  }
  return {};
}

const RemoteProgram& RemoteCluster::program_for(const SeenHost& host) const {
  const std::string& present = host.facts->config;
  const bool keeps_config = !present.empty() && !is_own_config(present);
  const std::filesystem::path& file = host.host->program;
  return programs_.at(chooses_quic(keeps_config ? present : host.config) ? quic_variant(file)
                                                                         : file);
}

bool RemoteCluster::has_program(const SeenHost& host) const {
  return package_ ? package_->is_on(*host.facts) : program_for(host).is_on(*host.facts);
}

RemoteCluster::Step RemoteCluster::install_program(const SeenHost& host) const {
  const Ssh ssh = ssh_to(*host.host);
  return package_ ? package_->install(ssh) : program_for(host).install(ssh, *host.facts);
}

terminal::Outcome<void> RemoteCluster::choose_configs(SeenHosts& hosts) const {
  std::vector<std::string> members;
  const auto failure = [this](const documents::Problems& problems) {
    return std::unexpected(terminal::failure_of(problems, inventory_.file, "cluster"));
  };
  for (const SeenHost& host : hosts) {
    const auto address = member_address(*host.host, host.facts ? host.facts->address : "");
    if (address) {
      members.push_back(*address);
    } else if (host.facts) {
      return failure(address.error());
    }
  }
  for (SeenHost& host : hosts) {
    auto config = remote_config(inventory_, *host.host, members);
    if (!config) return failure(config.error());
    host.config = *std::move(config);
  }
  return {};
}

/// The cluster's, or a new one.
terminal::Outcome<std::string> RemoteCluster::find_key(const SeenHosts& hosts) const {
  const SeenHost* owner = nullptr;
  std::string unseen;
  for (const SeenHost& host : hosts) {
    if (!host.facts) unseen += (unseen.empty() ? "" : ", ") + host.host->name;
    if (!host.facts || host.facts->key_hash.empty()) continue;
    // While keys change, a member that runs has the newest.
    if (owner == nullptr || (host.facts->is_active && !owner->facts->is_active)) owner = &host;
  }
  if (owner == nullptr && unseen.empty()) return create_key(hosts);
  if (owner == nullptr) {
    // With a new key, the others would begin a second cluster.
    return std::unexpected(terminal::Failure{
        .what = "cluster",
        .why = "no host that can be reached has the cluster's key, and these cannot be "
               "reached: " +
               unseen,
        .todo = "make them reachable; for a new cluster, take them out of the inventory",
        .details = complaints(hosts)});
  }
  for (const SeenHost& host : hosts) {
    const bool differs = host.facts && !host.facts->key_hash.empty() && !host.facts->is_active &&
                         !owner->facts->is_active && host.facts->key_hash != owner->facts->key_hash;
    if (differs) return std::unexpected(different_keys(*owner, host));
  }
  return fetch_key(*owner, "read", std::string("cat ") + remote_path::key);
}

/// One host decides, so that runs which overlap hand out the same key.
terminal::Outcome<std::string> RemoteCluster::create_key(const SeenHosts& hosts) const {
  const auto first =
      std::ranges::find_if(hosts, [](const SeenHost& host) { return host.facts->has_systemd; });
  if (first == hosts.end()) return terminal::refused("cluster", "no host has systemd");
  return fetch_key(*first, "create", first_key_script(seal::new_key() + "\n"));
}

terminal::Outcome<std::string> RemoteCluster::fetch_key(const SeenHost& host,
                                                        const std::string& verb,
                                                        const std::string& script) const {
  const auto key = ssh_to(*host.host).run(script);
  std::string why = "the file is not one of keys";
  if (!key) {
    why = key.error();
  } else if (key->status != 0) {
    why = last_words(*key);
  } else if (seal::KeyRing::parse(key->out, inventory_.cluster)) {
    return key->out;
  }
  return terminal::refused(
      "cluster", "cannot " + verb + " the cluster's key on " + host.host->name + ": " + why);
}

RemoteCluster::Step RemoteCluster::install(SeenHost& host, const std::string& key,
                                           bool is_new_cluster, bool is_root_cluster) {
  HostFacts& facts = *host.facts;
  if (!facts.has_systemd) return std::unexpected("it has no systemd");
  const bool is_new = facts.config.empty();
  const bool is_own = is_new || is_own_config(facts.config);
  // Nobody misses an agent that has found no other. The others are for 'upgrade' to restart.
  const bool is_free = !facts.is_active || facts.phase == "alone";
  const bool is_other = is_own && needs_restart(facts.config, host.config);
  if (is_free && !has_program(host)) {
    if (Step done = install_program(host); !done) return done;
    tell(host, "installed the program");
    facts.needs_restart = true;
  }
  if (!is_own) {
    tell(host,
         std::string("keeps ") + remote_path::config + ", which was written or edited by hand");
  }
  // Without a file, the agent could not start again.
  const bool may_write = is_own && (is_new || is_free || !is_other);
  const NewHostFiles files{
      .config = may_write ? host.config : "",
      .key = key,
      .keeps_unit = !is_own,
      .are_for_restart = may_write && is_other && facts.is_active,
      .may_found = is_new_cluster && is_own,
      .has_own_user = facts.has_unit ? facts.has_own_user : is_own && !is_root_cluster};
  const auto result = ssh_to(*host.host).run(install_script(files));
  if (!result) return std::unexpected(result.error());
  if (result->status != 0) return std::unexpected("cannot be set up: " + last_words(*result));
  if (is_new) tell(host, "is set up");
  facts.needs_restart = facts.needs_restart || is_other;
  if (!is_free && is_outdated(host)) {
    tell(host,
         "runs with another program or other settings; 'rollcall cluster upgrade' changes that");
  }
  return {};
}

terminal::Outcome<void> RemoteCluster::prepare(SeenHosts& hosts) {
  if (auto opened = open_programs(); !opened) return opened;
  // Wrong settings are refused before any host is asked.
  if (auto checked = choose_configs(hosts); !checked) return checked;
  look(hosts);
  if (auto chosen = choose_configs(hosts); !chosen) return chosen;
  const auto key = find_key(hosts);
  if (!key) return std::unexpected(key.error());
  const bool is_new = std::ranges::all_of(hosts, [](const SeenHost& host) {
    return host.facts && !host.facts->has_data && !host.facts->is_active;
  });
  // A new host gets the same handlers as the others, and these may rely on running as root.
  const bool is_root = std::ranges::any_of(hosts, [](const SeenHost& host) {
    return host.facts && host.facts->has_unit && !host.facts->has_own_user;
  });
  on_each(hosts, [&](SeenHost& host) { return install(host, *key, is_new, is_root); });
  return {};
}

terminal::Outcome<void> RemoteCluster::set_up() {
  auto all = hosts({});
  if (auto prepared = prepare(*all); !prepared) return prepared;
  return result_of(*all, "setup");
}

}  // namespace rollcall::cli
