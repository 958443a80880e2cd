// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/registry/local_check.hpp"

namespace rollcall::registry {
namespace {

constexpr std::string_view local_scheme = "local://";

}  // namespace

Check to_stored(const LocalCheck& local) {
  Check stored = local.check;
  stored.kind = CheckKind::http;
  stored.target.insert(0, std::string(local_scheme) + local.member + "@" + local.host + "/");
  return stored;
}

std::optional<LocalCheck> parse_local_check(const Check& stored) {
  std::string_view rest = stored.target;
  if (stored.kind != CheckKind::http || !rest.starts_with(local_scheme)) return std::nullopt;
  rest.remove_prefix(local_scheme.size());
  const std::size_t at = rest.find('@');
  const std::size_t slash = rest.find('/');
  if (slash == std::string_view::npos || at > slash) return std::nullopt;
  LocalCheck local{.member = std::string(rest.substr(0, at)),
                   .host = std::string(rest.substr(at + 1, slash - at - 1)),
                   .check = stored};
  local.check.target = rest.substr(slash + 1);
  if (!local.check.target.contains("://")) local.check.kind = CheckKind::tcp;
  return local;
}

}  // namespace rollcall::registry
