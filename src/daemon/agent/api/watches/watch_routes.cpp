// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <atomic>
#include <deque>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <utility>

#include <nlohmann/json.hpp>

#include "daemon/agent/api/routing/routes.hpp"
#include "daemon/agent/auth/sign_in.hpp"
#include "daemon/agent/telemetry/agent_limits.hpp"
#include "embedded/runtime/embedding/bell.hpp"
#include "system/io/process/clock.hpp"
#include "system/io/process/random_seed.hpp"

/// Streams that carry many watches. Each watch is served by the route of its own stream.
namespace rollcall::agent {
namespace {

class SharedStream;

/// Threads: the server's.
struct SharedStreams {
  /// Of all streams together, and of one.
  static constexpr std::size_t watches_max = 65'536;
  static constexpr std::size_t watches_per_stream_max = 16'384;

  std::map<api::WatchType, const http::Route*> routes;
  std::map<std::string, SharedStream*> by_id;
  /// Each hold that a bell follows counts as a watch.
  std::shared_ptr<std::atomic<std::size_t>> watches = std::make_shared<std::atomic<std::size_t>>();
  std::shared_ptr<StaleStreams> stale;
};

/// The keys of one stream's watches that have news.
///
/// Threads: any.
class WokenWatches {
 public:
  void wake_with(http::Wake wake) {
    const std::scoped_lock lock(mutex_);
    wake_ = std::move(wake);
  }
  void add(std::uint64_t key) {
    const std::scoped_lock lock(mutex_);
    if (keys_.empty() && wake_) wake_();
    keys_.insert(key);
  }
  /// For news that belongs to no key.
  void wake() {
    const std::scoped_lock lock(mutex_);
    if (wake_) wake_();
  }
  std::set<std::uint64_t> take() {
    const std::scoped_lock lock(mutex_);
    return std::exchange(keys_, {});
  }

 private:
  std::mutex mutex_;
  std::set<std::uint64_t> keys_;
  http::Wake wake_;
};

/// Takes the answer of a watch's route, which may come on any thread.
class WatchTicket final : public http::Responder::Ticket {
 public:
  explicit WatchTicket(std::function<void()> wake) : wake_(std::move(wake)) {}

  void respond(http::Response response) override {
    refusal = std::move(response);
    publish();
  }
  void stream(std::unique_ptr<http::StreamSource> opened) override {
    source = std::move(opened);
    wakes_itself = source->wake_with(wake_);
    publish();
  }
  void wait(http::WaitingAnswer) override {
    respond(http::error_response(not_allowed("this is not a stream")));
  }

  bool is_of_group = false;
  TokenTraffic::Open counted;
  /// The rest may be read once this is set.
  std::atomic<bool> is_answered = false;
  std::unique_ptr<http::StreamSource> source;
  http::Response refusal;
  bool wakes_itself = false;

 private:
  void publish() {
    is_answered = true;
    wake_();
  }

  std::function<void()> wake_;
};

class SharedStream final : public http::StreamSource {
 public:
  SharedStream(std::shared_ptr<SharedStreams> all, const Call& call)
      : all_(std::move(all)),
        opener_(call.token),
        sign_in_(call.context.sign_in),
        traffic_(call.context.traffic) {
    // Readers from before that header would take the event "stale" for one of a watch.
    if (call.request.header(http::QuickHeartbeats::header)) stale_check_at_ = Instant();
    all_->by_id[id_] = this;
  }
  ~SharedStream() override {
    all_->by_id.erase(id_);
    *all_->watches -= watches_.size();
  }

  [[nodiscard]] const Token& opener() const { return *opener_; }
  const std::shared_ptr<runtime::Bell>& bell() {
    if (bell_) return bell_;
    runtime::Bell::Budget budget{all_->watches, SharedStreams::watches_max,
                                 SharedStreams::watches_per_stream_max};
    if (traffic_ != nullptr) {
      budget.count = [traffic = traffic_, token = opener_] { return traffic->open_watch(*token); };
    }
    return bell_ = std::make_shared<runtime::Bell>(budget, [woken = woken_] { woken->wake(); });
  }
  void remove(std::uint64_t key) {
    *all_->watches -= watches_.erase(key);
    polled_.erase(key);
  }

  [[nodiscard]] bool has_room_for(std::size_t count) const {
    return *all_->watches + count <= SharedStreams::watches_max &&
           watches_.size() + count <= SharedStreams::watches_per_stream_max;
  }

