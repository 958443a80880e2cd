// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <utility>

namespace rollcall {

/// What a served service gets if it has a port, but no check that its agent runs.
enum class PortCheck : std::uint8_t {
  tcp,  // a check by TCP, so that it is not offered before its port answers
  none  // nothing, as a service over UDP needs
};

/// Keeps a service registered (Client::serving, Agent::serving). The service ends when the last of
/// these that share it is closed or destroyed, or its process ends.
///
/// Threads: one at a time.
/// Fork:    the service stays with the parent. Closing the child's copy does nothing.
class Serving {
 public:
  Serving() = default;
  Serving(std::string id, std::shared_ptr<void> hold)
      : id_(std::move(id)),
        hold_(std::move(hold)) {}
  Serving(const Serving&) = delete;
  Serving& operator=(const Serving&) = delete;
  Serving(Serving&&) noexcept = default;
  Serving& operator=(Serving&&) noexcept = default;
  ~Serving() = default;

  /// The service's id, for reports and drains.
  [[nodiscard]] const std::string& id() const { return id_; }
  /// Waits until the agent has the change, but at most for a client's timeout. So does the
  /// destructor.
  void close() { hold_.reset(); }

 private:
  std::string id_;
  std::shared_ptr<void> hold_;
};

}  // namespace rollcall
