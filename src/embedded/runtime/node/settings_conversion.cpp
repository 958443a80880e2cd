// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/node/settings_conversion.hpp"

#include "base/ids.hpp"
#include "base/schema/cluster.hpp"

namespace rollcall::runtime {

SettingsVersion to_public(const gossip::SettingsVersion& version) {
  if (version.number == 0) return {};
  return {.number = version.number, .origin = to_text(version.origin)};
}

SettingsInForce to_public(const gossip::VersionedSettings& settings) {
  return {.settings = settings.settings,
          .version = to_public(settings.version),
          .by = settings.by,
          .is_local = settings.is_local};
}

std::shared_ptr<const SettingsNews> to_public(const gossip::Publish::SettingsNews& news) {
  const SettingsNews told{.from = to_public(news.from.version),
                          .to = to_public(news.to.version),
                          .is_local = news.to.is_local,
                          .differences = schema::differences(news.from.settings, news.to.settings)};
  return std::make_shared<const SettingsNews>(told);
}

}  // namespace rollcall::runtime
