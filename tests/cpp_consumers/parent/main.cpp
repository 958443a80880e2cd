// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <rollcall/rollcall.hpp>

int main() {
  const auto agent = rollcall::Agent::create({.name = "app", .bind = "127.0.0.1:0"});
  return agent && agent->members().size() == 1 ? 0 : 1;
}
