// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/terminal/manual.hpp"

#include <algorithm>
#include <string_view>

#include "base/phrases.hpp"
#include "base/version.hpp"

namespace rollcall::terminal {
namespace {

constexpr const char* end_of_page = R"(.SH EXIT STATUS
.TP
.B 0
Done.
.TP
.B 1
The agent refused, or the answer is no.
.TP
.B 2
Bad usage. Nothing was done.
.TP
.B 3
No agent answered.
.SH ENVIRONMENT
.TP
.B ROLLCALL_HTTP
The agent's HTTP address, as \-\-http gives it.
.TP
.B ROLLCALL_TOKEN
The agent's token, as \-\-token gives it.
.TP
.BI ROLLCALL_ KEY
Each flag of
.BR "rollcall agent" :
.B ROLLCALL_PROBE_INTERVAL
is \-\-probe\-interval.
.TP
.B NO_COLOR
If set, output has no colours.
)";

/// Text as it is, whatever it begins with.
std::string escaped(std::string_view text) {
  std::string result;
  for (const char c : text) {
    const bool begins_line = result.empty() || result.back() == '\n';
    if (begins_line && (c == '.' || c == '\'')) result += "\\&";
    if (c == '\\') {
      result += "\\e";
    } else if (c == '-') {
      result += "\\-";
    } else {
      result += c;
    }
  }
  return result;
}

std::string bold(std::string_view text) {
  return "\\fB" + escaped(text) + "\\fR";
}
std::string italic(std::string_view text) {
  return "\\fI" + escaped(text) + "\\fR";
}

std::string entry(const std::string& tag, const std::string& text) {
  return ".TP\n" + tag + "\n" + (text.empty() ? "\\&" : escaped(text)) + "\n";
}

std::string flag_entry(const FlagNote& flag) {
  std::string tag = joined(flag.names, ", ", bold);
  if (!flag.value.type.empty()) tag += " " + italic(flag.value.type);
  return entry(tag, flag.help);
}

bool is_among(const std::vector<FlagNote>& flags, const FlagNote& flag) {
  return std::ranges::any_of(flags, [&flag](const FlagNote& one) {
    return one.names == flag.names && one.help == flag.help;
  });
}

/// Those of more than a third of the commands, which are explained once.
std::vector<FlagNote> common_flags(const std::vector<CommandNote>& commands) {
  std::vector<FlagNote> common;
  for (const CommandNote& command : commands) {
    for (const FlagNote& flag : command.flags) {
      if (is_among(common, flag) || flag.names.front() == "--help") continue;
      const auto users = std::ranges::count_if(
          commands, [&](const CommandNote& other) { return is_among(other.flags, flag); });
      if (3 * users > std::ssize(commands)) common.push_back(flag);
    }
  }
  return common;
}

/// "rollcall cluster kill NODE...".
std::string usage(const CommandNote& command) {
  std::string text = bold("rollcall " + command.path);
  for (const ArgumentNote& argument : command.arguments) {
    const std::string name = italic(argument.value.type) + (argument.is_list ? "..." : "");
    text += argument.is_required ? " " + name : " [" + name + "]";
  }
  return text;
}

std::string section(const CommandNote& command, const std::vector<FlagNote>& common) {
  std::string text = ".SS " + usage(command) + "\n" + escaped(command.summary) + ".\n";
  for (const ArgumentNote& argument : command.arguments) {
    text += entry(italic(argument.value.type), argument.help);
  }
  for (const FlagNote& flag : command.flags) {
    if (flag.names.front() != "--help" && !is_among(common, flag)) text += flag_entry(flag);
  }
  if (command.takes_agent_flags) text += ".PP\nAlso takes the flags of \\fBrollcall agent\\fR.\n";
  if (!command.footer.empty()) text += ".PP\n.nf\n" + escaped(command.footer) + "\n.fi\n";
  return text;
}

}  // namespace

std::string manual_page(const std::vector<CommandNote>& commands) {
  const std::vector<FlagNote> common = common_flags(commands);
  std::string page = "'\\\" -*- coding: UTF-8 -*-\n.TH ROLLCALL 1 \"\" \"rollcall " +
                     std::string(version()) + "\" \"User Commands\"\n";
  page +=
      ".SH NAME\n"
      "rollcall \\- cluster membership, failure detection, agreement and service discovery\n"
      ".SH SYNOPSIS\n"
      "\\fBrollcall\\fR \\fICOMMAND\\fR [\\fIFLAG\\fR...]\n"
      ".SH DESCRIPTION\n"
      "An agent runs on each machine of a cluster (\\fBrollcall agent\\fR). The other commands "
      "read from an agent, act on one, or run without one. \\fBrollcall help\\fR lists them by "
      "topic, and \\fBrollcall help\\fR \\fICOMMAND\\fR shows the flags of one.\n"
      ".SH FLAGS OF MOST COMMANDS\n"
      "Every command that talks to an agent takes these; \\fBmonitor\\fR has no JSON output.\n";
  for (const FlagNote& flag : common) page += flag_entry(flag);
  page += ".SH COMMANDS\n";
  for (const CommandNote& command : commands) {
    if (command.path.empty() || !command.parts.empty()) continue;
    page += section(command, common);
  }
  return page + end_of_page;
}

}  // namespace rollcall::terminal
