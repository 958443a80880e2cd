// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/cluster/remote/ssh.hpp"

#include <cerrno>
#include <random>

#include <fcntl.h>

#include "cli/launcher/captured.hpp"
#include "cli/launcher/process.hpp"
#include "cli/launcher/system.hpp"

namespace rollcall::cli {
namespace {

/// What ssh itself exits with when there is no connection.
constexpr int no_connection = 255;

/// Runs its arguments as root. sudo forgets where the connection came from.
constexpr std::string_view as_root =
    "if [ \"$(id -u)\" = 0 ]; then exec \"$@\"; "
    "else exec sudo -n -- env \"SSH_CONNECTION=$SSH_CONNECTION\" \"$@\"; fi";

/// What a script prints begins behind this line. Before it stands what the user's login shell has
/// to say.
constexpr std::string_view output_mark = "--- rollcall ---\n";

/// ssh explains itself in several lines; the last one says what came of it.
std::string last_line(std::string text) {
  std::erase(text, '\r');
  while (text.ends_with('\n')) text.pop_back();
  return text.substr(text.rfind('\n') + 1);
}

std::string why_unreachable(const std::string& complaint, const std::string& destination) {
  std::string said = last_line(complaint);
  if (said.empty()) return "the connection was lost";
  if (!said.starts_with("Host key verification failed")) return said;
  const std::string command = "'ssh " + destination + "'";
  if (complaint.contains("REVOKED")) {
    return "its host key is revoked; " + command + " shows details";
  }
  if (complaint.contains("HAS CHANGED") || complaint.contains("has changed")) {
    return "its host key has changed: the host was reinstalled, or somebody intercepts the "
           "connection. Verify the fingerprint that " +
           command + " shows";
  }
  return said + " Run " + command + " once, and accept its key";
}

}  // namespace

std::string last_words(const RemoteResult& result) {
  const std::string line = last_line(result.out);
  return line.empty() ? "exit code " + std::to_string(result.status) : line;
}

Ssh::Ssh(const RemoteHost& host, const std::filesystem::path& config) : destination_(host.ssh) {
  // Nobody can answer a question while many hosts are asked at once.
  command_ = {"ssh", "-T", "-o", "BatchMode=yes", "-o", "ConnectTimeout=10"};
  command_.insert(command_.end(), {"-o", "ServerAliveInterval=5", "-o", "ServerAliveCountMax=3"});
  command_.insert(command_.end(), {"-o", "LogLevel=ERROR"});
  // ssh refuses a command if the user's configuration has one too.
  command_.insert(command_.end(), {"-o", "RemoteCommand=none"});
  if (!config.empty()) command_.insert(command_.end(), {"-F", config.string()});
  if (host.ssh_port != 0) {
    command_.insert(command_.end(), {"-p", std::to_string(host.ssh_port)});
  }
}

std::expected<RemoteResult, std::string> Ssh::run(const std::string& script) const {
  // A script that arrives in part must do nothing. Its status must not be taken for ssh's own.
  const launcher::Descriptor input(launcher::memory_file(
      "main() {\necho '" + std::string(output_mark.substr(0, output_mark.size() - 1)) + "'\n" +
      script +
      "\n}\nmain </dev/null 2>&1\nstatus=$?\n[ $status != 255 ] || status=254\nexit $status\n"));
  if (!input.is_open()) {
    return std::unexpected("cannot keep a script in memory: " + launcher::error_text(errno));
  }
  return start({"sh", "-s"}, input.get());
}

std::expected<std::string, std::string> Ssh::copy(const std::filesystem::path& file,
                                                  const std::filesystem::path& like) const {
  const launcher::Descriptor input(::open(file.c_str(), O_RDONLY | O_CLOEXEC));
  if (!input.is_open()) {
    return std::unexpected("cannot read " + file.string() + ": " + launcher::error_text(errno));
  }
  std::error_code ignored;
  const std::string size = std::to_string(std::filesystem::file_size(file, ignored));
  const std::string prefix = "." + like.stem().string() + "-copy-";
  std::string to = like.parent_path() /
                   (prefix + std::to_string(std::random_device()()) + like.extension().string());
  // A connection that is cut looks like the end of the file.
  const std::string script = "exec 2>&1; umask 022; to=" + shell_word(to) + "; size=" + size +
                             "; prefix=" + shell_word(prefix) + R"sh(
mkdir -p "${to%/*}"
find "${to%/*}/" -maxdepth 1 -name "$prefix*" -mmin +60 -delete
cat >"$to" && [ "$(wc -c <"$to")" -eq "$size" ] && chmod 755 "$to" && sync "$to" ||
  { rm -f "$to"; exit 1; })sh";
  const auto result = start({"sh", "-c", script}, input.get());
  if (!result) return std::unexpected(result.error());
  if (result->status == 0) return to;
  return std::unexpected("cannot write " + like.string() + ": " + last_words(*result));
}

std::expected<RemoteResult, std::string> Ssh::start(const std::vector<std::string>& remote,
                                                    int input) const {
  std::string words = "exec sh -c " + shell_word(as_root) + " sh";
  for (const std::string& word : remote) words += " " + shell_word(word);
  launcher::CapturePlan plan{.command = command_,
                             .environment = launcher::current_environment(),
                             .input = input,
                             .out_max = remote_output_max};
  plan.command.insert(plan.command.end(), {"--", destination_, words});
  auto captured = launcher::capture(plan);
  if (!captured) return std::unexpected(captured.error());
  if (captured->status == no_connection) {
    return std::unexpected(why_unreachable(captured->complaint, destination_));
  }
  // Commands speak on stdout alone: this is of the shell, or of sudo.
  if (captured->status != 0 && captured->out.empty()) {
    captured->out = last_line(captured->complaint);
  }
  const std::size_t mark = captured->out.find(output_mark);
  if (mark != std::string::npos) captured->out.erase(0, mark + output_mark.size());
  return captured;
}

}  // namespace rollcall::cli
