// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <map>

#include "base/schema/values.hpp"
#include "embedded/capi/boundary.hpp"

namespace rollcall::capi {
namespace {

/// A bare number is in seconds.
std::string with_unit(const std::string& duration) {
  const bool is_number =
      !duration.empty() && duration.find_first_not_of("0123456789.") == std::string::npos;
  return is_number ? duration + "s" : duration;
}

/// Messages do not quote it: it may be a token.
std::pair<std::string, std::string> split_setting(const std::string& text) {
  const std::size_t equals = text.find('=');
  if (equals == std::string::npos) {
    throw Refusal(invalid_option("settings", "one has no '='; allowed: NAME=VALUE"));
  }
  std::string name = text.substr(0, equals);
  std::ranges::replace(name, '_', '-');
  return {name, text.substr(equals + 1)};
}

const schema::Key& member_key(const std::string& name) {
  const schema::Key* const key = schema::find_key(name);
  if (key == nullptr) {
    const std::string near(schema::nearest_key(name));
    throw Refusal(invalid_option(
        shown(name), "unknown setting" + (near.empty() ? "" : "; did you mean '" + near + "'?")));
  }
  if (std::visit([](const auto& field) { return field.at.is_in_options; }, key->field)) return *key;
  throw Refusal(
      invalid_option(name, "only 'rollcall agent' has this setting, not an embedded member"));
}

Options member_options(const char* const* texts) {
  std::map<const schema::Key*, schema::RawValue> values;
  for (const std::string& text : texts_of(texts)) {
    const auto [name, value] = split_setting(text);
    const schema::Key& key = member_key(name);
    const bool is_duration = std::holds_alternative<schema::DurationField>(key.field);
    values[&key].items.push_back(is_duration ? with_unit(value) : value);
  }
  schema::Settings settings;
  for (const auto& [key, value] : values) {
    const auto assigned = schema::assign(settings, *key, value);
    if (!assigned) throw Refusal(invalid_option(key->name, assigned.error()));
    if (key->name == "key-file" && settings.key_file.empty()) {
      throw Refusal(invalid_option(key->name, "it is empty; leave it out to run without a key"));
    }
  }
  settings.events_list_services = false;  // their JSON has none
  return static_cast<const Options&>(settings);
}

ClientOptions client_options(const char* const* texts) {
  ClientOptions options;
  std::string timeout = duration_text(options.timeout);
  const std::map<std::string, std::string*> fields = {{"http", &options.http},
                                                      {"token", &options.token},
                                                      {"ca-file", &options.ca_file},
                                                      {"cert-file", &options.cert_file},
                                                      {"cert-key-file", &options.cert_key_file},
                                                      {"timeout", &timeout}};
  for (const std::string& text : texts_of(texts)) {
    const auto [name, value] = split_setting(text);
    if (!fields.contains(name)) {
      throw Refusal(invalid_option(
          shown(name),
          "unknown setting; allowed: http, token, ca-file, cert-file, cert-key-file, timeout"));
    }
    *fields.at(name) = value;
  }
  const auto time = parse_duration(with_unit(timeout));
  if (!time) {
    throw Refusal(
        invalid_option("timeout", "found '" + shown(timeout) + "'; allowed: 100ms to 1m"));
  }
  options.timeout = *time;
  return options;
}

std::unique_ptr<rollcall_handle> handle_of(std::variant<Agent, Client> access) {
  return std::make_unique<rollcall_handle>(
      std::make_shared<rollcall_handle::Shared>(std::move(access)));
}

Agent& member_of(rollcall_handle* handle) {
  if (Agent* const agent = std::get_if<Agent>(&opened(handle).access)) return *agent;
  throw Refusal({ErrorCode::not_allowed, "a client is no member, so it does not join or leave"});
}

}  // namespace

extern "C" {

rollcall_error* rollcall_agent_create(const char* const* settings, rollcall_handle** out) {
  return produce(out, [&] { return handle_of(value_of(Agent::create(member_options(settings)))); });
}

rollcall_error* rollcall_client_create(const char* const* settings, rollcall_handle** out) {
  return produce(out,
                 [&] { return handle_of(value_of(Client::create(client_options(settings)))); });
}

rollcall_error* rollcall_join(rollcall_handle* handle, const char* const* seeds) {
  return guarded([&] { value_of(member_of(handle).join(texts_of(seeds))); });
}

rollcall_error* rollcall_leave(rollcall_handle* handle) {
  return guarded([&] { value_of(member_of(handle).leave()); });
}

void rollcall_close(rollcall_handle* handle) {
  if (!is_own(handle) || !handle->shared->closing.source().request_stop()) return;
  std::visit([](auto& access) { access.close(); }, handle->shared->access);
}

void rollcall_free(rollcall_handle* handle) {
  rollcall_close(handle);
  if (is_own(handle)) delete handle;
}

}  // extern "C"

}  // namespace rollcall::capi