  void add(const api::Watch& watch, const Call& call) {
    const auto ticket =
        std::make_shared<WatchTicket>([woken = woken_, key = watch.key] { woken->add(key); });
    tokens_.insert(call.token);
    if (auto* const traffic = call.context.traffic) {
      ticket->counted = traffic->open_watch(*call.token);
    }
    ticket->is_of_group =
        watch.type == api::WatchType::group || watch.type == api::WatchType::shards;
    if (watches_.insert_or_assign(watch.key, ticket).second) ++*all_->watches;
    http::Request request{.method = "GET", .raw_path = std::string(api::open_watches.pattern)};
    // The watch's route checks the name against the token that these show.
    for (const char* const name : {"Authorization", "Cookie", "Host"}) {
      if (const auto value = call.request.header(name)) request.headers.emplace_back(name, *value);
    }
    if (watch.type == api::WatchType::group) request.query.emplace_back("wait", "true");
    if (!watch.member.empty()) request.query.emplace_back("member", watch.member);
    if (watch.since) request.query.emplace_back("since", std::to_string(*watch.since));
    all_->routes.at(watch.type)->handler(request, {watch.name}, http::Responder(ticket));
  }

  bool wake_with(const http::Wake& wake) override {
    woken_->wake_with(wake);
    return false;
  }

  /// Goes on where it stopped, so that a busy watch does not starve the others.
  http::StreamState fill(std::string& out, std::size_t bytes) override {
    if (!std::exchange(has_begun_, true)) {
      http::append_frame(
          out, {.event = api::stream_event.name, .data = api::to_json(api::WatchStream{id_})});
    }
    if (unfinished_) fill_from(std::exchange(unfinished_, nullptr), /*is_marked=*/true, out, bytes);
    fill_from_due(out, bytes);
    if (due_.empty()) {
      collect_due();
      fill_from_due(out, bytes);
    }
    if (unfinished_) return http::StreamState::within_frame;
    ring(out);
    report_staleness(out);
    return out.empty() ? http::StreamState::waiting : http::StreamState::more;
  }

 private:
  using Ticket = std::shared_ptr<WatchTicket>;

  static api::ErrorDetail detail_of(const Error& error) {
    return {.code = std::string(to_text(error.code)), .message = error.message};
  }

  [[nodiscard]] bool have_tokens_kept_scope() {
    return sign_in_ == nullptr || std::erase_if(tokens_, [this](const SharedToken& token) {
                                    return !sign_in_->tokens().has_kept_scope(*token);
                                  }) == 0;
  }

  /// A silent watch learns only by being asked that the agent is stale, or that its token has
  /// changed.
  void collect_due() {
    constexpr Duration sweep_interval = std::chrono::milliseconds(400);
    const std::set<std::uint64_t> woken = woken_->take();
    const Instant now = io::current_instant();
    if (now >= sweep_at_ && (all_->stale->error() || !have_tokens_kept_scope())) {
      sweep_at_ = now + sweep_interval;
      for (const auto& [key, watch] : watches_) due_.push_back(key);
    } else {
      std::ranges::set_union(woken, polled_, std::back_inserter(due_));
    }
  }

  void fill_from_due(std::string& out, std::size_t bytes) {
    while (!due_.empty() && out.size() < bytes && !unfinished_) {
      last_key_ = due_.front();
      due_.pop_front();
      const auto found = watches_.find(last_key_);
      if (found == watches_.end() || !found->second->is_answered) continue;
      if (!found->second->wakes_itself) polled_.insert(last_key_);
      fill_from(found->second, /*is_marked=*/false, out, bytes);
    }
  }

  void ring(std::string& out) {
    if (!bell_) return;
    const api::BellRing ring{bell_->take(api::BellRing::ids_max)};
    if (ring.ids.empty()) return;
    http::append_frame(out, {.event = api::bell_event.name, .data = api::to_json(ring)});
  }

  /// Watches of services and events go on without a majority, but another agent may know more.
  void report_staleness(std::string& out) {
    const Instant now = io::current_instant();
    if (now < stale_check_at_) return;
    stale_check_at_ = now + http::QuickHeartbeats::interval;
    if (const auto error = all_->stale->error_after_catching_up()) {
      http::append_frame(out,
                         {.event = api::stale_event.name, .data = api::to_json(detail_of(*error))});
    }
  }

