// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/cluster/remote/remote_program.hpp"

#include <array>
#include <fstream>
#include <utility>

#include <elf.h>

#include "cli/launcher/tools.hpp"

namespace rollcall::cli {
namespace {

constexpr std::size_t hash_digits = 64;

std::string machine_of(Elf64_Half code) {
  constexpr std::array<std::pair<Elf64_Half, const char*>, 4> names = {{
      {EM_X86_64, "x86_64"},
      {EM_AARCH64, "aarch64"},
      {EM_RISCV, "riscv64"},
      {EM_PPC64, "ppc64le"},
  }};
  for (const auto& [known, name] : names) {
    if (known == code) return name;
  }
  return {};
}

/// Tries the program under a name of its own; one that lacks libraries must not replace one that
/// runs.
std::string try_script(const std::string& file) {
  return agent_environment() + "new=" + shell_word(file) + R"sh(
if "$new" --version >/dev/null 2>&1; then
  mkdir -p "$directory" && touch "$restart" && sync "${restart%/*}" &&
    mv "$new" "$program" && sync "${program%/*}"
  exit
fi
lacking=$(ldd "$new" 2>/dev/null | sed -n 's/^[[:space:]]*\(.*\) => not found.*/\1/p' | tr '\n' ' ')
if [ -n "$lacking" ]; then echo "it lacks the libraries $lacking; install the packages that have them, or roll out rollcall's own package, which brings them"; else "$new" --version; fi
rm -f "$new"
exit 1
)sh";
}

}  // namespace

std::expected<RemoteProgram, std::string> RemoteProgram::open(const std::filesystem::path& file) {
  RemoteProgram program;
  program.file_ = file;
  Elf64_Ehdr header{};
  std::ifstream stream(file, std::ios::binary);
  stream.read(reinterpret_cast<char*>(&header), sizeof header);
  if (!stream) return std::unexpected("cannot read " + file.string());
  if (std::string_view(reinterpret_cast<const char*>(header.e_ident), SELFMAG) != ELFMAG) {
    return std::unexpected(file.string() + " is not a program");
  }
  program.machine_ = machine_of(header.e_machine);
  const auto sum = launcher::Tools(-1).run({"sha256sum", "--", file.string()});
  if (!sum) return std::unexpected(sum.error());
  // A name with strange letters is marked by a backslash in front.
  program.hash_ = sum->substr(sum->starts_with('\\') ? 1 : 0, hash_digits);
  return program;
}

std::expected<void, std::string> RemoteProgram::install(const Ssh& ssh,
                                                        const HostFacts& facts) const {
  if (!facts.package_version.empty() && facts.program_hash.empty()) {
    return std::unexpected(
        "it has rollcall's Debian package, version " + facts.package_version +
        ", with another program; name the package to install in the inventory, as "
        "in package: rollcall.deb");
  }
  if (!machine_.empty() && machine_ != facts.machine) {
    return std::unexpected("this machine is " + facts.machine + ", and " + file_.string() +
                           " is for " + machine_ +
                           "; name a program for it in the inventory, as in {name: db1, program: "
                           "rollcall-" +
                           facts.machine + "}");
  }
  const auto file = ssh.copy(file_, remote_path::program);
  if (!file) return std::unexpected(file.error());
  const auto tried = ssh.run(try_script(*file));
  if (!tried) return std::unexpected(tried.error());
  if (tried->status == 0) return {};
  return std::unexpected("the program does not run there: " +
                         tried->out.substr(0, tried->out.find('\n')));
}

}  // namespace rollcall::cli
