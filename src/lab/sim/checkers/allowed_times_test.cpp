// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "lab/sim/checkers/allowed_times.hpp"

#include <fstream>
#include <sstream>

#include <gtest/gtest.h>

#include "base/text.hpp"

namespace rollcall::sim {
namespace {

TEST(BoundsTable, IsWhatTheManualPromises) {
  static_assert(sizeof(Bounds) == bound_rows.size() * sizeof(Duration));
  const std::ifstream file(ROLLCALL_SOURCE_DIR "/docs/guarantees.md");
  std::ostringstream page;
  page << file.rdbuf();

  std::ostringstream table;
  table << "| --- | --- | --- | --- |\n";
  for (const BoundRow& row : bound_rows) {
    table << "| " << row.promise << " | " << duration_text(bounds_of().*row.bound) << " | "
          << (row.formula.empty() ? "the same" : row.formula) << " | " << row.checker << " |\n";
  }

  EXPECT_TRUE(page.str().contains(table.str() + "\n")) << "the page lacks:\n" << table.str();
}

}  // namespace
}  // namespace rollcall::sim
