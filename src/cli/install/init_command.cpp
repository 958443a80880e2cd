// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <csignal>
#include <filesystem>
#include <iostream>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include <termios.h>
#include <unistd.h>

#include "base/address.hpp"
#include "base/documents/documents.hpp"
#include "base/founding.hpp"
#include "base/peer_address.hpp"
#include "base/phrases.hpp"
#include "base/text.hpp"
#include "cli/commands.hpp"
#include "cli/install/machine_files.hpp"
#include "cli/install/machine_unit.hpp"
#include "cli/install/machine_user.hpp"
#include "cli/launcher/process.hpp"
#include "cli/output/config_failure.hpp"
#include "daemon/agent/config/config.hpp"
#include "daemon/agent/config/founding.hpp"
#include "daemon/agent/config/own_address.hpp"
#include "protocol/seal/key_ring.hpp"
#include "protocol/seal/token.hpp"
#include "system/os/durable.hpp"
#include "system/terminal/command_setup.hpp"
#include "system/terminal/text.hpp"

namespace rollcall::cli {
namespace {

constexpr std::size_t key_bytes_max = std::size_t{64} << 10U;

struct InitOptions {
  std::string directory = "/etc/rollcall";
  std::string data_directory = "/var/lib/rollcall";
  /// Settings as they were given, in the form of flags of an agent.
  std::string name;
  std::string cluster;
  std::string bind;
  std::string advertise;
  std::string http;
  std::string key_file;
  std::string user;
  std::vector<std::string> join;
  bool wants_unit = false;
};

// --- What the machine shall be -------------------------------------------------------------------

/// Checked as an agent would check them.
terminal::Outcome<agent::Config> config_of(const InitOptions& options, const MachinePaths& paths) {
  std::vector<std::string> flags = {"--data-dir", std::filesystem::absolute(options.data_directory),
                                    "--token-file", paths.tokens};
  for (const auto& [flag, value] : {std::pair{"--name", &options.name},
                                    {"--cluster", &options.cluster},
                                    {"--bind", &options.bind},
                                    {"--advertise", &options.advertise},
                                    {"--http", &options.http}}) {
    if (!value->empty()) flags.insert(flags.end(), {flag, *value});
  }
  for (const std::string& seed : options.join) flags.insert(flags.end(), {"--join", seed});
  return config_of_flags(flags, "init", "'rollcall init --help' shows what is allowed");
}

// --- The key -------------------------------------------------------------------------------------

/// How the terminal was before it was silenced.
termios& terminal_before() {
  static termios before{};
  return before;
}

void give_terminal_back(int signal) {
  ::tcsetattr(STDIN_FILENO, TCSAFLUSH, &terminal_before());
  ::raise(signal);  // SA_RESETHAND: it ends this process
}

/// One line, which the terminal does not show.
std::string ask_for_key() {
  termios& before = terminal_before();
  const bool is_known = ::tcgetattr(STDIN_FILENO, &before) == 0;
  termios silent = before;
  silent.c_lflag &= ~static_cast<tcflag_t>(ECHO);
  // Stopped or ended in any other way, it would leave the terminal silent.
  silent.c_cc[VSUSP] = _POSIX_VDISABLE;
  silent.c_cc[VQUIT] = _POSIX_VDISABLE;
  struct sigaction end{};
  end.sa_handler = give_terminal_back;
  end.sa_flags = static_cast<int>(SA_RESETHAND | SA_NODEFER);
  struct sigaction usual{};
  if (is_known) ::sigaction(SIGINT, &end, &usual);
  // Before the prompt: what is typed in answer to it must neither be shown nor thrown away.
  if (is_known) ::tcsetattr(STDIN_FILENO, TCSAFLUSH, &silent);
  std::cerr << "The cluster's key (input is hidden): " << std::flush;
  std::string line;
  std::getline(std::cin, line);
  if (is_known) {
    ::tcsetattr(STDIN_FILENO, TCSAFLUSH, &before);
    ::sigaction(SIGINT, &usual, nullptr);
  }
  std::cerr << '\n';
  return line;
}

/// The key of a cluster that there is, or a new one.
terminal::Outcome<std::string> key_for(const InitOptions& options, const std::string& cluster) {
  if (options.join.empty() && options.key_file.empty()) return seal::new_key() + "\n";
  const bool is_file = !options.key_file.empty() && options.key_file != "-";
  const auto from_input = [] {
    return ::isatty(STDIN_FILENO) != 0 ? ask_for_key()
                                       : documents::read_text(std::cin, key_bytes_max);
  };
  auto read = is_file ? documents::read_text(options.key_file, key_bytes_max) : from_input();
  if (!read) {
    return terminal::refused("init",
                             (is_file ? options.key_file : "standard input") + " " + read.error());
  }
  std::string text = *std::move(read);
  const bool is_empty = text.find_first_not_of(" \t\r\n") == std::string::npos;
  const auto keys = seal::KeyRing::parse(text, cluster);
  if (!keys) {
    return terminal::refused(
        "init", is_empty ? "the cluster's key is missing" : "the cluster's key: " + keys.error(),
        "on the first machine, 'cat /etc/rollcall/cluster.key' shows it; paste it at the prompt, "
        "pipe it into this command, or name a file that contains it with --key-file");
  }
  if (!text.ends_with('\n')) text += '\n';
  return text;
}

// --- What to do next -----------------------------------------------------------------------------

/// The line for a further machine. What is particular to this one is left out.
std::string line_for_others(const InitOptions& options, const std::string& address) {
  const std::string seeds = options.join.empty() ? address : joined(options.join, ",");
  std::string line = "rollcall init --join " + shell_word(seeds);
  if (!options.cluster.empty()) line += " --cluster " + options.cluster;
  return line + (options.wants_unit ? " --systemd" : "");
}

/// How the agent is started on this machine.
std::string start_line(const InitOptions& options, const MachinePaths& paths,
                       const std::optional<MachineUser>& user) {
  std::error_code ignored;
  if (has_packaged_unit(paths.config) &&
      (options.wants_unit || std::filesystem::exists("/run/systemd/system", ignored))) {
    return "systemctl enable --now rollcall";
  }
  if (options.wants_unit) return "systemctl enable --now " + shell_word(paths.unit.string());
  return (user ? "runuser -u " + user->name + " -- " : "") + "rollcall agent --config " +
         shell_word(paths.config.string());
}

void tell_next(const InitOptions& options, const MachinePaths& paths, const std::string& address,
               const std::optional<MachineUser>& user) {
  std::cout << "This machine is ready to " << (options.join.empty() ? "start a new" : "join its")
            << " cluster. The agent's configuration is in " << paths.config.string()
            << ".\n\nStart the agent"
            << (user ? ", which runs as user " + user->name : std::string()) << ":\n  "
            << start_line(options, paths, user) << '\n';
  std::string variables;
  const auto http = parse_host_port(options.http);
  const bool has_host_name = http && !parse_address(options.http);
  if (paths.config.parent_path() != InitOptions().directory || has_host_name) {
    variables =
        "  export ROLLCALL_TOKEN=$(cat " + shell_word(paths.operator_token.string()) + ")\n";
  }
  if (!options.http.empty() && options.http != "off") {
    variables += "  export ROLLCALL_HTTP=" + shell_word(options.http) + "\n";
  }
  if (!variables.empty()) {
    std::cout
        << "\nLet commands on this machine use the agent (add this to ~/.profile to keep it):\n"
        << variables;
  }
  std::cout << "\nOn each further machine:\n  " << line_for_others(options, address)
            << "\nIt asks for the cluster's key. To show the key here:\n  cat "
            << shell_word(paths.key.string()) << '\n';
}

// --- The command ---------------------------------------------------------------------------------

terminal::Outcome<void> make_data_directory(const std::string& path) {
  const std::error_code error = os::create_directories_durably(path, 0700);
  if (!error && ::access(path.c_str(), W_OK) == 0) return {};
  return terminal::refused("init", "cannot write to " + path,
                           "run this as root, or choose a directory that you own with --data-dir");
}

/// All but the key, which stands last and empty. The operator's token is kept for its owner, and
/// its hash for the agent.
std::vector<NewFile> files_of(const schema::Settings& settings, const MachinePaths& paths,
                              const std::optional<std::string>& unit) {
  const std::string token = seal::new_token();
  std::vector<NewFile> files = {
      {.path = paths.config, .text = config_text(settings)},
      {.path = paths.operator_token, .text = token + "\n", .is_secret = true},
      {.path = paths.tokens, .text = "operate " + seal::token_hash(token) + " of rollcall init\n"}};
  if (settings.seeds.empty() && !agent::is_founder(settings)) {
    files.push_back({.path = std::filesystem::path(settings.data_dir) / founding_file, .text = {}});
  }
  if (unit) files.push_back({.path = paths.unit, .text = *unit});
  files.push_back({.path = paths.key, .is_secret = true});
  return files;
}

/// Nothing where the Debian package has brought one.
std::optional<std::string> unit_of(const InitOptions& options, const MachinePaths& paths,
                                   const std::string& data_directory,
                                   const std::optional<MachineUser>& user) {
  if (!options.wants_unit || has_packaged_unit(paths.config)) return std::nullopt;
  return unit_text({.program = launcher::own_program(),
                    .config = paths.config,
                    .data_directory = data_directory,
                    .user = user});
}

/// What the agent's user must read, whatever the umask of the one who runs this.
void let_read(const MachinePaths& paths) {
  using std::filesystem::perms;
  constexpr perms read = perms::group_read | perms::others_read;
  constexpr perms enter = read | perms::group_exec | perms::others_exec;
  std::error_code ignored;
  const auto add = [&](const std::filesystem::path& path, perms more) {
    std::filesystem::permissions(path, more, std::filesystem::perm_options::add, ignored);
    ignored = os::sync_path(path);
  };
  add(paths.config.parent_path(), enter);
  add(paths.config, read);
  add(paths.tokens, read);
}

terminal::Outcome<terminal::ExitCode> run_init(const InitOptions& options) {
  const MachinePaths paths(std::filesystem::absolute(options.directory).lexically_normal());
  auto config = config_of(options, paths);
  if (!config) return std::unexpected(config.error());
  if (options.bind.empty()) {
    config->settings.bind = (agent::needs_ipv6(config->settings.seeds) ? "[::]:" : "0.0.0.0:") +
                            std::to_string(default_member_port);
  }
  agent::Config with_key = *config;
  with_key.settings.keys = seal::new_key();  // stands in for the file, which is written later
  const auto address = agent::own_address(with_key);
  if (!address) return terminal::refused("init", address.error());
  const auto user = machine_user(options.user);
  if (!user) return std::unexpected(user.error());
  config->settings.key_file = paths.key;

  std::vector<NewFile> files =
      files_of(config->settings, paths, unit_of(options, paths, config->settings.data_dir, *user));
  // Whoever has copied the key to its place already names it there.
  std::error_code unknown;
  const bool has_key = std::filesystem::equivalent(options.key_file, paths.key, unknown);
  if (has_key) files.pop_back();
  std::vector<NewFile> places = files;
  if (*user) places.push_back({.path = own_key_path(paths.key)});
  if (auto free = check_free(places); !free) return std::unexpected(free.error());
  auto key = key_for(options, config->settings.cluster);
  if (!key) return std::unexpected(key.error());
  if (!has_key) files.back().text = std::move(*key);
  if (auto made = make_data_directory(config->settings.data_dir); !made) {
    return std::unexpected(made.error());
  }
  if (auto written = write_new_files(files); !written) return std::unexpected(written.error());
  if (has_key) {
    // The agent refuses one that others may read, and a copy over ssh is such.
    std::filesystem::permissions(paths.key, std::filesystem::perms(0600), unknown);
    unknown = os::sync_path(paths.key);
  }
  if (*user) {
    let_read(paths);
    const auto given = hand_over(paths.key, config->settings.data_dir, **user);
    if (!given) return std::unexpected(given.error());
  }
  tell_next(options, paths, *address, *user);
  return terminal::ExitCode::done;
}

}  // namespace

void add_init_command(CLI::App& program, terminal::Invocation& invocation) {
  auto& command = terminal::add_command(
      program, "init", "Prepare this machine to start or join an encrypted cluster");
  auto& options = on_run<InitOptions>(command, invocation, run_init);
  command.add_option("--dir", options.directory, "Directory for the configuration files")
      ->type_name("DIR")
      ->capture_default_str();
  command.add_option("--data-dir", options.data_directory, "Directory for the agent's data")
      ->type_name("DIR")
      ->capture_default_str();
  command.add_option("--cluster", options.cluster, "The cluster's name; default: default")
      ->type_name("NAME");
  command.add_option("--name", options.name, "This member's name; default: the host name")
      ->type_name("NAME");
  command
      .add_option(
          "--join", options.join,
          "Members of an existing cluster to join; without it, this machine starts a new cluster")
      ->type_name("HOST:PORT[,...]");
  command
      .add_option(
          "--bind", options.bind,
          "Address to listen on for other members; default: 0.0.0.0:7420, or [::]:7420 if this "
          "host or a member to join has only IPv6")
      ->type_name("HOST:PORT");
  command
      .add_option("--advertise", options.advertise,
                  "Address that other members send to; default: this host's own address")
      ->type_name("HOST:PORT");
  command
      .add_option("--http", options.http,
                  "Address of the agent's HTTP API; default: 127.0.0.1:7480")
      ->type_name("HOST:PORT");
  command
      .add_option("--key-file", options.key_file,
                  "A file with the cluster's key; default: with --join, the key is read from the "
                  "prompt or standard input, otherwise a new one is created")
      ->type_name("FILE|-");
  command
      .add_option("--user", options.user,
                  "User that the agent runs as; default: rollcall if root runs this and that user "
                  "exists, otherwise the user who starts the agent")
      ->type_name("NAME");
  command.add_flag("--systemd", options.wants_unit,
                   "Also write a systemd unit; the Debian package brings its own");
  command.footer(
      "On the first machine, then on each other one, which asks for the key:\n"
      "  rollcall init\n"
      "  rollcall init --join 10.0.0.1:7420");
}

}  // namespace rollcall::cli
