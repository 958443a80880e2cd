// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "system/http/message.hpp"

namespace rollcall::http {

enum class Access : std::uint8_t { reads, changes };

/// Keeps web pages that a user happens to visit from using the API through the user's browser.
///
/// A foreign name that was made to point at the server (DNS rebinding) must get nothing. So a
/// server on a loopback address answers only to loopback names. Elsewhere, one that asks for no
/// credentials answers only to IP addresses, localhost and its own names. What changes something is
/// refused to pages of another origin, wherever the server is bound.
///
/// Threads: any; it is constant.
/// Source:  RFC 6454; W3C Fetch Metadata Request Headers.
class BrowserGuard {
 public:
  /// The names of a server that asks for no credentials; nothing for one that does.
  using OwnNames = std::optional<std::vector<std::string>>;

  /// The address that the server is bound to, "127.0.0.1:7480".
  explicit BrowserGuard(std::string_view bound_address, OwnNames own_names = std::nullopt);

  /// Why the request is refused; nothing when it is not.
  [[nodiscard]] std::optional<Problem> objection(const Request& request, Access access) const;

 private:
  [[nodiscard]] bool is_own_host(std::string_view host_header) const;
  [[nodiscard]] std::string allowed_hosts() const;

  std::string bound_address_;
  std::string bound_host_;
  OwnNames own_names_;
  bool is_loopback_ = false;
};

}  // namespace rollcall::http
