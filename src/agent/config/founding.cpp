// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "agent/config/founding.hpp"

#include "runtime/storage/store.hpp"

namespace rollcall::agent {

bool is_founder(const schema::Settings& settings) {
  return runtime::Store::may_found(settings.data_dir);
}

bool risks_second_log(const Config& config) {
  const schema::Settings& settings = config.settings;
  const AgreementOptions& agreement = settings.agreement;
  if (!agreement.enabled || !agreement.registry.empty()) return false;
  if (!agreement.is_introducer) return agreement.bootstrap_expect > 0;
  return config.origins.contains("begin-after") ||
         (settings.seeds.empty() && settings.hosts_file.empty());
}

}  // namespace rollcall::agent
