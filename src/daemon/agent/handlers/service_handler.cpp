// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/handlers/service_handler.hpp"

#include <algorithm>
#include <utility>

#include "daemon/agent/api/routing/api_json.hpp"
#include "daemon/agent/api/services/service_lookup.hpp"
#include "daemon/agent/handlers/handler_hook.hpp"
#include "embedded/runtime/embedding/cut_off.hpp"

namespace rollcall::agent {

ServiceHandler::ServiceHandler(Handler handler, const HandlerHost& host)
    : handler_(std::move(handler)),
      host_(host),
      catalog_(discovery::start_index()) {}

void ServiceHandler::call_if_changed(HandlerCaller& caller) {
  if (Clock::now() >= retry_at_) {
    retry_at_ = Clock::time_point::max();
    last_instances_.clear();
  }
  recheck_at_ = Clock::time_point::max();
  if (!host_.knows_services()) return;
  catalog_.update(host_.agent.members());
  const std::uint64_t index = catalog_.index_of(handler_.trigger.service);
  if (index == delivered_index_ || !catalog_.is_inside()) return;
  const auto found = look_up(catalog_, handler_.trigger.service, {});
  if (found.instances.empty() && runtime::cut_off_error(catalog_.members(), host_.agent.groups())) {
    recheck_at_ = Clock::now() + retry_min;
    return;
  }
  // A new note or distance is no reason for a call.
  auto instances = found.instances;
  for (auto& one : instances) {
    one.note.clear();
    one.rtt_ms.reset();
  }
  const std::string previous = std::exchange(last_instances_, api::to_json(instances));
  if (previous == last_instances_) {
    if (delivered_index_ != 0) delivered_index_ = index;
    return;
  }
  const std::string error =
      caller.call(handler_, {.text = api::to_json(found) + (is_hook(handler_.action) ? "" : "\n")});
  if (error.empty()) {
    delivered_index_ = index;
    retry_at_ = Clock::time_point::max();
    backoff_ = retry_min;
    return;
  }
  host_.warn(handler_warning(handler_, "failed, retrying", error));
  delivered_index_ = 0;
  retry_at_ = Clock::now() + backoff_;
  backoff_ = std::min(backoff_ * 2, retry_max);
}

}  // namespace rollcall::agent
