// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/telemetry/token_traffic.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <utility>

#include "daemon/agent/telemetry/metrics_text.hpp"

namespace rollcall::agent {
namespace {

constexpr std::chrono::duration<double> token_load_half_life = std::chrono::minutes(1);
/// A label loses its series only to one that is this much busier, so that equals do not take turns.
constexpr double labelled_advantage = 2;

std::string_view api_label(TokenTraffic::Api api) {
  return api == TokenTraffic::Api::consul ? "consul" : "rollcall";
}

class CountedStream final : public http::StreamSource {
 public:
  CountedStream(std::unique_ptr<http::StreamSource> source, TokenTraffic::Open open)
      : source_(std::move(source)),
        open_(std::move(open)) {}

  http::StreamState fill(std::string& out, std::size_t bytes) override {
    return source_->fill(out, bytes);
  }
  void on_reader_gone() override { source_->on_reader_gone(); }
  bool wake_with(const http::Wake& wake) override { return source_->wake_with(wake); }

 private:
  std::unique_ptr<http::StreamSource> source_;
  TokenTraffic::Open open_;
};

}  // namespace

/// A blocking query counts as a stream, as it does for the server's limit.
class TokenTraffic::Ticket final : public http::Responder::Ticket {
 public:
  Ticket(TokenTraffic& traffic, SharedToken token, Api api, http::Responder next)
      : traffic_(traffic),
        token_(std::move(token)),
        api_(api),
        next_(std::move(next)) {}

  void respond(http::Response response) override { next_.respond(std::move(response)); }
  void stream(std::unique_ptr<http::StreamSource> source) override {
    next_.stream(
        std::make_unique<CountedStream>(std::move(source), traffic_.open_stream(*token_, api_)));
  }
  void wait(http::WaitingAnswer answer) override {
    answer.answer = http::late_answer(
        [inner = std::move(answer.answer), counted = traffic_.open_stream(*token_, api_)](
            http::LateAnswer::Time time) { return inner->look(time); });
    next_.wait(std::move(answer));
  }

