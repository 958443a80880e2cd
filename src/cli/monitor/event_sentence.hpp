// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "client/api/types/events.hpp"
#include "system/terminal/table.hpp"

namespace rollcall::cli::monitor {

struct Sentence {
  std::string text;
  terminal::Paint paint = terminal::Paint::none;
};

/// An event of the agent's stream, said for people: "node3 failed, reported by node2".
Sentence sentence_of(const api::Event& event);

}  // namespace rollcall::cli::monitor
