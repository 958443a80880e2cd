// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <memory>
#include <string>
#include <string_view>

#include "daemon/agent/api/routing/routes.hpp"
#include "daemon/agent/files/dashboard_files.hpp"

namespace rollcall::agent {
namespace {

/// Only the page's own scripts run, it connects only to its agent, and no other page can frame it.
/// Trusted types keep text, such as a member's tags, from becoming markup.
constexpr std::string_view page_policy =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; "
    "connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
    "require-trusted-types-for 'script'; trusted-types 'none'";

std::string_view type_of(std::string_view name) {
  if (name.ends_with(".js")) return "text/javascript; charset=utf-8";
  if (name.ends_with(".css")) return "text/css; charset=utf-8";
  return "text/html; charset=utf-8";
}

/// Whether an Accept-Encoding names gzip, and not to refuse it.
bool takes_gzip(const http::Request& request) {
  const std::string_view accepted = request.header("Accept-Encoding").value_or("");
  const std::size_t at = accepted.find("gzip");
  if (at == std::string_view::npos) return false;
  const std::string_view rest = accepted.substr(at, accepted.find(',', at) - at);
  const std::size_t weight = rest.find("q=0");
  return weight == std::string_view::npos ||
         rest.find_first_of("123456789", weight) != std::string_view::npos;
}

/// Browsers keep the files, but ask each time whether they have changed: an updated agent never
/// meets an old script.
http::Response file_response(const EmbeddedFile& file, const http::Request& request) {
  const bool is_compressed = takes_gzip(request);
  const std::string etag = "\"" + std::string(file.hash) + (is_compressed ? "-gzip" : "") + "\"";
  http::Response response;
  response.content_type = type_of(file.name);
  response.headers = {{"Cache-Control", "no-cache"},
                      {"ETag", etag},
                      {"Vary", "Accept-Encoding"},
                      {"Content-Security-Policy", std::string(page_policy)},
                      {"Referrer-Policy", "same-origin"}};
  if (request.header("If-None-Match").value_or("").contains(etag)) {
    response.status = 304;
    return response;
  }
  if (is_compressed) response.headers.emplace_back("Content-Encoding", "gzip");
  response.body = std::make_shared<const std::string>(is_compressed ? file.gzip : file.plain);
  return response;
}

}  // namespace

void add_dashboard_routes(Routes& routes) {
  for (const EmbeddedFile& file : dashboard_files()) {
    const std::string path =
        file.name == "index.html" ? "/" : "/dashboard/" + std::string(file.name);
    routes.add("GET", path, {Right::open, About::whole_agent, Work::other, Audited::no},
               [&file](Call& call) { call.respond(file_response(file, call.request)); });
  }
}

}  // namespace rollcall::agent
