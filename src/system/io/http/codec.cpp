// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/io/http/codec.hpp"

#include <boost/asio/buffer.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/basic_dynamic_body.hpp>
#include <boost/beast/http/parser.hpp>

#include "base/cluster_header.hpp"

namespace rollcall::io {
namespace {

/// After 101 the connection would speak another protocol, so nothing follows it.
bool is_interim(unsigned status) {
  return status / 100 == 1 && status != 101;
}

}  // namespace

std::string encode_request(const HttpRequest& request, std::string_view host) {
  std::string text = request.method + " " + request.target + " HTTP/1.1\r\n";
  const auto add_header = [&text](std::string_view name, std::string_view value) {
    if (!value.empty()) text.append(name).append(": ").append(value).append("\r\n");
  };
  add_header("Host", host);
  add_header("User-Agent", "rollcall");
  for (const auto& [name, value] : request.headers) add_header(name, value);
  if (!request.body.empty()) add_header("Content-Type", "application/json");
  if (request.method != "GET") add_header("Content-Length", std::to_string(request.body.size()));
  return text.append("\r\n").append(request.body);
}

/// Beast only parses: its composed reads and writes, for a plain and for a TLS stream, would take
/// most of a minute to compile.
struct HttpResponseParser::Beast {
  /// Unlike string_body, this does not allocate whatever length the server announces.
  using Body = boost::beast::http::basic_dynamic_body<boost::beast::flat_buffer>;

  boost::beast::http::response_parser<Body> parser;
};

HttpResponseParser::HttpResponseParser(HttpLimits limits) : limits_(limits) {
  restart();
}

HttpResponseParser::~HttpResponseParser() = default;

boost::system::error_code HttpResponseParser::feed(std::string_view bytes) {
  unparsed_ += bytes;
  std::size_t parsed = 0;
  boost::system::error_code error;
  // Beast stops after a head, and after each chunk.
  while (!error && parsed < unparsed_.size() && !is_complete()) {
    parsed += beast_->parser.put(boost::asio::buffer(unparsed_) + parsed, error);
    if (!error && !has_head() && beast_->parser.is_header_done()) on_head();
  }
  unparsed_.erase(0, parsed);
  boost::beast::flat_buffer& body = beast_->parser.get().body();
  response_.body += std::string_view(static_cast<const char*>(body.cdata().data()), body.size());
  body.clear();
  return error == boost::beast::http::error::need_more ? boost::system::error_code() : error;
}

boost::system::error_code HttpResponseParser::feed_end() {
  if (!beast_->parser.got_some()) return boost::beast::http::error::end_of_stream;
  boost::system::error_code error;
  beast_->parser.put_eof(error);
  return error;
}

bool HttpResponseParser::is_complete() const {
  return beast_->parser.is_done();
}

bool HttpResponseParser::keeps_alive() const {
  return beast_->parser.get().keep_alive();
}

void HttpResponseParser::restart() {
  beast_ = std::make_unique<Beast>();
  beast_->parser.header_limit(limits_.head_bytes_max);
  beast_->parser.body_limit(boost::none);
  if (limits_.body_bytes_max) beast_->parser.body_limit(*limits_.body_bytes_max);
}

void HttpResponseParser::on_head() {
  const auto& head = beast_->parser.get();
  if (is_interim(head.result_int())) return restart();
  has_head_ = true;
  response_.status = head.result_int();
  response_.content_type = std::string(head[boost::beast::http::field::content_type]);
  response_.cluster = std::string(head[std::string(cluster_header)]);
}

}  // namespace rollcall::io
