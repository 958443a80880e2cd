// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <atomic>
#include <cstdio>
#include <mutex>

#include "base/schema/errors.hpp"
#include "base/schema/service_fields.hpp"
#include "client/agent_link.hpp"
#include "client/api/conversions.hpp"
#include "client/feeds.hpp"
#include "client/lease/turns.hpp"
#include "client/lease_requests.hpp"
#include "rollcall/client.hpp"
#include "system/io/process/background.hpp"
#include "system/io/process/exceptions.hpp"
#include "system/io/process/forks.hpp"

namespace rollcall {
namespace {

template <class T>
std::expected<void, Error> without_value(const std::expected<T, Error>& answer) {
  if (!answer) return std::unexpected(answer.error());
  return {};
}

/// An answer as the library's own type.
template <class T>
auto converted(const std::expected<client::Answer<T>, Error>& answer)
    -> std::expected<decltype(api::from_api(*answer)), Error> {
  if (!answer) return std::unexpected(answer.error());
  return api::from_api(*answer);
}

/// In a path, an empty value would name another operation.
std::unexpected<Error> missing_value(std::string_view field) {
  return std::unexpected(invalid_option(field, "it must not be empty"));
}

/// What the agent would refuse, as far as a client can tell.
std::optional<Error> serving_error(Service service) {
  const auto is_command = [](const auto& one) { return one.check.type == CheckType::command; };
  if (is_command(service) || std::ranges::any_of(service.checks, is_command)) {
    const std::string allowed(api::annotation<&GroupCheck::type>.allowed);
    return value_refusal("check.type", "command", allowed).error();
  }
  if (const auto times = check_serving_times(service); !times) return times.error();
  service.id = serving_id(service);
  const auto checked = with_checked_fields(std::move(service));
  return checked ? std::nullopt : std::optional(checked.error());
}

}  // namespace

/// Has one link for each process: a forked child opens its own at its first call.
class Client::Impl {
 public:
  using AgentLink = client::AgentLink;

  explicit Impl(const ClientOptions& options) : options_(AgentLink::with_defaults(options)) {}
  Impl(const Impl&) = delete;
  Impl& operator=(const Impl&) = delete;
  ~Impl() {
    try {
      close();
    } catch (...) {
      io::report_exception("a client was not closed in order");
    }
    delete current_.load();
  }

  /// Takes no lock of the parent, because one of its threads might have held it during the fork.
  std::expected<std::shared_ptr<AgentLink>, Error> link() {
    ProcessLink& own = of_this_process();
    const std::scoped_lock lock(own.mutex);
    if (is_closed_) return std::unexpected(Error{ErrorCode::closed, "the client is closed"});
    if (own.link) return own.link;
    auto opened = AgentLink::open(options_);
    if (opened) own.link = *opened;
    return opened;
  }

  /// The link's thread and connections end with its last candidate or watch.
  void close() {
    ProcessLink& own = of_this_process();
    std::unique_lock lock(own.mutex);
    is_closed_ = true;
    const auto closing = std::exchange(own.link, nullptr);
    lock.unlock();
    if (closing) closing->close();
  }

  /// Calls `use` with the link, or returns why there is none.
  template <class Use>
  std::invoke_result_t<Use, AgentLink&> with_link(const Use& use) {
    const auto own = link();
    if (!own) return std::unexpected(own.error());
    return use(**own);
  }

  template <class T, class Body>
  auto call(const api::Operation<T, Body>& operation, const client::Request<Body>& request = {}) {
    return with_link([&](AgentLink& own) { return own.call(operation, request); });
  }

  [[nodiscard]] Duration timeout() const { return options_.timeout; }

  std::expected<Subscription, Error> watch(AgentLink::Feed feed, OnError on_error) {
    feed.on_error = std::move(on_error);
    if (!feed.on_error) {
      feed.on_error = [](const Error& error) {
        std::fprintf(stderr, "rollcall: a watch is out of date: %s\n", error.message.c_str());
      };
    }
    return with_link([&](AgentLink& own) { return own.follow(std::move(feed)); });
  }

 private:
  struct ProcessLink {
    std::shared_ptr<AgentLink> link;
    io::ForkMark fork;
    std::mutex mutex;
  };

  ProcessLink& of_this_process() {
    ProcessLink* known = current_;
    if (known != nullptr && !known->fork.is_inherited()) return *known;
    auto own = std::make_unique<ProcessLink>();
    return current_.compare_exchange_strong(known, own.get()) ? *own.release() : *known;
  }

