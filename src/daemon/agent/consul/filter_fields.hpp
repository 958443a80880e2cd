// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <nlohmann/json_fwd.hpp>

/// What the objects of Consul's answers can be filtered by: an object that has each field, with a
/// value of its kind. The key "*" stands for any. Some fields are of parts of Consul that rollcall
/// does not have, so they always are as in a service that does not use them.
///
/// Source: hashicorp/consul, website/content/api-docs, the tables "Filtering".
namespace rollcall::agent::consul {

const nlohmann::ordered_json& node_fields();
const nlohmann::ordered_json& service_fields();
const nlohmann::ordered_json& check_fields();
/// Of /v1/health/service: all three.
const nlohmann::ordered_json& health_fields();
/// Of /v1/catalog/service and /v1/catalog/services.
const nlohmann::ordered_json& catalog_fields();

}  // namespace rollcall::agent::consul
