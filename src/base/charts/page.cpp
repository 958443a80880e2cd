// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/charts/page.hpp"

#include "base/charts/drawing.hpp"

namespace rollcall::charts {
namespace {

// Colours: eight hues that people with any kind of colour vision tell apart by hue or lightness,
// in two sets of the same order, each with contrast enough on its ground.
constexpr const char* style = R"(
:root { color-scheme: light dark;
  --ground:#f6f7f9; --card:#ffffff; --ink:#16202b; --soft:#5a6876; --line:#dde3e9; --grid:#e8ecf0;
  --good:#12754a; --good-ground:#e2f4ea; --bad:#a8341b; --bad-ground:#fbe8e2;
  --c0:#0b62c4; --c1:#c2500a; --c2:#0b7f63; --c3:#a8459a; --c4:#8a6a00; --c5:#3f8fb8;
  --c6:#6d5bd0; --c7:#b03a4b; --ref:#76838f; }
@media (prefers-color-scheme: dark) { :root {
  --ground:#0f141a; --card:#182029; --ink:#e8edf2; --soft:#9dabb8; --line:#2b3641; --grid:#243039;
  --good:#5fd39a; --good-ground:#123526; --bad:#ff9a7d; --bad-ground:#43201a;
  --c0:#62a8ff; --c1:#ff9d57; --c2:#45cfa4; --c3:#e690d6; --c4:#e2bf4a; --c5:#8fd0f0;
  --c6:#b3a6ff; --c7:#ff8c9a; --ref:#8b99a6; } }
* { box-sizing: border-box; }
body { margin:0; background:var(--ground); color:var(--ink);
  font:16px/1.55 system-ui, -apple-system, "Segoe UI", Roboto, "Helvetica Neue", sans-serif; }
main { max-width: 1020px; margin: 0 auto; padding: 40px 20px 72px; }
.kicker { color:var(--c0); font-weight:650; letter-spacing:.04em; font-size:13px;
  text-transform:uppercase; margin:0 0 6px; }
h1 { font-size: 34px; line-height:1.15; margin:0 0 10px; letter-spacing:-.015em; }
h2 { font-size: 20px; margin: 44px 0 12px; letter-spacing:-.01em; }
.question { font-size:19px; color:var(--soft); margin:0 0 26px; max-width:46em; }
.seen { font-size:17px; max-width:46em; }
.tiles { display:flex; flex-wrap:wrap; gap:12px; margin:0 0 26px; }
.tile { background:var(--card); border:1px solid var(--line); border-radius:12px;
  padding:14px 18px; min-width:130px; }
.tile b { display:block; font-size:26px; line-height:1.2; font-weight:650; }
.tile span { color:var(--soft); font-size:13px; }
figure { background:var(--card); border:1px solid var(--line); border-radius:14px; margin:20px 0;
  padding:20px 22px 14px; }
figure h3 { margin:0 0 2px; font-size:17px; }
figcaption { color:var(--soft); font-size:13.5px; margin:0 0 10px; }
svg { width:100%; height:auto; display:block; font:13px system-ui, sans-serif; overflow:visible; }
.grid { stroke:var(--grid); } .axis { stroke:var(--ref); }
.tick { fill:var(--soft); font-size:12px; } .label { fill:var(--soft); font-size:13px; }
.name { fill:var(--ink); font-size:12.5px; }
.end { text-anchor:end; } .middle { text-anchor:middle; }
.line { fill:none; stroke-width:2.25; stroke-linejoin:round; stroke-linecap:round; }
.band { opacity:.16; stroke:none; } .mark { stroke:var(--card); stroke-width:1.5; }
.line.c0 { stroke-width:3.25; }
line.ref, polyline.ref { stroke:var(--ref); stroke-dasharray:5 5; stroke-width:1.75; }
)";

constexpr const char* table_style = R"(
.scroll { overflow-x:auto; background:var(--card); border:1px solid var(--line);
  border-radius:14px; }
table { border-collapse:collapse; width:100%; font-size:14px; }
th, td { text-align:left; padding:8px 14px; vertical-align:top; }
th { color:var(--soft); font-weight:600; font-size:12.5px; border-bottom:1px solid var(--line);
  white-space:nowrap; }
tr + tr td { border-top:1px solid var(--grid); }
tr.group td { background:var(--ground); font-weight:650; padding-top:12px; }
td.figure { text-align:right; font-variant-numeric:tabular-nums; white-space:nowrap; }
th.figure { text-align:right; } td.source { color:var(--soft); font-size:13px; }
.pill { display:inline-block; border-radius:99px; padding:1px 10px; font-size:12.5px;
  font-weight:600; white-space:nowrap; }
.yes { color:var(--good); background:var(--good-ground); }
.no { color:var(--bad); background:var(--bad-ground); }
ul.notes { color:var(--soft); padding-left:20px; max-width:52em; }
pre { background:var(--card); border:1px solid var(--line); border-radius:10px; padding:12px 16px;
  overflow-x:auto; font:13.5px/1.5 ui-monospace, "DejaVu Sans Mono", monospace; }
)";

std::string colour_style() {
  std::string text;
  for (int i = 0; i < 8; ++i) {
    const std::string name = "c" + std::to_string(i);
    const std::string colour = "var(--" + name + ")";
    text.append(".line.").append(name).append("{stroke:").append(colour).append("} ");
    text.append(".band.").append(name).append(",.mark.").append(name);
    text.append("{fill:").append(colour).append("}\n");
  }
  return text;
}

}  // namespace

std::string page(const std::string& title, const std::string& body) {
  return "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\"/>\n"
         "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\"/>\n<title>" +
         escaped(title) + " · rollcall</title>\n<style>" + style + table_style + colour_style() +
         "</style>\n</head>\n<body><main>\n" + body + "</main></body>\n</html>\n";
}

std::string tile(const std::string& value, const std::string& words) {
  return "<div class=\"tile\"><b>" + escaped(value) + "</b><span>" + escaped(words) +
         "</span></div>\n";
}

std::string picture(const Plot& plot) {
  return "<figure id=\"" + escaped(plot.id) + "\">\n<h3>" + escaped(plot.title) +
         "</h3>\n<figcaption>" + escaped(plot.caption) + "</figcaption>\n" + to_svg(plot) +
         "</figure>\n";
}

}  // namespace rollcall::charts