 private:
  TokenTraffic& traffic_;
  SharedToken token_;
  Api api_;
  http::Responder next_;
};

void TokenTraffic::start(http::Server& server, Api api, const Identify& identify,
                         http::Policy policy, http::Handler handler) {
  policy.on_arrival = [this, api, identify](const http::Request& request) {
    count_request(*identify(request), api);
  };
  policy.on_overload_refusal = std::bind_front(&TokenTraffic::count_overload, this, api);
  server.set_policy(std::move(policy));
  server.start([this, api, identify, handler = std::move(handler)](
                   const http::Request& request, const http::Responder& responder) {
    handler(request,
            http::Responder(std::make_shared<Ticket>(*this, identify(request), api, responder)));
  });
}

void TokenTraffic::count_request(const Token& token, Api api) {
  ++usage_of(token)->live.at(api == Api::consul ? consul_requests : rollcall_requests);
}

void TokenTraffic::count_lease_calls(const Token& token, std::size_t calls) {
  usage_of(token)->live.at(lease_calls) += calls;
}

void TokenTraffic::count_overload(Api api, std::string_view code) {
  const std::lock_guard lock(mutex_);
  ++overloads_[{api, std::string(code)}];
}

TokenTraffic::Open TokenTraffic::open_stream(const Token& token, Api api) {
  return open(usage_of(token), api == Api::consul ? consul_streams : rollcall_streams);
}

TokenTraffic::Open TokenTraffic::open_watch(const Token& token) {
  std::shared_ptr<Usage> usage = usage_of(token);
  ++usage->live.at(watches_added);
  return open(std::move(usage), watches);
}

TokenTraffic::Open TokenTraffic::open(std::shared_ptr<Usage> usage, Column gauge) {
  ++usage->live.at(gauge);
  return {nullptr, [usage = std::move(usage), gauge](void*) { --usage->live.at(gauge); }};
}

std::shared_ptr<TokenTraffic::Usage> TokenTraffic::usage_of(const Token& token) {
  const std::lock_guard lock(mutex_);
  if (const auto found = by_label_.find(token.label); found != by_label_.end()) {
    return found->second;
  }
  if (by_label_.size() >= tracked_max) return other_;
  return by_label_.emplace(token.label, std::make_shared<Usage>()).first->second;
}

TokenTraffic::Values TokenTraffic::take_fresh(Usage& usage) {
  Values fresh{};
  for (std::size_t i = 0; i < columns; ++i) {
    fresh.at(i) = i < counters ? usage.live.at(i).exchange(0) : usage.live.at(i).load();
  }
  return fresh;
}

void TokenTraffic::publish(const Values& fresh, Usage& into) {
  std::ranges::transform(into.published, fresh, into.published.begin(), std::plus());
}

/// The rank is the sum of a label's shares of the load, the streams and the watches. So a token
/// that only hoards streams is not hidden by those that send many requests.
std::vector<TokenTraffic::Row> TokenTraffic::ranked_rows(Clock::time_point now) {
  using Measures = std::array<double, 3>;
  const auto measures_of = [](const Row& row) {
    return Measures{
        row.usage->load,
        static_cast<double>(row.fresh.at(rollcall_streams) + row.fresh.at(consul_streams)),
        static_cast<double>(row.fresh.at(watches))};
  };
  const double fading = std::exp2(-((now - scraped_at_) / token_load_half_life));
  scraped_at_ = now;
  std::vector<Row> rows;
  Measures totals = {1, 1, 1};
  for (const auto& [label, usage] : by_label_) {
    const Row& row = rows.emplace_back(Row{&label, usage.get(), take_fresh(*usage)});
    const std::uint64_t counted =
        std::accumulate(row.fresh.begin(), row.fresh.begin() + counters, std::uint64_t{0});
    usage->load = (usage->load * fading) + static_cast<double>(counted);
    std::ranges::transform(totals, measures_of(row), totals.begin(), std::plus());
  }
  for (Row& row : rows) {
    const Measures own = measures_of(row);
    row.rank = std::inner_product(own.begin(), own.end(), totals.begin(), 0.0, std::plus(),
                                  std::divides());
    if (row.usage->is_labelled) row.rank *= labelled_advantage;
  }
  std::ranges::stable_sort(rows, std::ranges::greater(), &Row::rank);
  return rows;
}

std::string TokenTraffic::scrape(Clock::time_point now) {
  const std::lock_guard lock(mutex_);
  const auto reset_gauges = [](Usage& usage) {
    std::fill(usage.published.begin() + counters, usage.published.end(), 0);
  };
  reset_gauges(*other_);
  publish(take_fresh(*other_), *other_);
  std::size_t labelled = 0;
  for (const Row& row : ranked_rows(now)) {
    reset_gauges(*row.usage);
    row.usage->is_labelled = ++labelled <= labelled_max;
    publish(row.fresh, row.usage->is_labelled ? *row.usage : *other_);
  }
  has_other_ = has_other_ || labelled > labelled_max;
  std::erase_if(by_label_, [](const auto& one) {
    const bool is_in_use = one.second.use_count() > 1;
    return !one.second->is_labelled && one.second->load < 1 && !is_in_use;
  });
  return text();
}

std::string TokenTraffic::text() const {
  using Type = MetricsText::Type;
  std::vector<std::pair<std::string_view, const Values*>> series;
  for (const auto& [label, usage] : by_label_) {
    if (usage->is_labelled) series.emplace_back(label, &usage->published);
  }
  if (has_other_) series.emplace_back("(other)", &other_->published);
  MetricsText out;
  const auto write = [&](Column column) {
    for (const auto& [label, values] : series) {
      out.sample(static_cast<double>(values->at(column)), {{"token", label}});
    }
  };
  const auto write_of_api = [&](Api api, Column column) {
    for (const auto& [label, values] : series) {
      out.sample(static_cast<double>(values->at(column)),
                 {{"token", label}, {"api", api_label(api)}});
    }
  };
  out.family("token_requests_total", Type::counter,
             "Requests that arrived, including refused ones, by the name of their token.");
  write_of_api(Api::rollcall, rollcall_requests);
  write_of_api(Api::consul, consul_requests);
  out.family("token_lease_calls_total", Type::counter,
             "Calls within batches of POST /v1/leases, by the name of their token.");
  write(lease_calls);
  out.family("token_streams", Type::gauge,
             "Open event streams and blocking queries, by the name of their token.");
  write_of_api(Api::rollcall, rollcall_streams);
  write_of_api(Api::consul, consul_streams);
  out.family("token_watches", Type::gauge,
             "Open watches within shared streams, by the name of their token.");
  write(watches);
  out.family("token_watches_added_total", Type::counter,
             "Watches that were added to shared streams, by the name of their token.");
  write(watches_added);
  out.family("http_overloaded_total", Type::counter,
             "Requests that were refused because this agent had no room, by error code.");
  for (const auto& [key, count] : overloads_) {
    out.sample(static_cast<double>(count), {{"api", api_label(key.first)}, {"code", key.second}});
  }
  return out.take();
}

}  // namespace rollcall::agent
