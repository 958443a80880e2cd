// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "embedded/runtime/node/service_version.hpp"
#include "rollcall/event.hpp"

namespace rollcall::runtime {

/// A view of the cluster, as the difference from an earlier one.
///
/// Threads: immutable, so any.
class PackedView {
 public:
  /// After this many, a view lists all members again, and the older ones can be freed.
  static constexpr std::size_t depth_max = 64;

  /// `before` may be null.
  PackedView(const View& view, std::shared_ptr<const PackedView> before);

  [[nodiscard]] View unpack() const;
  /// Without the earlier views.
  [[nodiscard]] std::size_t memory() const;

 private:
  [[nodiscard]] std::vector<std::string_view> members() const;

  std::shared_ptr<const PackedView> before_;
  std::size_t depth_ = 0;
  std::vector<std::uint32_t> removed_;  // places among the members before, ascending
  std::string bytes_;                   // the members added at the end, then the other fields
};

/// An event in about a quarter of its memory. The bytes never leave the process.
///
/// Threads: immutable, so any.
class PackedEvent {
 public:
  /// `services` are its member's, and `view` stands for Event::view. Both may be null.
  PackedEvent(const Event& event, std::shared_ptr<const ServiceVersion> services,
              std::shared_ptr<const PackedView> view);

  /// Without its index.
  [[nodiscard]] Event unpack() const;
  /// Without its attachments.
  [[nodiscard]] std::size_t memory() const { return sizeof(PackedEvent) + bytes_.size(); }

 private:
  /// What most events do not have.
  struct Attachments {
    std::shared_ptr<const ServiceVersion> services;
    std::shared_ptr<const PackedView> view;
    std::shared_ptr<const SettingsNews> settings;
    std::shared_ptr<const UserEvent> user;
    std::vector<NamedCheck> checks;
    bool operator==(const Attachments&) const = default;
  };

  std::string bytes_;
  std::shared_ptr<const Attachments> attachments_;
};

}  // namespace rollcall::runtime
