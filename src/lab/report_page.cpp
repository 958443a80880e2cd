// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
/// The page of a report: one HTML file with its style and pictures inside.
#include <string>

#include "base/charts/drawing.hpp"
#include "base/charts/page.hpp"
#include "base/phrases.hpp"
#include "lab/report.hpp"

namespace rollcall::lab {

using charts::escaped;
using charts::page;
using charts::picture;
using charts::tick_text;
using charts::tile;

namespace {

std::string sizes_text(const std::vector<std::size_t>& members) {
  return joined(members, " · ",
                [](std::size_t count) { return tick_text(static_cast<double>(count)); });
}

std::string tiles(const Findings& findings, const RunRecord& run) {
  const std::string met =
      std::to_string(findings.met()) + " of " + std::to_string(findings.judged());
  return "<div class=\"tiles\">\n" + tile(met, "figures met") +
         tile(sizes_text(run.members), "members") +
         tile(tick_text(static_cast<double>(run.repetitions)), "repetitions") +
         tile(std::to_string(run.seed), "seed") +
         tile(figure_text(run.seconds) + " s", "of real time, one core") + "</div>\n";
}

std::string verdict(const Row& row) {
  const auto within = row.is_within();
  if (!within) return "";
  return *within ? "<span class=\"pill yes\">✓ met</span>"
                 : "<span class=\"pill no\">✗ not met</span>";
}

std::string table_row(const Row& row) {
  return "<tr><td>" + escaped(row.metric) + "</td><td class=\"figure\">" +
         tick_text(static_cast<double>(row.members)) + "</td><td class=\"figure\"><b>" +
         escaped(tick_text(row.value)) + "</b> " + escaped(row.unit) +
         "</td><td class=\"figure\">" + (row.anchor ? escaped(anchor_text(*row.anchor)) : "") +
         "</td><td>" + verdict(row) + "</td><td class=\"source\">" +
         (row.anchor ? escaped(row.anchor->source) : "") + "</td></tr>\n";
}

std::string table(const Findings& findings) {
  std::string text =
      "<div class=\"scroll\"><table>\n<thead><tr><th>what</th><th class=\"figure\">members</th>"
      "<th class=\"figure\">measured</th><th class=\"figure\">figure</th><th></th>"
      "<th>of</th></tr></thead>\n<tbody>\n";
  std::string group;
  for (const Row& row : findings.rows) {
    if (row.configuration != group) {
      group = row.configuration;
      text += "<tr class=\"group\"><td colspan=\"6\">" + escaped(group) + "</td></tr>\n";
    }
    text += table_row(row);
  }
  return text + "</tbody></table></div>\n";
}

std::string notes(const Findings& findings) {
  std::string text = "<ul class=\"notes\">\n";
  for (const std::string& note : findings.notes) text += "<li>" + escaped(note) + "</li>\n";
  return text + "</ul>\n";
}

}  // namespace

std::string report_html(const Experiment& experiment, const Findings& findings,
                        const RunRecord& run) {
  const std::string title(experiment.title);
  std::string body = "<p class=\"kicker\">rollcall · experiment " + escaped(experiment.id) +
                     "</p>\n<h1>" + escaped(title) + "</h1>\n<p class=\"question\">" +
                     escaped(experiment.question) + "</p>\n" + tiles(findings, run) +
                     "<p class=\"seen\">" + escaped(findings.seen) + "</p>\n";
  for (const Plot& plot : findings.plots) body += picture(plot);
  body += "<h2>How it was run</h2>\n<p class=\"seen\">" + escaped(experiment.method) +
          " Real nodes in a simulated network, in virtual time; repetitions: " +
          escaped(experiment.repetition_word) + ".</p>\n";
  body += "<h2>Every figure</h2>\n" + table(findings);
  if (!findings.notes.empty()) body += "<h2>To be read with it</h2>\n" + notes(findings);
  body += "<h2>See it again</h2>\n<pre>" + escaped(run.command) + "</pre>\n<p class=\"question\">" +
          escaped(run.program) + "</p>\n";
  return page(title, body);
}

}  // namespace rollcall::lab
