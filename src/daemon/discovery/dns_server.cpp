// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/discovery/dns_server.hpp"

#include <chrono>
#include <optional>
#include <set>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ip/udp.hpp>
#include <boost/asio/steady_timer.hpp>

#include "base/address.hpp"
#include "daemon/discovery/dns_datagrams.hpp"
#include "daemon/discovery/dns_stream.hpp"
#include "system/io/process/thread.hpp"

namespace rollcall::discovery {
namespace {

namespace asio = boost::asio;
using asio::ip::tcp;
using asio::ip::udp;
using boost::system::error_code;
using namespace std::chrono_literals;

/// After the system had no descriptor left for a new connection.
constexpr auto accept_pause = 100ms;
constexpr int port_tries = 16;

}  // namespace

class DnsServer::Core final : public DnsServer {
 public:
  ~Core() override { stop(); }

  error_code listen(const tcp::endpoint& endpoint);
  void start(DnsZone::Setup setup) override;
  void stop() override;
  [[nodiscard]] const std::string& address() const override { return address_; }

 private:
  void wait_for_datagrams();
  void accept();
  void on_accepted(tcp::socket socket);

  asio::io_context io_{1};
  udp::socket udp_{io_};
  tcp::acceptor acceptor_{io_};
  asio::steady_timer accept_timer_{io_};
  std::string address_;
  std::optional<DnsZone> zone_;
  std::optional<DnsDatagrams> datagrams_;
  std::set<std::shared_ptr<DnsStream>> streams_;
  io::Thread thread_;
};

/// One port for both; where any will do, one that is free for both.
error_code DnsServer::Core::listen(const tcp::endpoint& endpoint) {
  error_code error;
  for (int i = 0; i < port_tries; ++i) {
    acceptor_ = tcp::acceptor(io_);
    udp_ = udp::socket(io_);
    acceptor_.open(endpoint.protocol(), error);
    if (!error) acceptor_.set_option(tcp::acceptor::reuse_address(true), error);
    if (!error) acceptor_.bind(endpoint, error);
    if (!error) acceptor_.listen(asio::socket_base::max_listen_connections, error);
    if (error) return error;
    const tcp::endpoint bound = acceptor_.local_endpoint();
    const udp::endpoint same(bound.address(), bound.port());
    udp_.open(same.protocol(), error);
    if (!error) udp_.bind(same, error);
    address_ = to_text(HostPort{bound.address().to_string(), bound.port()});
    if (!error || endpoint.port() != 0) break;
  }
  return error;
}

void DnsServer::Core::start(DnsZone::Setup setup) {
  zone_.emplace(std::move(setup));
  datagrams_.emplace();
  const bool is_v6 = udp_.local_endpoint().address().is_v6();
  DnsDatagrams::prepare(udp_.native_handle(), is_v6 ? io::Family::v6 : io::Family::v4);
  wait_for_datagrams();
  accept();
  thread_ = io::Thread("rollcall-dns", io::Thread::helper_stack_bytes, [this] { io_.run(); });
}

void DnsServer::Core::stop() {
  if (!thread_.is_running()) return;
  io_.stop();
  thread_.join();
}

void DnsServer::Core::wait_for_datagrams() {
  udp_.async_wait(udp::socket::wait_read, [this](const error_code& error) {
    if (error) return;
    zone_->update();
    datagrams_->serve(udp_.native_handle(), [this](Bytes query, std::span<std::byte> out) {
      return zone_->answer(query, DnsZone::Transport::datagram, out);
    });
    // More may be there: then this comes back at once, after the streams have had their turn.
    wait_for_datagrams();
  });
}

void DnsServer::Core::accept() {
  acceptor_.async_accept([this](const error_code& error, tcp::socket socket) {
    if (!error) {
      on_accepted(std::move(socket));
      return accept();
    }
    accept_timer_.expires_after(accept_pause);
    accept_timer_.async_wait([this](const error_code&) { accept(); });
  });
}

void DnsServer::Core::on_accepted(tcp::socket socket) {
  if (streams_.size() >= connections_max) return;  // closed: the client asks again
  error_code ignored;
  socket.set_option(tcp::no_delay(true), ignored);
  const auto stream = std::make_shared<DnsStream>(
      std::move(socket),
      [this](Bytes query, std::span<std::byte> out) {
        zone_->update();
        return zone_->answer(query, DnsZone::Transport::stream, out);
      },
      [this](const std::shared_ptr<DnsStream>& gone) { streams_.erase(gone); });
  streams_.insert(stream);
  stream->read();
}

std::expected<std::unique_ptr<DnsServer>, std::string> DnsServer::bind(const std::string& address) {
  const auto host_port = parse_host_port(address);
  if (!host_port) return std::unexpected("'" + address + "' is not an address; allowed: HOST:PORT");
  asio::io_context io;
  error_code error;
  const auto found = tcp::resolver(io).resolve(host_port->host, std::to_string(host_port->port),
                                               tcp::resolver::passive, error);
  if (error || found.empty()) {
    return std::unexpected("'" + host_port->host + "' has no address: " + error.message());
  }
  auto core = std::make_unique<Core>();
  error = core->listen(found.begin()->endpoint());
  if (error == asio::error::address_in_use) {
    return std::unexpected("cannot listen on " + address + ": another process is listening there");
  }
  if (error) return std::unexpected("cannot listen on " + address + ": " + error.message());
  return core;
}

}  // namespace rollcall::discovery
