// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include <boost/asio/buffer.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/write.hpp>

#include "base/address.hpp"

/// A stand-in for versions of etcd that are not installed here.
///
/// Source:  what tests have it answer for 3.5 and 3.6 was made from their public source, and never
///          compared with those servers. tests/daemon has the real etcd 3.4.
namespace rollcall::runtime::etcd {

/// An HTTP server on loopback that answers as the test says.
class FakeEtcd {
 public:
  struct Request {
    std::string path;
    std::string token;
    std::string body;
  };
  struct Answer {
    unsigned status = 200;
    std::string body = {};
    /// Closes the connection in place of an answer.
    bool is_closed = false;
    /// Keeps the connection open, and never answers.
    bool is_withheld = false;
  };
  using Answering = std::function<Answer(const Request&)>;

  FakeEtcd(boost::asio::io_context& io, Answering answering)
      : io_(io),
        answering_(std::move(answering)),
        acceptor_(io, {boost::asio::ip::make_address("127.0.0.1"), 0}) {
    accept();
  }

  [[nodiscard]] HostPort address() const {
    return {"127.0.0.1", acceptor_.local_endpoint().port()};
  }
  /// How often this was asked for.
  [[nodiscard]] std::size_t count(const std::string& path) const {
    const auto found = counts_.find(path);
    return found == counts_.end() ? 0 : found->second;
  }

 private:
  struct Peer {
    explicit Peer(boost::asio::io_context& io) : socket(io) {}
    boost::asio::ip::tcp::socket socket;
    std::array<char, 4096> piece{};
    std::string text;
  };
  using PeerPtr = std::shared_ptr<Peer>;

  void accept() {
    auto peer = std::make_shared<Peer>(io_);
    acceptor_.async_accept(peer->socket, [this, peer](boost::system::error_code error) {
      if (error) return;
      read(peer);
      accept();
    });
  }

  void read(const PeerPtr& peer) {
    peer->socket.async_read_some(boost::asio::buffer(peer->piece),
                                 [this, peer](boost::system::error_code error, std::size_t size) {
                                   if (error) return;
                                   peer->text.append(peer->piece.data(), size);
                                   if (is_whole(peer->text)) return answer(peer);
                                   read(peer);
                                 });
  }

  void answer(const PeerPtr& peer) {
    const Request request = {.path = between(peer->text, " ", " "),
                             .token = between(peer->text, "Authorization: ", "\r\n"),
                             .body = peer->text.substr(peer->text.find("\r\n\r\n") + 4)};
    peer->text.clear();
    ++counts_[request.path];
    const Answer answer = request.path == "/version" ? Answer{.body = R"({"etcdserver":"3.6.0"})"}
                                                     : answering_(request);
    if (answer.is_closed) return peer->socket.close();
    if (answer.is_withheld) return read(peer);
    boost::asio::write(
        peer->socket,
        boost::asio::buffer("HTTP/1.1 " + std::to_string(answer.status) +
                            " Said\r\nContent-Length: " + std::to_string(answer.body.size()) +
                            "\r\n\r\n" + answer.body));
    read(peer);
  }

  static std::string between(const std::string& text, std::string_view from, std::string_view to) {
    const std::size_t found = text.find(from);
    if (found == std::string::npos) return {};
    const std::size_t begin = found + from.size();
    return text.substr(begin, text.find(to, begin) - begin);
  }

  static bool is_whole(const std::string& request) {
    const std::size_t head = request.find("\r\n\r\n");
    const std::string length = between(request, "Content-Length: ", "\r\n");
    const std::size_t body = length.empty() ? 0 : std::stoul(length);
    return head != std::string::npos && request.size() >= head + 4 + body;
  }

  boost::asio::io_context& io_;
  Answering answering_;
  boost::asio::ip::tcp::acceptor acceptor_;
  std::map<std::string, std::size_t> counts_;
};

}  // namespace rollcall::runtime::etcd
