// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "protocol/member/services/client_target.hpp"

namespace rollcall::runtime {

/// What a client is asked over its connection, and what its answer means.
///
/// Sans-I/O: words() is sent at first, and again after each hear() that found nothing yet.
class ClientQuestion {
 public:
  struct Finding {
    bool is_well = false;
    std::string found = {};  // "status 503"

    bool operator==(const Finding&) const = default;
  };

  ClientQuestion() = default;
  ClientQuestion(const ClientQuestion&) = delete;
  ClientQuestion& operator=(const ClientQuestion&) = delete;
  virtual ~ClientQuestion() = default;

  /// May be empty.
  virtual std::string words() = 0;
  virtual std::optional<Finding> hear(std::string_view bytes) = 0;
};

/// Well with the status that the target names.
std::unique_ptr<ClientQuestion> make_http_question(const member::ClientTarget& target);
/// grpc.health.v1.Health/Check: well where the service is serving.
std::unique_ptr<ClientQuestion> make_grpc_question(const member::ClientTarget& target);

}  // namespace rollcall::runtime
