// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "rollcall/member.hpp"

/// Lists of members as an agent gives them: what has not changed is shared with the list before.
namespace rollcall::discovery {

class MembersForTest {
 public:
  /// Adds the member, or puts it in the place of the one with its name.
  void set(Member member) {
    remove(member.name);
    members_.push_back(std::make_shared<const Member>(std::move(member)));
    std::ranges::sort(members_, {}, [](const auto& one) { return one->name; });
  }
  void remove(const std::string& name) {
    std::erase_if(members_, [&name](const auto& one) { return one->name == name; });
  }
  [[nodiscard]] MemberList list() const {
    return {members_.front()->name, std::make_shared<const MemberList::Storage>(members_)};
  }

 private:
  MemberList::Storage members_;
};

}  // namespace rollcall::discovery
