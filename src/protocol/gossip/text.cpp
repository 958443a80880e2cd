// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/gossip/effects.hpp"
#include "protocol/gossip/node.hpp"

namespace rollcall::gossip {

std::string_view to_text(ExchangeError error) {
  switch (error) {
    case ExchangeError::refused:
      return "connection refused";
    case ExchangeError::reset:
      return "connection closed before an answer";
    case ExchangeError::timeout:
      return "no answer in time";
    case ExchangeError::unreachable:
      return "unreachable";
    case ExchangeError::malformed:
      return "the answer was not from rollcall, or from another version of it";
    case ExchangeError::foreign_key:
      return "it does not answer with this cluster's key: it has another key, or none, "
             "or another cluster name (--cluster)";
  }
  return "unknown";
}

}  // namespace rollcall::gossip
