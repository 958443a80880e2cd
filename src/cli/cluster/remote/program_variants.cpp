// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/cluster/remote/program_variants.hpp"

#include <array>
#include <string_view>
#include <system_error>

#include <yaml-cpp/yaml.h>

namespace rollcall::cli {
namespace {

struct VariantPaths {
  std::string_view static_program;
  std::string_view quic_program;
};

constexpr std::array<VariantPaths, 3> variant_layouts = {{
    {"/rollcall", "/rollcall-quic"},
    {"/libexec/rollcall/rollcall-static", "/bin/rollcall"},
    {"/static/rollcall", "/rollcall"},
}};

std::filesystem::path find_variant(const std::filesystem::path& program,
                                   std::string_view VariantPaths::* from,
                                   std::string_view VariantPaths::* to) {
  const std::string_view path = program.native();
  for (const VariantPaths& layout : variant_layouts) {
    if (!path.ends_with(layout.*from)) continue;
    std::filesystem::path variant = path.substr(0, path.size() - (layout.*from).size());
    variant += layout.*to;
    std::error_code ignored;
    if (std::filesystem::is_regular_file(variant, ignored)) return variant;
  }
  return program;
}

}  // namespace

std::filesystem::path static_variant(const std::filesystem::path& program) {
  return find_variant(program, &VariantPaths::quic_program, &VariantPaths::static_program);
}

std::filesystem::path quic_variant(const std::filesystem::path& program) {
  return find_variant(program, &VariantPaths::static_program, &VariantPaths::quic_program);
}

bool chooses_quic(const std::string& config) {
  try {
    return YAML::Load(config)["transport"].as<std::string>("") == "quic";
  } catch (const YAML::Exception&) {
    return false;  // its agent refuses such a file, with either program
  }
}

}  // namespace rollcall::cli
