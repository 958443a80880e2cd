// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <system_error>
#include <vector>

#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/steady_timer.hpp>

#include "protocol/gossip/node.hpp"
#include "system/io/process/socket_address.hpp"

namespace rollcall::runtime {

/// Tells a member what becomes of its host's addresses, links and routes. The core decides.
///
/// Threads: the loop's thread.
/// Source:  rtnetlink(7).
class AddressWatch : public std::enable_shared_from_this<AddressWatch> {
 public:
  /// DHCP removes an address, adds one and adds a route, one after the other.
  static constexpr Duration settle_time = std::chrono::milliseconds(250);

  using Addresses = std::map<Address, gossip::HostNetwork>;

  struct Setup {
    io::LocalEnd local;
    bool chooses = false;
    std::vector<HostPort> seeds;
    std::vector<Address> saved_peers;
    std::function<void(gossip::HostNetwork)> tell;
  };

  /// The node must live until stop().
  AddressWatch(boost::asio::io_context& io, const gossip::Node& node, Setup setup);

  /// Fails if netlink is forbidden. The member then runs without following its addresses.
  [[nodiscard]] std::error_code start();
  void stop();
  /// Whether the node has another address than at the last call. Streams then leave from there.
  bool follow();
  [[nodiscard]] std::optional<Address> source() const { return setup_.local.source.get(); }

 private:
  void wait();
  void look();
  [[nodiscard]] std::optional<Address> choose() const;

  const gossip::Node& node_;
  Setup setup_;
  Address advertised_;
  Addresses when_chosen_;
  boost::asio::posix::stream_descriptor changes_;
  boost::asio::steady_timer timer_;
};

/// Every address of the host, with that port; empty if the system does not say.
AddressWatch::Addresses host_addresses(std::uint16_t port);

}  // namespace rollcall::runtime
