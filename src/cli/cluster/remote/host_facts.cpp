// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/cluster/remote/host_facts.hpp"

#include <algorithm>
#include <map>
#include <string_view>

#include "base/split.hpp"
#include "base/text.hpp"
#include "cli/client/agent_client.hpp"
#include "system/terminal/text.hpp"

namespace rollcall::cli {
namespace {

/// One fact a line; the configuration has as many as it needs.
constexpr std::string_view look_script = R"sh(
say() { printf '%s=%s\n' "$1" "$2"; }
hash_of() { sha256sum "$1" | cut -c 1-64; }
say machine "$(uname -m)"
set -- $SSH_CONNECTION
address=$3
case $address in
  # The host itself, or through a tunnel: its own address, if it has one only.
  127.* | ::1)
    set -- $(hostname -I 2>/dev/null | tr ' ' '\n' | grep -v :)
    if [ $# = 1 ]; then address=$1; fi ;;
esac
say address "$address"
if command -v systemctl >/dev/null; then say systemd yes; fi
if [ -e "$program" ]; then say program "$(hash_of "$program")"; fi
say package "$(dpkg-query -W -f '${db:Status-Status} ${Version}' rollcall 2>/dev/null |
  sed -n 's/^installed //p')"
if [ -e "$packaged_program" ]; then say packaged "$(hash_of "$packaged_program")"; fi
static=/usr/libexec/rollcall/rollcall-static
if [ -e "$static" ]; then say static "$(hash_of "$static")"; fi
if [ -e "$config" ]; then sed 's/^/config=/; $a\' "$config"; fi
if [ -s "$directory/cluster.key" ]; then say key "$(hash_of "$directory/cluster.key")"; fi
if [ -e "$data/rollcall.db" ] || [ -e "$data/raft.db" ]; then say data yes; fi
if [ -e "$directory/rollcall.service" ]; then say unit yes; fi
if grep -qsx User=rollcall "$directory/rollcall.service"; then say user yes; fi
if [ -e "$restart" ]; then say restart yes; fi
if systemctl is-active --quiet rollcall 2>/dev/null; then
  say active yes
  say status "$(rollcall status --json 2>/dev/null | tr -d '\n')"
  say members "$(rollcall members --state alive --json 2>/dev/null | tr -d '\n')"
fi
)sh";

void take_status(const std::optional<api::Status>& status, HostFacts& facts) {
  if (!status) return;
  facts.version = status->version;
  facts.phase = to_text(status->phase);
  const AgreementStatus log = status->agreement.state.value_or(AgreementStatus());
  facts.trouble = log.trouble.empty() ? log.unready : log.trouble;
  facts.leads_log = log.role == "leader";
}

void take_members(const api::MemberList& list, HostFacts& facts) {
  for (const auto& member : list.members) facts.alive.push_back(member->name);
  std::ranges::sort(facts.alive);
}

}  // namespace

std::string agent_environment() {
  // The API listens where the configuration says.
  return std::string("PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin\n") +
         "program=" + remote_path::program + "\npackaged_program=" + remote_path::packaged_program +
         "\nconfig=" + remote_path::config + "\ndirectory=" + remote_path::directory +
         "\nrestart=" + remote_path::restart + "\ndata=" + remote_path::data +
         R"sh(
ROLLCALL_TOKEN=$(cat "$directory/operator.token" 2>/dev/null)
ROLLCALL_HTTP=$(sed -n 's/^http: *//p' "$config" 2>/dev/null | tr -d "'\"" | sed 's/ .*//')
export PATH ROLLCALL_TOKEN
if [ -n "$ROLLCALL_HTTP" ]; then export ROLLCALL_HTTP; else unset ROLLCALL_HTTP; fi
)sh";
}

std::expected<HostFacts, std::string> parse_facts(const std::string& text) {
  std::map<std::string, std::string> said;
  std::string config;
  for (const std::string& line : split_at(text, '\n')) {
    const std::size_t equals = line.find('=');
    if (equals == std::string::npos) continue;
    said[line.substr(0, equals)] = line.substr(equals + 1);
    if (line.starts_with("config=")) config += line.substr(equals + 1) + "\n";
  }
  HostFacts facts{.machine = said["machine"],
                  .address = said["address"],
                  .has_systemd = said.contains("systemd"),
                  .program_hash = said["program"],
                  .package_version = said["package"],
                  .packaged_hash = said["packaged"],
                  .packaged_static_hash = said["static"],
                  .config = config,
                  .key_hash = said["key"],
                  .is_active = said.contains("active"),
                  .needs_restart = said.contains("restart"),
                  .has_data = said.contains("data"),
                  .has_unit = said.contains("unit"),
                  .has_own_user = said.contains("user")};
  take_status(api::from_answer<api::Status>(said["status"]), facts);
  take_members(api::answer_or_default<api::MemberList>(said["members"]), facts);
  if (facts.machine.empty()) {
    return std::unexpected("there is no usable shell: " + shown(text.substr(0, text.find('\n'))));
  }
  return facts;
}

std::expected<HostFacts, std::string> look_at(const Ssh& ssh) {
  const auto result = ssh.run(agent_environment() + std::string(look_script));
  if (!result) return std::unexpected(result.error());
  if (result->status != 0 && result->out.starts_with("sudo:")) {
    return std::unexpected("root's rights are needed: " +
                           result->out.substr(0, result->out.find('\n')));
  }
  return parse_facts(result->out);
}

}  // namespace rollcall::cli
