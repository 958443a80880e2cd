// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include <boost/beast/http/basic_parser.hpp>
#include <boost/version.hpp>

#include "system/http/message.hpp"
#include "system/http/server.hpp"

namespace rollcall::http {

/// Beast's parser for one request. It writes over the previous Request, so a connection whose
/// requests are alike allocates nothing for them.
///
/// Order: the Request is untouched until the first put(). It gets the method, the headers, the
///        body, and the whole target as its raw_path.
class RequestParser final : public boost::beast::http::basic_parser<true> {
 public:
  RequestParser(Request& request, const Limits& limits);

  // Once is_header_done():
  [[nodiscard]] bool is_http_1_0() const { return version_ == 10; }
  [[nodiscard]] std::size_t host_count() const { return host_count_; }
  /// Unlike keep_alive(), this ignores Proxy-Connection.
  [[nodiscard]] bool wants_keep_alive() const;

 private:
  using Text = boost::beast::string_view;
  using ErrorCode = boost::system::error_code;
  using Field = boost::beast::http::field;

  void on_request_impl(boost::beast::http::verb, Text method, Text target, int version,
                       ErrorCode&) override;
  void on_field_impl(Field field, Text name, Text value, ErrorCode&) override;
  void on_header_impl(ErrorCode&) override;
  std::size_t on_body_impl(Text piece, ErrorCode&) override;
  std::size_t on_chunk_body_impl(std::uint64_t, Text piece, ErrorCode& error) override;

  void on_response_impl(int, Text, int, ErrorCode&) override {}
  void on_body_init_impl(const boost::optional<std::uint64_t>&, ErrorCode&) override {}
  void on_chunk_header_impl(std::uint64_t, Text, ErrorCode&) override {}
  void on_finish_impl(ErrorCode&) override {}
#if BOOST_VERSION >= 109000
  void on_trailer_field_impl(Field, Text, Text, ErrorCode&) override {}
#endif

  Request& request_;
  int version_ = 0;
  std::size_t header_count_ = 0;
  std::size_t host_count_ = 0;
};

/// After a request was handled: closes its descriptors, and keeps its memory only if that is
/// little.
void recycle(Request& request);

}  // namespace rollcall::http
