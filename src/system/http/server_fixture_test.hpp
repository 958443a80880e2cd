// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <condition_variable>
#include <deque>
#include <functional>
#include <mutex>
#include <stdexcept>
#include <thread>
#include <vector>

#include <gtest/gtest.h>

#include "system/http/raw_socket_test.hpp"
#include "system/http/server.hpp"

namespace rollcall::http {

using namespace std::chrono_literals;
using testing::HasSubstr;

/// Says what it was asked; "later" is answered from another thread, "never" not at all.
class ServerTest : public testing::Test {
 protected:
  ~ServerTest() override {
    server_.reset();
    for (std::thread& thread : threads_) thread.join();
  }

  void start(const Limits& limits = {}) {
    auto bound = Server::bind("127.0.0.1:0", limits);
    ASSERT_TRUE(bound.has_value()) << bound.error().message;
    server_ = std::move(*bound);
    server_->set_policy({.classify =
                             [](const Request& request) {
                               if (request.parameter("renewal")) return Work::renewal;
                               return request.parameter("listing") ? Work::listing : Work::other;
                             },
                         .on_overload = [this](const std::string&, std::size_t) { ++warnings_; }});
    server_->start(
        [this](const Request& request, const Responder& responder) { handle(request, responder); });
  }

  void handle(const Request& request, const Responder& responder) {
    if (request.raw_path == "/throws") throw std::runtime_error("a mistake");
    if (request.raw_path == "/never") return;
    if (request.raw_path == "/keep") return keep(responder);
    if (request.raw_path == "/events") return responder.stream(make_source_());
    if (request.raw_path == "/all") {
      return responder.respond(json_response(
          200,
          testing::PrintToString(std::tuple(request.query, request.headers, request.body)) + "."));
    }
    if (request.raw_path == "/same") {
      return responder.respond(
          {.status = 304, .body = nullptr, .headers = {{"Cache-Control", "no-cache"}}});
    }
    if (request.raw_path == "/later") {
      threads_.emplace_back([responder] { responder.respond(json_response(200, "later")); });
      return;
    }
    responder.respond(
        json_response(200, request.method + " " + request.raw_path + " " + request.body));
  }

  void keep(const Responder& responder) {
    const std::lock_guard lock(mutex_);
    kept_.push_back(responder);
    kept_changed_.notify_all();
  }
  Responder take_kept() {
    std::unique_lock lock(mutex_);
    kept_changed_.wait(lock, [this] { return !kept_.empty(); });
    Responder responder = std::move(kept_.front());
    kept_.pop_front();
    return responder;
  }

  RawSocket connect() { return RawSocket(server_->address()); }
  RawSocket get(const std::string& target) {
    RawSocket socket = connect();
    socket.send("GET " + target + " HTTP/1.1\r\nHost: a\r\n\r\n");
    return socket;
  }
  /// Sends it and gives everything that comes until the server closes.
  std::string exchange(const std::string& bytes) {
    RawSocket socket = connect();
    socket.send(bytes);
    return socket.read_to_end();
  }

  std::function<std::unique_ptr<StreamSource>()> make_source_;
  std::atomic<int> warnings_ = 0;
  std::unique_ptr<Server> server_;
  std::vector<std::thread> threads_;
  std::mutex mutex_;
  std::condition_variable kept_changed_;
  std::deque<Responder> kept_;
};

}  // namespace rollcall::http
