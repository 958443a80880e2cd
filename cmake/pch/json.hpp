// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

/// The standard headers, files, threads and JSON, for the rooms that face users.
#pragma once

#include <condition_variable>
#include <filesystem>
#include <fstream>
#include <future>
#include <mutex>
#include <sstream>
#include <thread>

#include <nlohmann/json.hpp>

#include "standard.hpp"

#ifdef __clang__
/// Never called, like the function in standard.hpp.
inline std::string rollcall_instantiate_json(const std::string& text) {
  auto json = nlohmann::ordered_json::parse(text, nullptr, false);
  json[text] = {{"text", text}, {"count", text.size()}, {"flag", true}, {"number", 1}};
  json.push_back(json.at(text).get<std::string>());
  return json.dump();
}
#endif
