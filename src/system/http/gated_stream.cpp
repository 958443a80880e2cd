// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/http/gated_stream.hpp"

#include <memory>
#include <string>
#include <utility>

namespace rollcall::http {
namespace {

class GatedStream final : public StreamSource {
 public:
  GatedStream(std::unique_ptr<StreamSource> source, Recheck recheck)
      : source_(std::move(source)),
        recheck_(std::move(recheck)) {}

  StreamState fill(std::string& out, std::size_t bytes) override {
    if (state_ == StreamState::within_frame || !recheck_()) {
      state_ = source_->fill(out, bytes);
      return state_;
    }
    append_closed(out, "not-allowed", "this client is no longer allowed to read this");
    return StreamState::ended;
  }
  void on_reader_gone() override { source_->on_reader_gone(); }
  bool wake_with(const Wake& wake) override { return source_->wake_with(wake); }

 private:
  std::unique_ptr<StreamSource> source_;
  StreamState state_ = StreamState::waiting;
  Recheck recheck_;
};

class GatedTicket final : public Responder::Ticket {
 public:
  GatedTicket(Responder responder, Recheck recheck)
      : responder_(std::move(responder)),
        recheck_(std::move(recheck)) {}

  void respond(Response response) override { responder_.respond(std::move(response)); }
  void stream(std::unique_ptr<StreamSource> source) override {
    responder_.stream(std::make_unique<GatedStream>(std::move(source), std::move(recheck_)));
  }
  void wait(WaitingAnswer answer) override {
    answer.answer = late_answer(
        [inner = std::move(answer.answer), recheck = std::move(recheck_)](LateAnswer::Time time) {
          std::optional<Response> response = inner->look(time);
          if (response) response = recheck().value_or(*std::move(response));
          return response;
        });
    responder_.wait(std::move(answer));
  }

 private:
  Responder responder_;
  Recheck recheck_;
};

}  // namespace

Responder with_recheck(const Responder& responder, Recheck recheck) {
  return Responder(std::make_shared<GatedTicket>(responder, std::move(recheck)));
}

}  // namespace rollcall::http
