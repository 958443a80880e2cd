// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/network/frame_stream.hpp"

namespace rollcall::runtime {

gossip::ExchangeError exchange_error(StreamFailure failure) {
  switch (failure) {
    case StreamFailure::refused:
      return gossip::ExchangeError::refused;
    case StreamFailure::reset:
    case StreamFailure::end_of_stream:
      return gossip::ExchangeError::reset;
    case StreamFailure::timeout:
      return gossip::ExchangeError::timeout;
    case StreamFailure::malformed:
    case StreamFailure::wrong_version:
    case StreamFailure::too_long:
      return gossip::ExchangeError::malformed;
    case StreamFailure::foreign_key:
      return gossip::ExchangeError::foreign_key;
    case StreamFailure::unreachable:
    case StreamFailure::overloaded:
    case StreamFailure::other:
      return gossip::ExchangeError::unreachable;
  }
  return gossip::ExchangeError::unreachable;
}

gossip::CloseReason close_reason(StreamFailure failure) {
  switch (failure) {
    case StreamFailure::refused:
      return gossip::CloseReason::refused;
    case StreamFailure::reset:
      return gossip::CloseReason::reset;
    case StreamFailure::end_of_stream:
      return gossip::CloseReason::end_of_stream;
    case StreamFailure::timeout:
      return gossip::CloseReason::timeout;
    case StreamFailure::unreachable:
    case StreamFailure::malformed:
    case StreamFailure::wrong_version:
    case StreamFailure::too_long:
    case StreamFailure::overloaded:
    case StreamFailure::foreign_key:
    case StreamFailure::other:
      return gossip::CloseReason::other;
  }
  return gossip::CloseReason::other;
}

}  // namespace rollcall::runtime
