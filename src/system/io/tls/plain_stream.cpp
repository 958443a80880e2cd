// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <utility>

#include <boost/asio/write.hpp>

#include "system/io/tls/byte_stream.hpp"

namespace rollcall::io {
namespace {

class PlainStream final : public ByteStream {
 public:
  explicit PlainStream(boost::asio::ip::tcp::socket& socket) : socket_(socket) {}

  void shake_hands(const std::string& /*host*/, Done done) override { done({}, 0); }
  void read_some(boost::asio::mutable_buffer to, Done done) override {
    socket_.async_read_some(to, std::move(done));
  }
  void write_all(const Buffers& from, Done done) override {
    boost::asio::async_write(socket_, from, std::move(done));
  }
  void finish(Done done) override {
    SocketError code;
    socket_.shutdown(boost::asio::ip::tcp::socket::shutdown_send, code);
    done(code, 0);
  }

 private:
  boost::asio::ip::tcp::socket& socket_;
};

}  // namespace

std::unique_ptr<ByteStream> make_plain_stream(boost::asio::ip::tcp::socket& socket) {
  return std::make_unique<PlainStream>(socket);
}

}  // namespace rollcall::io
