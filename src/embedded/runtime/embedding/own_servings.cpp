// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <future>
#include <memory>
#include <utility>

#include "base/schema/service_fields.hpp"
#include "embedded/runtime/embedding/agent_impl.hpp"
#include "system/io/process/exceptions.hpp"
#include "system/io/process/random_seed.hpp"

/// Services that an embedded member holds for its own program.
namespace rollcall {

std::expected<Serving, Error> Agent::serving(const Service& service, PortCheck port_check) {
  HoldService hold{.holder = random_word(),
                   .key = "0",
                   .service = service,
                   .port_check = port_check,
                   .outlasts_restart = false};
  hold.service.ttl = {};
  const auto release = [weak = std::weak_ptr(impl_), holder = hold.holder,
                        fork = io::ForkMark()](void*) noexcept {
    try {
      const auto impl = fork.is_inherited() ? nullptr : weak.lock();
      if (!impl || impl->is_closed()) return;
      const ServiceChange change = ReleaseService{holder};
      impl->node_loop().submit(change);  // unlike a command, this waits for a frozen member
      const auto done = std::make_shared<std::promise<void>>();
      const auto answered = done->get_future();
      impl->command(change, [done](const auto&) { done->set_value(); });
      if (impl->may_wait()) answered.wait();
    } catch (...) {
      io::report_exception("a service may stay registered");
    }
  };
  Serving held(serving_id(service), std::shared_ptr<void>(nullptr, release));
  if (auto done = change_services(hold); !done) return std::unexpected(std::move(done).error());
  return held;
}

}  // namespace rollcall
