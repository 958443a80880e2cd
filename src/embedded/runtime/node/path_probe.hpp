// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <memory>

#include <boost/asio/io_context.hpp>

#include "base/address.hpp"
#include "embedded/runtime/node/notice_board.hpp"
#include "protocol/gossip/node.hpp"
#include "rollcall/query.hpp"

namespace rollcall::runtime {

/// Finds out which members this one reaches, and which reach it. Every member answers that as a
/// query, so that `rollcall doctor` finds a firewall between any two of them.
///
/// Threads: the io_context's.
class PathProbe : public std::enable_shared_from_this<PathProbe> {
 public:
  static constexpr std::string_view query_name = "rollcall-paths";

  /// Calls to the member, which may have ended.
  struct Calls {
    std::function<void(gossip::PingCommand)> ping;
    std::function<void(Query, QueryHooks)> query;
  };

  PathProbe(boost::asio::io_context& io, std::shared_ptr<const NoticeBoard> board, Calls member)
      : io_(io),
        board_(std::move(board)),
        member_(std::move(member)) {}

  void run(const AnswerQuery& answer);
  void on_datagram(const Address& from, std::size_t bytes) {
    if (runs_ > 0) heard_[from] = std::max(heard_[from], bytes);
  }

 private:
  void after(Duration delay, std::function<void()> call);

  boost::asio::io_context& io_;
  std::shared_ptr<const NoticeBoard> board_;
  Calls member_;
  /// Where datagrams came from and the size of the largest, while any run lasts.
  std::map<Address, std::size_t> heard_;
  std::size_t runs_ = 0;
};

}  // namespace rollcall::runtime
