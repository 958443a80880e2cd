// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/api/watches/stale_streams.hpp"

#include <utility>

#include "protocol/member/log/stale_guard.hpp"
#include "system/io/process/clock.hpp"

namespace rollcall::agent {
namespace {

/// Thousands of watches share one copy of the status.
constexpr Duration stale_check_interval = std::chrono::milliseconds(20);

class SourceUntilStale final : public http::StreamSource {
 public:
  SourceUntilStale(std::shared_ptr<StaleStreams> stale, std::unique_ptr<http::StreamSource> source)
      : stale_(std::move(stale)),
        source_(std::move(source)) {}

  http::StreamState fill(std::string& out, std::size_t bytes) override {
    const http::StreamState state = source_->fill(out, bytes);
    if (state != http::StreamState::waiting) return state;
    const auto error = stale_->error();
    if (!error) return state;
    http::append_closed(out, to_text(error->code), error->message);
    return http::StreamState::ended;
  }
  bool wake_with(const http::Wake& wake) override { return source_->wake_with(wake); }

 private:
  std::shared_ptr<StaleStreams> stale_;
  std::unique_ptr<http::StreamSource> source_;
};

}  // namespace

std::optional<Error> StaleStreams::error() {
  const Instant now = io::current_instant();
  if (groups_ == nullptr || now < next_check_.load()) return std::nullopt;
  const AgreementStatus status = groups_->status();
  if (member::is_too_stale_to_stream(status.stale_for)) {
    return member::stale_error(status.trouble.empty() ? status.unready : status.trouble);
  }
  next_check_ = now + stale_check_interval;
  return std::nullopt;
}

std::optional<Error> StaleStreams::error_after_catching_up() {
  auto found = error();
  return found && groups_->status().stale_for ? found : std::nullopt;
}

std::unique_ptr<http::StreamSource> StaleStreams::guard(
    std::unique_ptr<http::StreamSource> source) {
  return std::make_unique<SourceUntilStale>(shared_from_this(), std::move(source));
}

}  // namespace rollcall::agent
