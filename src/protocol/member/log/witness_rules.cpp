// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/log/witness_rules.hpp"

#include <sstream>

#include "protocol/member/mutants.hpp"

namespace rollcall::member {

std::string process_text(const ProcessName& process) {
  return process.boot + ":" + std::to_string(process.pid_namespace) + ":" +
         std::to_string(process.pid) + ":" + std::to_string(process.start_ticks);
}

std::optional<ProcessName> parse_process(std::string_view text) {
  ProcessName process;
  std::istringstream fields{std::string(text)};
  char colon = 0;
  std::getline(fields, process.boot, ':') >> process.pid_namespace >> colon >> process.pid >>
      colon >> process.start_ticks;
  if (process.boot.empty() || process.pid <= 0 || process_text(process) != text) return {};
  return process;
}

bool may_witness(const ProcessName& holder, const ProcessName& local) {
  return holder.pid == local.pid &&
         (holder.boot == local.boot || is_mutant(WitnessMutant::ignores_host)) &&
         (holder.pid_namespace == local.pid_namespace ||
          is_mutant(WitnessMutant::ignores_namespace)) &&
         (holder.start_ticks == local.start_ticks || is_mutant(WitnessMutant::ignores_start));
}

bool proves_end(const LockName& held, const LockName& earlier) {
  return (!held.boot.empty() && held == earlier) || is_mutant(WitnessMutant::trusts_any_lock);
}

}  // namespace rollcall::member
