// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/api/conversions.hpp"
#include "embedded/capi/results.hpp"
#include "embedded/capi/waitable.hpp"

/// Keeps the latest state, or one batch of events, until the program takes it.
// NOLINTNEXTLINE(readability-identifier-naming): a name of rollcall.h
struct rollcall_watch final : rollcall::capi::Waitable {
 public:
  using Result = rollcall::capi::Result;

  /// The only bit of its state: take() would not wait.
  static constexpr unsigned ready = 1;

  explicit rollcall_watch(rollcall_handle* handle)
      : owner_(rollcall::capi::own(handle, "handle").shared),
        link_(rollcall::capi::opened(handle).closing.source().get_token(),
              [this] { wake_for_good(); }) {}

  void keep(rollcall::Subscription source) { source_ = std::move(source); }

  template <class State>
  void put(const State& state) {
    Result result = rollcall::capi::result_of(state);
    const Lock lock = locked();
    state_ = std::move(result);
    error_.reset();
    set_news(true);
  }

  void put(const rollcall::Event& event) {
    put(rollcall::api::to_json(rollcall::api::to_api(event)));
  }

  /// While the batch is full, further events wait in the member's own log.
  void put(const std::string& json) {
    constexpr std::size_t count_max = 1024;
    constexpr std::size_t bytes_max = std::size_t{1} << 20U;
    Lock lock = locked();
    if (!wait(lock, -1, [&] { return count_ < count_max && events_.size() < bytes_max; })) return;
    events_.append(count_++ == 0 ? R"({"events":[)" : ",").append(json);
    set_news(true);
  }

  void put(const rollcall::Error& error) {
    const Lock lock = locked();
    error_ = error;
    set_news(true);
  }

  Result take(std::int64_t timeout_ms) {
    using rollcall::capi::Refusal;
    if (const auto owner = owner_.lock()) rollcall::capi::refuse_if_failed(*owner);
    Lock lock = locked();
    if (!wait(lock, timeout_ms, [this] { return state() == ready; })) {
      throw Refusal({rollcall::ErrorCode::closed, "the watch is closed"});
    }
    if (std::exchange(count_, 0) > 0) {
      state_ = rollcall::capi::result_of(std::exchange(events_, {}) + "]}", "events");
    }
    set_news(state_ && error_);
    if (!state_ && error_) throw Refusal(*std::exchange(error_, std::nullopt));
    return std::move(state_);
  }

  void close() {
    wake_for_good();
    rollcall::Subscription ending;  // waits for its callback, after the lock is released
    const Lock lock = locked();
    std::swap(ending, source_);
  }

 private:
  [[nodiscard]] unsigned state() const override {
    return is_closed() || state_ || count_ > 0 || error_ ? ready : 0;
  }

  std::weak_ptr<rollcall_handle::Shared> owner_;
  Result state_;
  std::string events_;
  std::size_t count_ = 0;
  std::optional<rollcall::Error> error_;
  rollcall::Subscription source_;
  HandleLink link_;
};

namespace rollcall::capi {
namespace {

/// `start` gets the agent or client, and the callbacks that its watches take.
template <class Start>
rollcall_error* start_watch(rollcall_handle* handle, rollcall_watch** out, Start start) {
  return produce(out, [&] {
    auto watch = std::make_unique<rollcall_watch>(handle);
    const auto put = [to = watch.get()](const auto& news) { to->put(news); };
    auto& access = opened(handle).access;
    Agent* const agent = std::get_if<Agent>(&access);
    watch->keep(value_of(agent != nullptr ? start(*agent, put)
                                          : start(std::get<Client>(access), put, put)));
    return watch;
  });
}

}  // namespace

extern "C" {

rollcall_error* rollcall_watch_events(rollcall_handle* handle, int64_t since,
                                      rollcall_watch** out) {
  const auto from = since < 0 ? std::nullopt : std::optional(static_cast<std::uint64_t>(since));
  return start_watch(handle, out, [&]<class Access>(Access& it, auto... put) {
    if constexpr (std::same_as<Access, Client>) {
      return it.watch_events_as_json(from, put...);
    } else {
      return it.watch_events(from, put...);
    }
  });
}

rollcall_error* rollcall_watch_service(rollcall_handle* handle, const char* service,
                                       rollcall_watch** out) {
  return start_watch(handle, out, [&](auto& it, auto... put) {
    return it.watch(given(service, "service"), put...);
  });
}

rollcall_error* rollcall_watch_group(rollcall_handle* handle, const char* group,
                                     rollcall_watch** out) {
  return start_watch(handle, out, [&](auto& it, auto... put) {
    return it.watch_group(given(group, "group"), put...);
  });
}

rollcall_error* rollcall_watch_shards(rollcall_handle* handle, const char* group,
                                      rollcall_watch** out) {
  return start_watch(handle, out, [&](auto& it, auto... put) {
    return it.watch_shards(given(group, "group"), put...);
  });
}

rollcall_error* rollcall_watch_take(rollcall_watch* watch, int64_t timeout_ms,
                                    rollcall_result** out) {
  return produce(out, [&] { return own(watch, "watch").take(timeout_ms); });
}

int rollcall_watch_wait(rollcall_watch* watch, int64_t timeout_ms) {
  return !is_own(watch) || watch->await_state(rollcall_watch::ready, timeout_ms) != 0 ? 1 : 0;
}

rollcall_error* rollcall_poller_add_watch(rollcall_poller* poller, rollcall_watch* watch) {
  return guarded([&] { own(watch, "watch").add_to(own(poller, "poller"), rollcall_watch::ready); });
}

int rollcall_watch_fd(const rollcall_watch* watch) {
  return is_own(watch) ? watch->fd() : -1;
}

void rollcall_watch_close(rollcall_watch* watch) {
  if (is_own(watch)) watch->close();
}

void rollcall_watch_free(rollcall_watch* watch) {
  rollcall_watch_close(watch);
  if (is_own(watch)) delete watch;
}

}  // extern "C"

}  // namespace rollcall::capi
