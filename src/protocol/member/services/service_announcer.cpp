// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/services/service_announcer.hpp"

#include <utility>

namespace rollcall::member {

void ServiceAnnouncer::put(Service service) {
  Service& known = services_[service.id];
  if (known == service) return;
  known = std::move(service);
  encode(known, Reader::others);
  if (bytes_ > services_bytes_max) encode(known, Reader::others_in_brief);
}

void ServiceAnnouncer::erase(const std::string& id) {
  if (services_.erase(id) == 0) return;
  bytes_ -= sizes_.extract(id).mapped();
  detailed_.erase(id);
  changes_[id].reset();
}

void ServiceAnnouncer::encode(const Service& service, Reader reader) {
  std::string fact = encode_service(service, reader);
  const std::size_t size = service.id == whole_member_id ? 0 : service.id.size() + fact.size();
  bytes_ += size - std::exchange(sizes_[service.id], size);
  changes_[service.id] = std::move(fact);
  if (reader == Reader::others && size > 0) {
    detailed_.insert(service.id);
  } else {
    detailed_.erase(service.id);
  }
}

void ServiceAnnouncer::flush() {
  if (changes_.empty()) return;
  // The slack keeps this walk rare.
  if (bytes_ > services_bytes_max + service_bytes_max) {
    while (bytes_ > services_bytes_max && !detailed_.empty()) {
      encode(services_.at(*detailed_.begin()), Reader::others_in_brief);
    }
  }
  if (!context_.node().config().tags.contains(services_tag)) {
    context_.set_system_tag(services_tag, "");
  }
  context_.give_node(
      gossip::ChangeFactsCommand{gossip::Topic::services, std::exchange(changes_, {})});
}

}  // namespace rollcall::member
