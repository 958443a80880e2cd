// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "agent/config/founding.hpp"

#include "runtime/storage/store.hpp"

namespace rollcall::agent {

bool is_founder(const schema::Settings& settings) {
  return runtime::Store::may_found(settings.data_dir);
}

}  // namespace rollcall::agent