  ClientOptions options_;
  std::atomic<ProcessLink*> current_ = nullptr;
  std::atomic<bool> is_closed_ = false;
};

std::expected<Client, Error> Client::create(const ClientOptions& options) {
  auto impl = std::make_shared<Impl>(options);
  if (const auto link = impl->link(); !link) return std::unexpected(link.error());
  return Client(std::move(impl));
}

Client::Client(std::shared_ptr<Impl> impl) : impl_(std::move(impl)) {}
Client::Client(Client&&) noexcept = default;
Client& Client::operator=(Client&&) noexcept = default;
Client::~Client() = default;

void Client::close() {
  impl_->close();
}

std::expected<void, Error> Client::bootstrap(std::chrono::nanoseconds timeout) {
  if (timeout < std::chrono::milliseconds(100) || timeout > std::chrono::minutes(1)) {
    return std::unexpected(invalid_option("timeout", "allowed: 100ms to 1m"));
  }
  const auto own = impl_->link();
  if (!own) return std::unexpected(own.error());
  client::AgentLink& link = **own;
  // Only this call is repeated while the agent starts: a second founding would be refused.
  constexpr std::chrono::seconds start_time{5};
  io::poll_until(link.closing(), std::min<Duration>(timeout, start_time), [&] {
    const auto health = link.call_once(api::get_health, {});
    return health || health.error().code != ErrorCode::unreachable;
  });
  return without_value(link.call_once(api::bootstrap_cluster, client::agreed_request({}, timeout)));
}

std::expected<void, Error> Client::wait_until_ready(std::chrono::nanoseconds timeout) {
  using std::chrono::milliseconds;
  const auto own = impl_->link();
  if (!own) return std::unexpected(own.error());
  client::AgentLink& link = **own;
  const auto each = std::chrono::ceil<milliseconds>(
      std::clamp<Duration>(timeout, milliseconds(100), impl_->timeout()));
  std::expected<void, Error> ready;
  io::poll_until(link.closing(), timeout, [&] {
    ready = without_value(
        link.call_once(api::get_readiness, {.query = {{"for", "serving"}}, .timeout = each}));
    // This also tries the token.
    if (ready) ready = without_value(link.call_once(api::list_services, {.timeout = each}));
    return ready || (ready.error().code != ErrorCode::not_ready &&
                     ready.error().code != ErrorCode::no_quorum &&
                     ready.error().code != ErrorCode::unreachable);
  });
  if (auto closed = link.why_closed()) return std::unexpected(*std::move(closed));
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
  auto feed = impl_->with_link(
      [&](auto& link) { return client::event_feed(link, since, std::move(callback)); });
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
  return impl_->with_link([&](auto& link) { return link.report(id, {health, note}); });
}

std::expected<Serving, Error> Client::serving(const Service& service, PortCheck port_check,
                                              AbsentAgent absent_agent) {
  if (service.name.empty()) return missing_value("name");
  if (absent_agent == AbsentAgent::wait) {
    if (auto error = serving_error(service)) return std::unexpected(*std::move(error));
  }
  return impl_->with_link([&](auto& link) {
    return link.serve({service, port_check == PortCheck::tcp}, absent_agent);
  });
}

std::expected<Group, Error> Client::group(const std::string& name, Consistency consistency) const {
  if (auto error = group_name_error(name)) return std::unexpected(*std::move(error));
  return converted(
      impl_->call(api::get_group, client::read_request(name, consistency, impl_->timeout())));
}

std::expected<Subscription, Error> Client::watch_group(const std::string& name, OnGroup callback,
                                                       OnError on_error) {
  if (auto error = group_name_error(name)) return std::unexpected(*std::move(error));
  return impl_->watch(client::group_feed(name, std::move(callback)), std::move(on_error));
}

std::expected<GroupOutcome, Error> Client::join_group(const std::string& name,
                                                      const GroupMemberSpec& member) {
  if (auto error = group_name_error(name)) return std::unexpected(*std::move(error));
  if (auto error = name_error("id", member.id)) return std::unexpected(*std::move(error));
  return converted(
      impl_->call(api::join_group, client::join_request(name, member, impl_->timeout())));
}

std::expected<GroupOutcome, Error> Client::leave_group(const std::string& name,
                                                       const std::string& id) {
  if (auto error = group_name_error(name)) return std::unexpected(*std::move(error));
  if (auto error = name_error("id", id)) return std::unexpected(*std::move(error));
  return converted(
      impl_->call(api::leave_group, client::agreed_request({name, id}, impl_->timeout())));
}

std::expected<Candidate, Error> Client::lead(const CandidateOptions& options,
                                             Candidate::OnChange on_change) {
  return impl_->with_link([&](auto& link) { return link.lead(options, std::move(on_change)); });
}

std::expected<Lock, Error> Client::lock(const std::string& name, const LockOptions& options) {
  return lease::take_lock([this](const auto& given) { return lead(given); }, name, options);
}

std::expected<GroupMembership, Error> Client::member_of(const std::string& group,
                                                        const MembershipOptions& options) {
  return lease::join_as_member([this](const auto& given) { return lead(given); }, group, options);
}

std::expected<ShardWorker, Error> Client::shards(const std::string& group,
                                                 const ShardOptions& options) {
  return lease::join_as_worker([this](const auto& given) { return lead(given); }, group, options);
}

std::expected<void, Error> Client::run_shards(const std::string& group, const ShardWork& work,
                                              const ShardOptions& options,
                                              const std::stop_token& stop) {
  return lease::run_shards([this](const auto& given) { return lead(given); }, group, work, options,
                           stop);
}

std::expected<ShardMap, Error> Client::shard_map(const std::string& group,
                                                 Consistency consistency) const {
  if (auto error = group_name_error(group)) return std::unexpected(*std::move(error));
  auto answer =
      impl_->call(api::get_shards, client::read_request(group, consistency, impl_->timeout()));
  if (!answer) return std::unexpected(answer.error());
  ShardMap& map = *answer;
  return std::move(map);
}

std::expected<Subscription, Error> Client::watch_shards(const std::string& group,
                                                        OnShardMap callback, OnError on_error) {
  if (auto error = group_name_error(group)) return std::unexpected(*std::move(error));
  return impl_->watch(client::shard_feed(group, std::move(callback)), std::move(on_error));
}

}  // namespace rollcall
