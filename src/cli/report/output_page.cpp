// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <cmath>

#include "base/charts/drawing.hpp"
#include "base/charts/page.hpp"
#include "cli/report/output.hpp"

namespace rollcall::cli::report {
namespace {

using charts::escaped;
using charts::tick_text;
using charts::tile;

charts::Plot detection_plot(const CrashFigures& crash) {
  charts::Series known{.name = "members that know", .points = {{0, 0, 0, 0}}};
  double count = 0;
  for (const Detection& detection : crash.detections) {
    const double after = detection.after.count();
    known.points.push_back({after, count, count, count});
    ++count;
    known.points.push_back({after, count, count, count});
  }
  return {.id = "detection",
          .title = "Who knew when",
          .caption = "Members that had declared " + crash.member + " failed, since it crashed.",
          .x = {.label = "milliseconds since the crash"},
          .y = {.label = "members", .step_min = 1},
          .series = {std::move(known)}};
}

charts::Series series_of(const std::vector<Moment>& moments, Moment::Spread Moment::* part,
                         double scale) {
  charts::Series series{.name = "each member"};
  for (const Moment& moment : moments) {
    const Moment::Spread& spread = moment.*part;
    series.points.push_back({moment.since_begin.count(), scale * spread.median, scale * spread.low,
                             scale * spread.high});
  }
  return series;
}

charts::Plot usage_plot(std::string id, std::string title, std::string unit,
                        charts::Series series) {
  return {.id = std::move(id),
          .title = std::move(title),
          .caption = "The member in the middle; the band holds eight of ten.",
          .x = {.label = "seconds since the beginning"},
          .y = {.label = std::move(unit)},
          .series = {std::move(series)}};
}

std::string tiles(const Figures& figures) {
  std::string text = "<div class=\"tiles\">\n" +
                     tile(tick_text(static_cast<double>(figures.members.size())), "members") +
                     tile(tick_text(std::round(figures.duration.count())) + " s", "measured");
  if (figures.crash && !figures.crash->detections.empty()) {
    text += tile(after_text(figures.crash->detections.back().after),
                 "until the last member knew that " + figures.crash->member + " had crashed");
  }
  return text +
         tile(std::to_string(figures.false_failures.size()), "declared failed although alive") +
         tile(std::to_string(figures.false_suspicions.size()), "suspected although alive") +
         "</div>\n";
}

std::string cell(const std::string& text) {
  return "<td class=\"figure\">" + escaped(text) + "</td>";
}

std::string members_table(const std::vector<MemberFigures>& members) {
  std::string text =
      "<div class=\"scroll\"><table>\n<thead><tr><th>member</th><th class=\"figure\">sent</th>"
      "<th class=\"figure\">received</th><th class=\"figure\">CPU</th>"
      "<th class=\"figure\">pauses</th></tr></thead>\n<tbody>\n";
  for (const MemberFigures& member : members) {
    text += "<tr><td>" + escaped(member.name) + "</td>" +
            cell(tick_text(member.usage.bytes_sent) + " B/s") +
            cell(tick_text(member.usage.bytes_received) + " B/s") +
            cell(tick_text(100 * member.usage.cpu) + " %") + cell(std::to_string(member.pauses)) +
            "</tr>\n";
  }
  return text + "</tbody></table></div>\n";
}

}  // namespace

std::string figures_page(const Figures& figures) {
  std::string body = "<p class=\"kicker\">rollcall</p>\n<h1>A cluster, measured</h1>\n" +
                     tiles(figures) + "<pre>" +
                     escaped(summary_text(figures, terminal::Colours::off)) + "</pre>\n";
  if (figures.crash && !figures.crash->detections.empty()) {
    body += picture(detection_plot(*figures.crash));
  }
  if (figures.moments.size() > 1) {
    body += picture(usage_plot("bytes", "Bytes sent", "bytes a second",
                               series_of(figures.moments, &Moment::bytes_sent, 1)));
    body += picture(usage_plot("cpu", "CPU time", "% of a core",
                               series_of(figures.moments, &Moment::cpu, 100)));
  }
  body += "<h2>Every member</h2>\n" + members_table(figures.members);
  return charts::page("A cluster, measured", body);
}

}  // namespace rollcall::cli::report
