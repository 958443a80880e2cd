// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/discovery/dns_stream.hpp"

#include <utility>

#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>

#include "base/free_memory.hpp"
#include "daemon/discovery/dns_message.hpp"

namespace rollcall::discovery {

using StreamError = boost::system::error_code;

DnsStream::DnsStream(boost::asio::ip::tcp::socket socket, Answer answer, Closed closed)
    : socket_(std::move(socket)),
      timer_(socket_.get_executor()),
      answer_(std::move(answer)),
      closed_(std::move(closed)) {}

void DnsStream::read() {
  timer_.expires_after(idle_max);
  timer_.async_wait([weak = weak_from_this()](const StreamError& error) {
    const auto self = weak.lock();
    if (!error && self) self->close();
  });
  boost::asio::async_read(socket_, boost::asio::buffer(length_),
                          [self = shared_from_this()](const StreamError& error, std::size_t) {
                            error ? self->close() : self->read_query();
                          });
}

void DnsStream::close() {
  StreamError ignored;
  socket_.close(ignored);
  timer_.cancel();
  if (const Closed closed = std::exchange(closed_, nullptr)) closed(shared_from_this());
}

void DnsStream::read_query() {
  constexpr std::size_t byte_values = 256;
  query_.resize(std::to_integer<std::size_t>(length_[0]) * byte_values +
                std::to_integer<std::size_t>(length_[1]));
  boost::asio::async_read(socket_, boost::asio::buffer(query_),
                          [self = shared_from_this()](const StreamError& error, std::size_t) {
                            error ? self->close() : self->write_answer();
                          });
}

void DnsStream::write_answer() {
  out_.resize(length_.size() + DnsWriter::bytes_max);
  const std::size_t size = answer_(query_, std::span(out_).subspan(length_.size()));
  if (size == 0) return close();
  out_[0] = static_cast<std::byte>(size >> 8U);
  out_[1] = static_cast<std::byte>(size & 0xFFU);
  boost::asio::async_write(socket_, boost::asio::buffer(out_.data(), length_.size() + size),
                           [self = shared_from_this()](const StreamError& error, std::size_t) {
                             free_memory(self->out_);
                             error ? self->close() : self->read();
                           });
}

}  // namespace rollcall::discovery
