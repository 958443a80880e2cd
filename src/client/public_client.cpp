// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <cstdio>

#include "client/agent_link.hpp"
#include "client/feeds.hpp"
#include "client/remote_group.hpp"
#include "io/system/process_limits.hpp"
#include "rollcall/client.hpp"
#include "schema/errors.hpp"

namespace rollcall {
namespace {

template <class T>
std::expected<void, Error> without_value(const std::expected<T, Error>& answer) {
  if (!answer) return std::unexpected(answer.error());
  return {};
}

/// In a path, an empty value would name another operation.
std::unexpected<Error> missing_value(std::string_view field) {
  return std::unexpected(invalid_option(field, "it must not be empty"));
}

}  // namespace

class Client::Impl : public client::AgentLink {
 public:
  explicit Impl(AgentLink link) : AgentLink(std::move(link)) {}
  Impl(const Impl&) = delete;
  Impl& operator=(const Impl&) = delete;
  ~Impl() { close(); }

  [[nodiscard]] Result<Subscription> watch(Feed feed, OnError on_error) const {
    feed.on_error = std::move(on_error);
    if (!feed.on_error) {
      feed.on_error = [](const Error& error) {
        std::fprintf(stderr, "rollcall: a watch is out of date: %s\n", error.message.c_str());
      };
    }
    return follow(std::move(feed));
  }
};

std::expected<Client, Error> Client::create(const ClientOptions& options) {
  auto link = client::AgentLink::open(options);
  if (!link) return std::unexpected(std::move(link).error());
  return Client(std::make_shared<Impl>(*std::move(link)));
}

Client::Client(std::shared_ptr<Impl> impl) : impl_(std::move(impl)) {}
Client::Client(Client&&) noexcept = default;
Client& Client::operator=(Client&&) noexcept = default;
Client::~Client() = default;

void Client::close() {
  impl_->close();
}

std::expected<void, Error> Client::wait_until_ready(std::chrono::nanoseconds timeout) {
  using std::chrono::milliseconds;
  const auto each = std::chrono::ceil<milliseconds>(
      std::clamp<Duration>(timeout, milliseconds(100), impl_->timeout()));
  std::expected<void, Error> ready;
  runtime::poll_until(impl_->closing(), timeout, [&] {
    ready = without_value(
        impl_->call_once(api::get_readiness, {.query = {{"for", "serving"}}, .timeout = each}));
    if (!ready && ready.error().field == "for") {  // an older agent
      ready = without_value(impl_->call_once(api::get_readiness, {.timeout = each}));
    }
    // This also tries the token.
    if (ready) ready = without_value(impl_->call_once(api::list_services, {.timeout = each}));
    return ready || (ready.error().code != ErrorCode::not_ready &&
                     ready.error().code != ErrorCode::unreachable);
  });
  if (auto closed = impl_->why_closed()) return std::unexpected(*std::move(closed));
  return ready;
}

std::expected<MemberList, Error> Client::members() const {
  const auto answer = impl_->call(api::list_members);
  if (!answer) return std::unexpected(answer.error());
  const auto all = std::make_shared<MemberList::Storage>();
  for (const auto& member : answer->members) all->push_back(std::make_shared<Member>(*member));
  std::ranges::sort(*all, {}, &Member::name);
  MemberList list(answer->self, all);
  if (list.find(answer->self) != nullptr) return list;
  return std::unexpected(
      Error{ErrorCode::unreachable, "the server is not a rollcall agent", "http"});
}

std::expected<Subscription, Error> Client::watch_events(std::optional<std::uint64_t> since,
                                                        std::function<void(const Event&)> callback,
                                                        OnError on_error) {
  const auto read = [callback = std::move(callback)](const std::string& json) {
    if (const auto event = api::from_api(api::answer_or_default<api::Event>(json))) {
      callback(*event);
    }
  };
  return watch_events_as_json(since, read, std::move(on_error));
}

std::expected<Subscription, Error> Client::watch_events_as_json(
    std::optional<std::uint64_t> since, std::function<void(const std::string&)> callback,
    OnError on_error) {
  auto feed = client::event_feed(*impl_, since, std::move(callback));
  if (!feed) return std::unexpected(std::move(feed).error());
  return impl_->watch(*std::move(feed), std::move(on_error));
}

std::expected<void, Error> Client::send_event(const std::string& name, const std::string& payload) {
  if (name.empty()) return missing_value("name");
  return without_value(impl_->call(api::send_event, {.path = {name}, .body = {payload}}));
}

std::expected<ServiceInstances, Error> Client::lookup(const std::string& service) const {
  if (auto error = service_name_error(service)) return std::unexpected(*std::move(error));
  const auto answer = impl_->call(api::look_up_service, {.path = {service}});
  if (!answer) return std::unexpected(answer.error());
  return api::answer_or_default<api::InstanceList>(answer->body).instances;
}

std::expected<Subscription, Error> Client::watch(const std::string& service, OnInstances callback,
                                                 OnError on_error) {
  if (auto error = service_name_error(service)) return std::unexpected(*std::move(error));
  return impl_->watch(client::service_feed(service, std::move(callback)), std::move(on_error));
}

std::expected<void, Error> Client::register_service(const Service& service) {
  if (service.name.empty()) return missing_value("name");
  return without_value(
      impl_->call(api::register_service,
                  {.path = {service.id.empty() ? service.name : service.id}, .body = service}));
}

std::expected<void, Error> Client::deregister_service(const std::string& id) {
  if (id.empty()) return missing_value("id");
  return without_value(impl_->call(api::deregister_service, {.path = {id}}));
}

std::expected<void, Error> Client::report_service(const std::string& id, Health health,
                                                  const std::string& note) {
  if (id.empty()) return missing_value("id");
  return without_value(impl_->call(api::report_service, {.path = {id}, .body = {health, note}}));
}

std::expected<Group, Error> Client::group(const std::string& name, Consistency consistency) const {
  if (auto error = name_error("group", name)) return std::unexpected(*std::move(error));
  return client::converted(
      impl_->call(api::get_group, client::read_request(name, consistency, impl_->timeout())));
}

std::expected<Subscription, Error> Client::watch_group(const std::string& name, OnGroup callback,
                                                       OnError on_error) {
  if (auto error = name_error("group", name)) return std::unexpected(*std::move(error));
  return impl_->watch(client::group_feed(name, std::move(callback)), std::move(on_error));
}

std::expected<GroupOutcome, Error> Client::join_group(const std::string& name,
                                                      const GroupMemberSpec& member) {
  if (auto error = name_error("group", name)) return std::unexpected(*std::move(error));
  if (auto error = name_error("id", member.id)) return std::unexpected(*std::move(error));
  return client::converted(
      impl_->call(api::join_group, client::join_request(name, member, impl_->timeout())));
}

std::expected<GroupOutcome, Error> Client::leave_group(const std::string& name,
                                                       const std::string& id) {
  if (auto error = name_error("group", name)) return std::unexpected(*std::move(error));
  if (auto error = name_error("id", id)) return std::unexpected(*std::move(error));
  return client::converted(
      impl_->call(api::leave_group, client::agreed_request({name, id}, impl_->timeout())));
}

std::expected<Candidate, Error> Client::lead(const CandidateOptions& options,
                                             Candidate::OnChange on_change) {
  if (auto closed = impl_->why_closed()) return std::unexpected(*std::move(closed));
  if (auto shortage = runtime::descriptor_shortage()) return std::unexpected(*std::move(shortage));
  return runtime::GroupAccess::stand(std::make_unique<client::RemoteGroup>(*impl_, options),
                                     options, std::move(on_change));
}

}  // namespace rollcall
