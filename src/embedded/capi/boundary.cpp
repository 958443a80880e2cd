// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/capi/boundary.hpp"

#include <nlohmann/json.hpp>

#include "base/text.hpp"
#include "base/version.hpp"

namespace rollcall::capi {

Closing::~Closing() {
  if (is_own(current_.load())) delete current_.load();
}

std::stop_source& Closing::source() {
  OfProcess* known = current_;
  if (!known->fork.is_inherited()) return known->source;
  auto made = std::make_unique<OfProcess>();
  if (known->source.stop_requested()) made->source.request_stop();
  return (current_.compare_exchange_strong(known, made.get()) ? made.release() : known)->source;
}

void refuse_if_failed(const rollcall_handle::Shared& shared) {
  const Agent* const agent = std::get_if<Agent>(&shared.access);
  if (agent == nullptr) return;
  if (auto failure = agent->failure()) throw Refusal(*std::move(failure));
}

rollcall_handle::Shared& opened(rollcall_handle* handle) {
  rollcall_handle::Shared& shared = *own(handle, "handle").shared;
  refuse_if_failed(shared);
  if (!shared.closing.source().stop_requested()) return shared;
  const bool is_member = std::holds_alternative<Agent>(shared.access);
  throw Refusal(is_member ? closed_error() : Error{ErrorCode::closed, "the client is closed"});
}

void read_details(const char* details, const api::Reader::Visit& read) {
  constexpr std::size_t bytes_max = std::size_t{1} << 17U;
  const std::string_view text = details == nullptr ? "{}" : details;
  // Reader::parse() limits the depth.
  if (text.size() > bytes_max || !api::Reader::parse(text, [](const api::Reader&) {})) {
    throw Refusal(invalid_option(
        "details", "found '" + shown(text) + "'; allowed: a JSON object of up to 128 KiB"));
  }
  const auto json = api::Reader::Json::parse(text);
  std::optional<FieldProblem> problem;
  const auto nodes = api::flatten(json);
  read(api::Reader(api::JsonView(nodes.data()), api::Source::request, problem));
  if (problem) throw Refusal(invalid_option(problem->field, problem->message));
}

std::vector<std::string> texts_of(const char* const* list) {
  std::vector<std::string> texts;
  for (; list != nullptr && *list != nullptr; ++list) texts.emplace_back(*list);
  return texts;
}

Duration timeout_of(std::int64_t milliseconds) {
  constexpr std::chrono::milliseconds for_ever = std::chrono::years(100);
  return milliseconds < 0 ? for_ever : std::min(for_ever, std::chrono::milliseconds(milliseconds));
}

}  // namespace rollcall::capi

const char* rollcall_version() {
  static const std::string text(rollcall::version());
  return text.c_str();
}

int64_t rollcall_parse_duration(const char* text) {
  const auto duration = rollcall::parse_duration(text == nullptr ? "" : text);
  return duration ? duration->count() : -1;
}

int rollcall_error_code(const rollcall_error* error) {
  static_assert(static_cast<int>(rollcall::ErrorCode::denied) + 1 == ROLLCALL_DENIED);
  return error == nullptr ? 0 : static_cast<int>(error->code) + 1;
}

const char* rollcall_error_message(const rollcall_error* error) {
  return error == nullptr ? "" : error->message.c_str();
}

const char* rollcall_error_field(const rollcall_error* error) {
  return error == nullptr ? "" : error->field.c_str();
}

int rollcall_error_is_held(const rollcall_error* error) {
  return error != nullptr && error->is_held ? 1 : 0;
}

void rollcall_error_free(rollcall_error* error) {
  delete error;
}
