// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "client/api/json.hpp"
#include "rollcall/settings.hpp"

namespace rollcall {

BOOST_DESCRIBE_ENUM(Detector, pingack, gossip);

}  // namespace rollcall

/// The agent's settings. The table of src/base/schema defines the keys and reads their values.
namespace rollcall::api {

/// Which settings are in force.
struct SettingsStamp {
  std::uint64_t version = 0;
  std::optional<std::string> origin = {};
  std::optional<std::string> by = {};
  bool local = false;
  std::string etag = {};
};
BOOST_DESCRIBE_STRUCT(SettingsStamp, (), (version, origin, by, local, etag));
ROLLCALL_API_FIELD(SettingsStamp::origin, .if_default = Default::omitted);
ROLLCALL_API_FIELD(SettingsStamp::by, .if_default = Default::omitted);
ROLLCALL_API_FIELD(SettingsStamp::local, .if_default = Default::omitted);

enum class Suspicion : std::uint8_t { enabled, disabled };
BOOST_DESCRIBE_ENUM(Suspicion, enabled, disabled);

struct Protocol {
  Detector detector = {};
  Suspicion suspicion = {};
  std::string suspicion_time = {};
  SettingsStamp stamp = {};
  std::string profile = {};
};
BOOST_DESCRIBE_STRUCT(Protocol, (), (detector, suspicion, suspicion_time, stamp, profile));
ROLLCALL_API_FIELD(Protocol::stamp, .is_flat = true);

struct ProtocolChange {
  std::string detector = {};
  std::string suspicion = {};
  std::string suspicion_time = {};
  std::optional<std::uint64_t> version = {};
  std::string etag = {};
};
BOOST_DESCRIBE_STRUCT(ProtocolChange, (), (detector, suspicion, suspicion_time, version, etag));
ROLLCALL_API_FIELD(ProtocolChange::version,
                   .help = "Change nothing unless this version is in force.");
ROLLCALL_API_FIELD(ProtocolChange::etag, .help = "Likewise.");
template <>
inline constexpr bool is_sparse<ProtocolChange> = true;

/// The keys that commands read by name. The answer and its schema have all keys.
struct Config {
  std::vector<std::string> join = {};
  std::string http = {};
  std::string data_dir = {};
  std::string key_file = {};
  std::string http_client_ca_file = {};
  std::string election_timeout = {};
};
BOOST_DESCRIBE_STRUCT(Config, (),
                      (join, http, data_dir, key_file, http_client_ca_file, election_timeout));
ROLLCALL_API_FIELD(Config::election_timeout, .name = "election-timeout");
ROLLCALL_API_FIELD(Config::data_dir, .name = "data-dir");
ROLLCALL_API_FIELD(Config::key_file, .name = "key-file");
ROLLCALL_API_FIELD(Config::http_client_ca_file, .name = "http-client-ca-file");

struct ChangedSettings {
  SettingsStamp stamp = {};
  Entries<RawJson> settings = {};
};
BOOST_DESCRIBE_STRUCT(ChangedSettings, (), (stamp, settings));
ROLLCALL_API_FIELD(ChangedSettings::stamp, .is_flat = true);
ROLLCALL_API_FIELD(ChangedSettings::settings, .help = "All settings of the cluster, by key.");

}  // namespace rollcall::api
