// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <expected>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "base/time.hpp"
#include "embedded/runtime/etcd/config.hpp"
#include "system/io/http/connection.hpp"

/// How etcd's JSON gateway uses HTTP: its requests, its streams of lines, and the words for errors.
namespace rollcall::runtime::etcd {

/// A longer answer, or line of a stream, is not read.
inline constexpr std::size_t answer_bytes_max = std::size_t{64} << 20U;
inline constexpr std::size_t line_bytes_max = std::size_t{16} << 20U;

/// A POST of JSON, or a GET if there is no body. An empty token is not sent.
io::HttpRequest gateway_request(std::string path, std::string body = {}, std::string token = {});

/// Reads an endless response line by line; the first line must come within the timeout. `on_end`
/// gets the reason why there are no more, and the connection is closed by then.
void read_lines(io::HttpConnection& connection, io::HttpRequest request, Duration timeout,
                std::function<void(std::string_view)> on_line,
                std::function<void(std::string)> on_end);

/// As half a sentence.
std::string error_text(const io::HttpError& error);
/// The server closed the connection before a byte of the response, as servers do with idle ones.
bool was_closed_unanswered(const io::HttpError& error);

/// The files of the options, read and understood; null without TLS.
std::expected<std::shared_ptr<io::TlsContext>, Error> make_tls(const EtcdConfig& config);

}  // namespace rollcall::runtime::etcd
