// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <gtest/gtest.h>

#include "lab/sim/agreement/trial.hpp"

/// An objection fails a test by itself, whether or not the test asks for it.
namespace rollcall::sim::agreement {

/// While one exists, objections fail no test. It is for mutants, which should draw them.
class ObjectionsExpected {
 public:
  ObjectionsExpected() { ++count(); }
  ~ObjectionsExpected() { --count(); }
  ObjectionsExpected(const ObjectionsExpected&) = delete;
  ObjectionsExpected& operator=(const ObjectionsExpected&) = delete;

  static bool exists() { return count() > 0; }

 private:
  static int& count() {
    static int value = 0;
    return value;
  }
};

inline void fail_on_objections(const Checkers& checkers) {
  if (ObjectionsExpected::exists()) return;
  EXPECT_EQ(checkers.text(), "") << "the checkers object";
}

class CheckedTrial : public Trial {
 public:
  using Trial::Trial;
  ~CheckedTrial() { fail_on_objections(checkers()); }
};

}  // namespace rollcall::sim::agreement