  /// For the watch of last_key_, which is removed if it has ended.
  void fill_from(const Ticket& watch, bool is_marked, std::string& out, std::size_t bytes) {
    const auto mark = [&out](const api::WatchMark& data) {
      http::append_frame(out, {.event = api::watch_event.name, .data = api::to_json(data)});
    };
    if (!watch->source) {
      mark({.key = last_key_,
            .ended = true,
            .status = watch->refusal.status,
            .error = api::answer_or_default<api::Error>(*watch->refusal.body).error});
      return remove(last_key_);
    }
    std::string frames;
    const http::StreamState state = watch->source->fill(frames, bytes);
    if (!frames.empty() && !is_marked) mark({.key = last_key_});
    out += frames;
    if (state == http::StreamState::within_frame) unfinished_ = watch;
    if (state == http::StreamState::more) woken_->add(last_key_);
    if (state != http::StreamState::ended) return;
    api::WatchMark end{.key = last_key_, .ended = true};
    if (const auto error = watch->is_of_group ? all_->stale->error() : std::nullopt) {
      end.status = failure_problem(*error).status;
      end.error = detail_of(*error);
    }
    mark(end);
    remove(last_key_);
  }

  std::shared_ptr<SharedStreams> all_;
  SharedToken opener_;
  SignIn* sign_in_;
  TokenTraffic* traffic_;
  std::set<SharedToken> tokens_;  // that have added watches
  std::string id_ = random_word() + random_word();
  std::map<std::uint64_t, std::shared_ptr<WatchTicket>> watches_;
  std::uint64_t last_key_ = 0;
  std::shared_ptr<WokenWatches> woken_ = std::make_shared<WokenWatches>();
  std::set<std::uint64_t> polled_;  // watches of services and events, which do not wake themselves
  std::shared_ptr<runtime::Bell> bell_;  // null until a request names it
  std::deque<std::uint64_t> due_;
  Instant sweep_at_{};
  Ticket unfinished_;  // the watch whose frame is sent in part
  Instant stale_check_at_ = never;
  bool has_begun_ = false;
};

SharedStream* find_stream(const SharedStreams& all, const std::string& id, const Token& token) {
  const auto found = all.by_id.find(id);
  const bool is_usable =
      found != all.by_id.end() && token.may_use_stream_of(found->second->opener());
  return is_usable ? found->second : nullptr;
}

void patch_watches(const std::shared_ptr<SharedStreams>& all, Call& call) {
  const auto changes = call.read<api::WatchChanges>(call.object("add, remove"));
  SharedStream* const found = find_stream(*all, call.path.at(0), *call.token);
  if (found == nullptr) {
    call.refuse({.status = 404,
                 .code = "unknown-stream",
                 .message = "this agent has no such stream; open one with GET /v1/watches",
                 .field = "id"});
  }
  if (call.is_refused || found == nullptr) return;
  SharedStream& stream = *found;
  for (const std::uint64_t key : changes.remove) stream.remove(key);
  if (!stream.has_room_for(changes.add.size())) {
    return call.refuse({.status = 503,
                        .code = "too-many-watches",
                        .message = "no watch was added; allowed: " +
                                   std::to_string(SharedStreams::watches_per_stream_max) +
                                   " on a stream, and " +
                                   std::to_string(SharedStreams::watches_max) + " at an agent"});
  }
  for (const api::Watch& watch : changes.add) stream.add(watch, call);
  call.respond(json_answer(api::WatchStream{call.path.at(0)}));
}

}  // namespace

FindBell add_watch_routes(Routes& routes, const http::Router& router) {
  const auto all = std::make_shared<SharedStreams>();
  all->stale = routes.stale_streams();
  if (AgentLimits* const limits = routes.context().limits) {
    limits->add([all] {
      return std::vector<LimitUsage>{{"watches", *all->watches, SharedStreams::watches_max}};
    });
  }
  routes.add(
      api::open_watches, {Right::read, About::by_handler, Work::other, Audited::no},
      [all](Call& call) { call.responder.stream(std::make_unique<SharedStream>(all, call)); });
  routes.add(api::change_watches, {Right::read, About::by_handler, Work::other, Audited::no},
             std::bind_front(patch_watches, all));
  for (const http::Route& route : router.routes()) {
    if (route.method != "GET") continue;
    if (route.pattern == api::watch_group.pattern) all->routes[api::WatchType::group] = &route;
    if (route.pattern == api::watch_shards.pattern) all->routes[api::WatchType::shards] = &route;
    if (route.pattern == api::watch_service.pattern) all->routes[api::WatchType::service] = &route;
    if (route.pattern == api::follow_events.pattern) all->routes[api::WatchType::events] = &route;
  }
  return [all](const std::string& id, const Token& token) {
    SharedStream* const stream = find_stream(*all, id, token);
    return stream == nullptr ? nullptr : stream->bell();
  };
}

}  // namespace rollcall::agent
