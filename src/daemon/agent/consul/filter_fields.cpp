// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/consul/filter_fields.hpp"

#include <nlohmann/json.hpp>

namespace rollcall::agent::consul {
namespace {

using Json = nlohmann::ordered_json;

Json any(Json value) {
  return {{"*", std::move(value)}};
}
Json list(Json item) {
  return Json::array({std::move(item)});
}

Json tagged_addresses() {
  return any({{"Address", ""}, {"Port", 0}});
}
Json weights() {
  return {{"Passing", 0}, {"Warning", 0}};
}
Json proxy() {
  const Json gateway = {{"Mode", ""}};
  const Json upstream = {{"Datacenter", ""},           {"DestinationName", ""},
                         {"DestinationNamespace", ""}, {"DestinationType", ""},
                         {"LocalBindAddress", ""},     {"LocalBindPort", 0},
                         {"MeshGateway", gateway}};
  return {{"DestinationServiceID", ""},
          {"DestinationServiceName", ""},
          {"LocalServiceAddress", ""},
          {"LocalServicePort", 0},
          {"MeshGateway", gateway},
          {"Mode", ""},
          {"TransparentProxy", {{"OutboundListenerPort", 0}}},
          {"Upstreams", list(upstream)}};
}

}  // namespace

const Json& node_fields() {
  static const Json fields = {
      {"Address", ""},  {"Datacenter", ""},          {"ID", ""}, {"Meta", any("")}, {"Node", ""},
      {"PeerName", ""}, {"TaggedAddresses", any("")}};
  return fields;
}

const Json& service_fields() {
  static const Json fields = {{"Address", ""},
                              {"Connect", {{"Native", false}}},
                              {"EnableTagOverride", false},
                              {"ID", ""},
                              {"Kind", ""},
                              {"Meta", any("")},
                              {"PeerName", ""},
                              {"Port", 0},
                              {"Proxy", proxy()},
                              {"Service", ""},
                              {"TaggedAddresses", tagged_addresses()},
                              {"Tags", list("")},
                              {"Weights", weights()}};
  return fields;
}

const Json& check_fields() {
  static const Json fields = {{"CheckID", ""},     {"ExposedPort", 0},
                              {"Name", ""},        {"Node", ""},
                              {"Notes", ""},       {"Output", ""},
                              {"PeerName", ""},    {"ServiceID", ""},
                              {"ServiceName", ""}, {"ServiceTags", list("")},
                              {"Status", ""},      {"Type", ""}};
  return fields;
}

const Json& health_fields() {
  static const Json fields = {
      {"Checks", list(check_fields())}, {"Node", node_fields()}, {"Service", service_fields()}};
  return fields;
}

const Json& catalog_fields() {
  static const Json fields = {{"Address", ""},
                              {"Datacenter", ""},
                              {"ID", ""},
                              {"Node", ""},
                              {"NodeMeta", any("")},
                              {"PeerName", ""},
                              {"ServiceAddress", ""},
                              {"ServiceConnect", {{"Native", false}}},
                              {"ServiceEnableTagOverride", false},
                              {"ServiceID", ""},
                              {"ServiceKind", ""},
                              {"ServiceMeta", any("")},
                              {"ServiceName", ""},
                              {"ServicePort", 0},
                              {"ServiceProxy", proxy()},
                              {"ServiceTaggedAddresses", tagged_addresses()},
                              {"ServiceTags", list("")},
                              {"ServiceWeights", weights()},
                              {"TaggedAddresses", any("")}};
  return fields;
}

}  // namespace rollcall::agent::consul
