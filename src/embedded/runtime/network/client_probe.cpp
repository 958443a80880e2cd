// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/network/client_probe.hpp"

#include <algorithm>
#include <array>
#include <expected>
#include <string>
#include <utility>
#include <vector>

#include <boost/asio/connect.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>

#include "embedded/runtime/network/client_question.hpp"
#include "system/io/http/codec.hpp"
#include "system/io/process/clock.hpp"
#include "system/io/process/socket_address.hpp"
#include "system/io/tls/byte_stream.hpp"

namespace rollcall::runtime {
namespace {

namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;

constexpr std::size_t probe_read_bytes_max = std::size_t{4} << 10U;
/// A timer as late as this means that this process was stopped.
constexpr Duration late_timeout = std::chrono::milliseconds(500);

tcp::endpoint to_endpoint(const Address& address) {
  if (!address.is_v4()) return {asio::ip::address_v6(address.ip), address.port};
  asio::ip::address_v4::bytes_type bytes{};
  std::copy(address.ip.end() - 4, address.ip.end(), bytes.begin());
  return {asio::ip::address_v4(bytes), address.port};
}

/// One for all probes, made for the first that needs it: that loads OpenSSL, and reads the
/// authorities that this machine trusts.
const std::expected<std::shared_ptr<io::TlsContext>, io::TlsProblem>& shared_tls() {
  static const auto made = io::make_client_context({});
  return made;
}

io::TlsTerms terms_for(const member::ClientTarget& target) {
  return {.certificate = target.tls == schema::ClientTls::verified
                             ? io::TlsTerms::Certificate::verified
                             : io::TlsTerms::Certificate::unverified,
          .protocol = target.type == CheckType::grpc ? "h2" : ""};
}

std::string broken_off(const error_code& error) {
  const bool is_closed = error == asio::error::eof || io::tls_fault_of(error) == io::TlsFault::cut;
  return is_closed ? "it closed the connection without an answer" : error.message();
}

class Probe final : public ClientProbe, public std::enable_shared_from_this<Probe> {
 public:
  Probe(asio::io_context& io, member::ClientTarget target, Done done)
      : socket_(io),
        timer_(io),
        target_(std::move(target)),
        done_(std::move(done)) {}

  void begin(Resolver& resolver, Duration timeout) {
    time_out_at(io::SteadyClock::now() + timeout);
    resolver.resolve(destination(), [weak = weak_from_this()](const Resolved& addresses) {
      if (const auto self = weak.lock()) self->on_resolved(addresses);
    });
  }

  void cancel() override {
    done_ = nullptr;
    end(Verdict::unknown, "");
  }

 private:
  [[nodiscard]] HostPort destination() const { return target_.via.value_or(target_.host_port); }
  [[nodiscard]] std::string lookup_error(const std::string& what) const {
    return "the DNS lookup of " + destination().host + " " + what;
  }

  void time_out_at(io::SteadyClock::time_point deadline) {
    timer_.expires_at(deadline);
    timer_.async_wait([weak = weak_from_this()](const error_code& error) {
      const auto self = weak.lock();
      if (!error && self) self->on_timeout();
    });
  }

  void on_timeout() {
    if (finding_) return end(*finding_);
    const Duration late = io::SteadyClock::now() - timer_.expiry();
    end(late > late_timeout ? Verdict::unknown : Verdict::missed,
        endpoints_.empty() ? lookup_error("got no answer in time") : "no answer in time");
  }

  void on_resolved(const Resolved& addresses) {
    if (!done_) return;
    if (!addresses) {
      const bool is_unknown = addresses.error() == gossip::ResolveError::not_found;
      return end(Verdict::missed, lookup_error(is_unknown ? "found no address" : "failed"));
    }
    for (const Address& address : *addresses) endpoints_.push_back(to_endpoint(address));
    asio::async_connect(socket_, endpoints_,
                        [weak = weak_from_this()](const error_code& error, const tcp::endpoint&) {
                          if (const auto self = weak.lock()) self->on_connected(error);
                        });
  }

