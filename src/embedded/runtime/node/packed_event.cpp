// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/node/packed_event.hpp"

#include <cstring>
#include <optional>
#include <type_traits>
#include <utility>

namespace rollcall::runtime {
namespace {

/// Passes the packed fields to `visit`. The bindings stop compiling when a type gets a new field.
template <class Value, class Visit>
void visit_packed_fields(Value& value, Visit& visit) {
  using Plain = std::remove_const_t<Value>;
  if constexpr (std::is_same_v<Plain, Event>) {
    auto& [index, type, time, member, by, message, settings, view, user, services] = value;
    visit(type, time, member, by, message, services);
  } else if constexpr (std::is_same_v<Plain, Member>) {
    auto& [name, id, address, state, incarnation, since, tags, rtt, coordinates, version, protocol,
           has_identity, services, checks, drained, is_restarting, is_short_lived] = value;
    visit(name, id, address, state, incarnation, since, tags, rtt, coordinates, version, protocol,
          has_identity, drained, is_restarting, is_short_lived);
  } else if constexpr (std::is_same_v<Plain, ServiceEvent>) {
    auto& [id, service, change, health, note] = value;
    visit(id, service, change, health, note);
  } else {
    auto& [group, number, leader, members, cause, term, index] = value;
    visit(group, number, leader, cause, term, index);
  }
}

/// A size below this takes one byte.
constexpr std::uint8_t packed_size_escape = 255;

class FieldPacker {
 public:
  void operator()(const auto&... fields) { (put(fields), ...); }
  /// A copy, which has no spare capacity.
  [[nodiscard]] std::string bytes() const { return bytes_; }

 private:
  void put_size(std::size_t size) {
    put(size < packed_size_escape ? static_cast<std::uint8_t>(size) : packed_size_escape);
    if (size >= packed_size_escape) put(size);
  }
  void put(std::string_view text) {
    put_size(text.size());
    bytes_ += text;
  }
  void put(const std::string& text) { put(std::string_view(text)); }
  void put(const Tags& tags) {
    put_size(tags.size());
    for (const auto& [key, value] : tags) (*this)(key, value);
  }
  template <class Value>
  void put(const std::vector<Value>& list) {
    put_size(list.size());
    for (const Value& one : list) put(one);
  }
  template <class Value>
  void put(const std::optional<Value>& value) {
    put(value.has_value());
    if (value) put(*value);
  }
  template <class Value>
  void put(const Value& value) {
    if constexpr (std::is_trivially_copyable_v<Value>) {
      bytes_.append(reinterpret_cast<const char*>(&value), sizeof value);
    } else {
      visit_packed_fields(value, *this);
    }
  }

  std::string bytes_;
};

/// Reads what FieldPacker wrote. Lists are appended to.
class FieldUnpacker {
 public:
  explicit FieldUnpacker(const std::string& bytes) : at_(bytes.data()) {}

  void operator()(auto&... fields) { (get(fields), ...); }

 private:
  template <class Value>
  Value next() {
    Value value{};
    get(value);
    return value;
  }
  std::size_t next_size() {
    const auto size = next<std::uint8_t>();
    return size < packed_size_escape ? size : next<std::size_t>();
  }
  void get(std::string_view& text) {
    const std::size_t size = next_size();
    text = {at_, size};
    at_ += size;
  }
  void get(std::string& text) { text = next<std::string_view>(); }
  void get(Tags& tags) {
    for (std::size_t left = next_size(); left > 0; --left) get(tags[next<std::string>()]);
  }
  template <class Value>
  void get(std::vector<Value>& list) {
    for (std::size_t left = next_size(); left > 0; --left) get(list.emplace_back());
  }
  template <class Value>
  void get(std::optional<Value>& value) {
    if (next<bool>()) value = next<Value>();
  }
  template <class Value>
  void get(Value& value) {
    if constexpr (std::is_trivially_copyable_v<Value>) {
      std::memcpy(static_cast<void*>(&value), at_, sizeof value);
      at_ += sizeof value;
    } else {
      visit_packed_fields(value, *this);
    }
  }

  const char* at_;
};

std::string packed_fields(const auto&... fields) {
  FieldPacker pack;  // NOLINT(misc-const-correctness): the next line changes it
  pack(fields...);
  return pack.bytes();
}

}  // namespace

PackedView::PackedView(const View& view, std::shared_ptr<const PackedView> before) {
  auto next = view.members.begin();
  if (before && before->depth_ < depth_max) {
    const std::vector<std::string_view> earlier = before->members();
    for (std::size_t place = 0; place < earlier.size(); ++place) {
      if (next != view.members.end() && *next == earlier[place]) {
        ++next;
      } else {
        removed_.push_back(static_cast<std::uint32_t>(place));
      }
    }
    depth_ = before->depth_ + 1;
    before_ = std::move(before);
  }
  bytes_ = packed_fields(std::vector<std::string_view>(next, view.members.end()), view);
}

std::vector<std::string_view> PackedView::members() const {
  std::vector<const PackedView*> steps;
  for (const PackedView* at = this; at != nullptr; at = at->before_.get()) steps.push_back(at);
  std::vector<std::string_view> names;
  for (; !steps.empty(); steps.pop_back()) {
    const PackedView& step = *steps.back();
    for (const std::uint32_t place : step.removed_) names[place] = {};
    if (!step.removed_.empty()) {
      std::erase_if(names, [](std::string_view name) { return name.data() == nullptr; });
    }
    FieldUnpacker read(step.bytes_);
    read(names);
  }
  return names;
}

View PackedView::unpack() const {
  View view;
  std::vector<std::string_view> added;
  FieldUnpacker read(bytes_);
  read(added, view);
  const std::vector<std::string_view> names = members();
  view.members = std::vector<std::string>(names.begin(), names.end());
  return view;
}

std::size_t PackedView::memory() const {
  return sizeof(PackedView) + bytes_.size() + (removed_.capacity() * sizeof(std::uint32_t));
}

PackedEvent::PackedEvent(const Event& event, std::shared_ptr<const ServiceVersion> services,
                         std::shared_ptr<const PackedView> view)
    : bytes_(packed_fields(event)) {
  Attachments attached{.services = std::move(services),
                       .view = std::move(view),
                       .settings = event.settings,
                       .user = event.user,
                       .checks = event.member.checks};
  if (attached != Attachments()) {
    attachments_ = std::make_shared<const Attachments>(std::move(attached));
  }
}

Event PackedEvent::unpack() const {
  Event event;
  FieldUnpacker read(bytes_);
  read(event);
  if (!attachments_) return event;
  if (attachments_->services) attachments_->services->update(event.member.services);
  if (attachments_->view) event.view = std::make_shared<const View>(attachments_->view->unpack());
  event.settings = attachments_->settings;
  event.user = attachments_->user;
  event.member.checks = attachments_->checks;
  return event;
}

}  // namespace rollcall::runtime
