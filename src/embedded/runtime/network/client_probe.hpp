// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <memory>
#include <string>

#include <boost/asio/io_context.hpp>

#include "base/time.hpp"
#include "embedded/runtime/network/resolver.hpp"
#include "protocol/member/services/client_target.hpp"

namespace rollcall::runtime {

/// One check of a client: whether a TCP connection can be opened or, if the target asks for it,
/// whether a ClientQuestion over that connection (with TLS if required) gets a good answer.
///
/// Errors:  any error is a miss. But there is no verdict if this process was itself paused in the
///          meantime, or has no OpenSSL.
/// Limits:  the timeout, including the name lookup; at most answer_bytes_max of the answer are
///          judged. The rest of a page is read within page_bytes_max and page_time_max, because
///          servers log an error if the connection closes while they write.
/// Threads: the io_context's. The verdict comes once, later; never after cancel().
class ClientProbe {
 public:
  static constexpr std::size_t answer_bytes_max = std::size_t{16} << 10U;
  static constexpr std::size_t page_bytes_max = std::size_t{1} << 20U;
  static constexpr Duration page_time_max = std::chrono::milliseconds(500);

  enum class Verdict : std::uint8_t {
    well,
    missed,
    unknown,
    unable  // this member cannot look: that does not pass, but is no fault of the client
  };
  /// With what was found, as a few words: "Connection refused", "status 503".
  using Done = std::function<void(Verdict, const std::string& found)>;

  ClientProbe() = default;
  ClientProbe(const ClientProbe&) = delete;
  ClientProbe& operator=(const ClientProbe&) = delete;
  virtual ~ClientProbe() = default;

  virtual void cancel() = 0;

  static std::shared_ptr<ClientProbe> start(boost::asio::io_context& io, Resolver& resolver,
                                            const member::ClientTarget& target, Duration timeout,
                                            Done done);
};

}  // namespace rollcall::runtime