  void on_connected(const error_code& error) {
    if (error || !done_) return end(Verdict::missed, error.message());
    io::keep_from_children(socket_.native_handle());
    if (target_.type == CheckType::tcp) return end(Verdict::well, "accepts connections");
    question_ =
        target_.type == CheckType::grpc ? make_grpc_question(target_) : make_http_question(target_);
    if (target_.type == CheckType::http) {
      page_.emplace(io::HttpLimits{.head_bytes_max = answer_bytes_max});
    }
    if (target_.tls == schema::ClientTls::none) {
      stream_ = io::make_plain_stream(socket_);
      return ask();
    }
    const auto& tls = shared_tls();
    if (!tls) {
      return end(Verdict::unable, "TLS is not available to this agent: " + tls.error().what);
    }
    stream_ = io::make_tls_stream(socket_, *tls, terms_for(target_));
    // The stream and its buffers are this probe's own, so it stays for as long as they are in use.
    stream_->shake_hands(target_.host_port.host,
                         [self = shared_from_this()](error_code failure, std::size_t) {
                           self->on_secured(failure);
                         });
  }

  void on_secured(const error_code& error) {
    if (!error) return ask();
    const std::string objection = stream_->objection();
    if (!objection.empty()) return end(Verdict::missed, "its certificate is refused: " + objection);
    const bool is_plain = io::tls_fault_of(error) == io::TlsFault::speaks_plain;
    end(Verdict::missed, is_plain ? "it does not speak TLS" : "TLS: " + broken_off(error));
  }

  void ask() {
    if (!done_) return;
    words_ = question_->words();
    if (words_.empty()) return listen();
    stream_->write_all(asio::buffer(words_),
                       [self = shared_from_this()](error_code error, std::size_t) {
                         if (error) return self->end(Verdict::missed, broken_off(error));
                         self->listen();
                       });
  }

  void listen() {
    if (!done_) return;
    stream_->read_some(asio::buffer(heard_),
                       [self = shared_from_this()](error_code error, std::size_t size) {
                         self->on_heard(error, size);
                       });
  }

  void on_heard(const error_code& error, std::size_t size) {
    if (!done_) return;
    if (error) return finding_ ? end(*finding_) : end(Verdict::missed, broken_off(error));
    const std::string_view bytes(heard_.data(), size);
    heard_bytes_ += size;
    skip_page(bytes);
    if (!finding_) {
      finding_ = question_->hear(bytes);
      if (finding_) time_out_at(std::min(timer_.expiry(), io::SteadyClock::now() + page_time_max));
    }
    if (finding_) return page_ ? listen() : end(*finding_);
    if (heard_bytes_ >= answer_bytes_max) return end(Verdict::missed, "its answer is too long");
    ask();
  }

  void skip_page(std::string_view bytes) {
    if (!page_) return;
    const error_code error = page_->feed(bytes);
    page_->response().body.clear();
    if (error || page_->is_complete() || heard_bytes_ >= page_bytes_max) page_.reset();
  }

  void end(const ClientQuestion::Finding& finding) {
    end(finding.is_well ? Verdict::well : Verdict::missed, finding.found);
  }

  void end(Verdict verdict, const std::string& found) {
    error_code ignored;
    socket_.close(ignored);
    timer_.cancel();
    if (const Done done = std::exchange(done_, nullptr)) done(verdict, found);
  }

  tcp::socket socket_;
  asio::steady_timer timer_;
  member::ClientTarget target_;
  std::vector<tcp::endpoint> endpoints_;
  std::unique_ptr<io::ByteStream> stream_;
  std::unique_ptr<ClientQuestion> question_;
  std::optional<ClientQuestion::Finding> finding_;
  /// Finds the end of an HTTP answer. Empty when there is no more to wait for.
  std::optional<io::HttpResponseParser> page_;
  std::string words_;
  std::array<char, probe_read_bytes_max> heard_{};
  std::size_t heard_bytes_ = 0;
  Done done_;
};

}  // namespace

std::shared_ptr<ClientProbe> ClientProbe::start(asio::io_context& io, Resolver& resolver,
                                                const member::ClientTarget& target,
                                                Duration timeout, Done done) {
  auto probe = std::make_shared<Probe>(io, target, std::move(done));
  probe->begin(resolver, timeout);
  return probe;
}

}  // namespace rollcall::runtime
