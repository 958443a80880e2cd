// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/http/request_parser.hpp"

#include <utility>

#include <boost/beast/http/rfc7230.hpp>

#include "base/trim.hpp"

namespace rollcall::http {

RequestParser::RequestParser(Request& request, const Limits& limits) : request_(request) {
  eager(true);
  header_limit(static_cast<std::uint32_t>(limits.header_bytes_max));
  body_limit(limits.body_bytes_max);
}

bool RequestParser::wants_keep_alive() const {
  const auto value = request_.header("Connection");
  if (!value) return !is_http_1_0();
  boost::beast::http::token_list tokens(*value);
  return is_http_1_0() ? tokens.exists("keep-alive") : !tokens.exists("close");
}

void RequestParser::on_request_impl(boost::beast::http::verb, Text method, Text target, int version,
                                    ErrorCode&) {
  request_.method.assign(method.data(), method.size());
  request_.raw_path.assign(target.data(), target.size());
  request_.body.clear();
  version_ = version;
}

void RequestParser::on_field_impl(Field field, Text name, Text value, ErrorCode&) {
  if (field == Field::host) ++host_count_;
  if (header_count_ == request_.headers.size()) request_.headers.emplace_back();
  auto& header = request_.headers[header_count_++];
  header.first.assign(name.data(), name.size());
  header.second = trim(value);
}

void RequestParser::on_header_impl(ErrorCode&) {
  request_.headers.resize(header_count_);
}

std::size_t RequestParser::on_body_impl(Text piece, ErrorCode&) {
  request_.body.append(piece.data(), piece.size());
  return piece.size();
}

std::size_t RequestParser::on_chunk_body_impl(std::uint64_t, Text piece, ErrorCode& error) {
  return on_body_impl(piece, error);
}

void recycle(Request& request) {
  constexpr std::size_t kept_bytes_max = 4096;
  request.descriptors.reset();
  request.parsed_body.reset();
  request.query = Pairs();
  std::size_t bytes = request.method.capacity() + request.raw_path.capacity() +
                      request.body.capacity() +
                      request.headers.capacity() * sizeof(Pairs::value_type);
  for (const auto& [name, value] : request.headers) bytes += name.capacity() + value.capacity();
  // Assigning an empty string would keep its memory.
  if (bytes > kept_bytes_max) std::exchange(request, {});
}

}  // namespace rollcall::http
