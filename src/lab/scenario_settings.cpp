// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "lab/scenario_settings.hpp"

#include <array>
#include <utility>

#include "base/schema/cluster.hpp"
#include "base/schema/values.hpp"

namespace rollcall::lab {

std::span<const OwnSetting> own_settings() {
  using gossip::Config;
  static constexpr std::array settings = {
      OwnSetting{"anti-entropy-interval", &Config::anti_entropy_interval},
      OwnSetting{"exchange-timeout", &Config::exchange_timeout},
  };
  return settings;
}

std::vector<std::string_view> detector_keys() {
  std::vector<std::string_view> keys;
  for (const schema::Key* const key : schema::cluster_keys()) {
    keys.push_back(key->name == "detector" ? "kind" : key->name);
  }
  keys.emplace_back("leave-timeout");
  for (const OwnSetting& setting : own_settings()) keys.push_back(setting.key);
  return keys;
}

const schema::Key* detector_key(std::string_view key) {
  return schema::find_key(key == "kind" ? "detector" : key);
}

void read_setting(const documents::MapReader& map, std::string_view name, const schema::Key& key,
                  schema::Settings& into) {
  map.read(name, into, [&](std::string_view text) -> documents::Read<schema::Settings> {
    schema::Settings next = into;
    if (auto assigned = schema::assign(next, key, text); !assigned) {
      return std::unexpected(std::move(assigned).error());
    }
    return next;
  });
}

schema::Settings to_settings(const gossip::Config& config) {
  schema::Settings settings = schema::settings_with(config);
  settings.leave_timeout = config.leave_timeout;
  return settings;
}

void take_settings(gossip::Config& config, const schema::Settings& settings) {
  static_cast<ClusterSettings&>(config) = schema::cluster_settings(settings);
  config.leave_timeout = settings.leave_timeout;
}

std::span<const Bound> bounds() {
  using E = Expectations;
  static constexpr std::array all = {
      Bound{"converged-within", &E::converged_within},
      Bound{"crash-known-within", &E::crash_known_within},
      Bound{"silence-known-within", &E::silence_known_within},
      Bound{"settings-agreed-within", &E::settings_agreed_within},
      Bound{"detection-median", &E::detection_median},
      Bound{"detection-p99", &E::detection_p99},
      Bound{"first-detection-median", &E::first_detection_median},
      Bound{"first-detection-p99", &E::first_detection_p99},
      Bound{"false-failures", &E::false_failures},
      Bound{"failures-of-living", &E::failures_of_living},
      Bound{"suspicions", &E::suspicions},
      Bound{"bytes-per-second", &E::bytes_per_second},
      Bound{"datagrams-per-second", &E::datagrams_per_second},
  };
  return all;
}

}  // namespace rollcall::lab
