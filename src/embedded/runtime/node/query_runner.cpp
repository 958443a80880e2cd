// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/node/query_runner.hpp"

#include <utility>

#include "base/schema/errors.hpp"
#include "system/io/process/shielded.hpp"

namespace rollcall::runtime {

QueryRunner::Submit QueryRunner::submitter() {
  return [this, gate = gate_](member::Command command) {
    io::PostGate::post(gate, [this, command = std::move(command)] { submit_(command); });
  };
}

void QueryRunner::close() {
  gate_->close();
  sources_.clear();
}

// --- Asking ----------------------------------------------------------------------------------

void QueryRunner::begin(member::CommandId query, QueryHooks hooks) {
  hooks_.emplace(query, std::make_shared<const QueryHooks>(std::move(hooks)));
}

void QueryRunner::end(member::CommandId query, const member::Outcome& outcome) {
  const auto hooks = hooks_.extract(query).mapped();
  if (!hooks->done) return;
  if (!outcome) return hooks->done(std::unexpected(outcome.error()));
  // Answers that were on their way to the hooks have been dropped.
  if (gate_->is_closed()) return hooks->done(std::unexpected(closed_error()));
  hooks->done(std::get<std::size_t>(*outcome));
}

template <class Call>
void QueryRunner::with_hooks(member::CommandId query, Call call) {
  const auto hooks = hooks_.find(query);
  if (hooks == hooks_.end()) return;
  io::PostGate::post(gate_, [hooks = hooks->second, call = std::move(call)] { call(*hooks); });
}

bool QueryRunner::cancel_unless_wanted(member::CommandId query, const QueryHooks& hooks) {
  const Submit submit = submitter();
  bool is_wanted = true;
  if (hooks.is_wanted) io::call_shielded([&] { is_wanted = hooks.is_wanted(); });
  if (is_wanted) return true;
  submit(member::CancelQuery{query});
  return false;
}

void QueryRunner::perform(member::QueryAnswered& effect) {
  with_hooks(effect.query, [answer = std::move(effect.answer)](const QueryHooks& hooks) {
    if (hooks.on_answer) hooks.on_answer(answer);
  });
}

void QueryRunner::perform(const member::QueryWaits& effect) {
  with_hooks(effect.query, [this, effect](const QueryHooks& hooks) {
    if (hooks_.contains(effect.query)) cancel_unless_wanted(effect.query, hooks);
  });
}

void QueryRunner::perform(member::QueryPart& effect) {
  const auto want = [this, query = effect.query, stream = effect.stream] {
    with_hooks(query, [this, query, stream](const QueryHooks& hooks) {
      const Submit submit = submitter();
      if (cancel_unless_wanted(query, hooks)) submit(member::WantPart{stream});
    });
  };
  const std::function<void()> next = [gate = gate_, want] { io::PostGate::post(gate, want); };
  const member::CommandId query = effect.query;
  with_hooks(query, [part = std::move(effect), next](const QueryHooks& hooks) {
    hooks.on_part(part.member, part.text, next);
  });
}

// --- Answering -------------------------------------------------------------------------------

void QueryRunner::perform(member::CallHandler& effect) {
  io::PostGate::post(gate_, [this, call = std::move(effect), submit = submitter()] {
    submit(member::HandlerLookup{call.call, call_handler(call)});
  });
}

/// False: nobody answers that.
bool QueryRunner::call_handler(const member::CallHandler& effect) {
  if (effect.in_parts) {
    const auto gate = gate_;
    std::unique_ptr<AnswerSource> source = handlers_.open(effect.query);
    return source && !gate->is_closed() && sources_.emplace(effect.call, std::move(source)).second;
  }
  return handlers_.ask(
      effect.query, [call = effect.call, submit = submitter()](const auto& answer) {
        if (!answer) return submit(member::HandlerResult{call, std::unexpected(answer.error())});
        submit(member::HandlerResult{call, AnswerPart{.text = *answer, .is_last = true}});
      });
}

void QueryRunner::perform(const member::MakePart& effect) {
  io::PostGate::post(gate_, [this, call = effect.call] {
    const auto found = sources_.find(call);
    if (found == sources_.end()) return;
    const std::shared_ptr<AnswerSource> source = found->second;
    source->next([call, submit = submitter()](const auto& part) {
      submit(member::HandlerResult{call, part});
    });
  });
}

void QueryRunner::perform(const member::EndCall& effect) {
  io::PostGate::post(gate_, [this, call = effect.call] { sources_.erase(call); });
}

}  // namespace rollcall::runtime
