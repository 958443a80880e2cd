// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <boost/asio/ssl/context.hpp>

#include "system/io/tls/tls_context.hpp"

namespace rollcall::io {

class TlsContext {
 public:
  enum class Side : std::uint8_t { client, server };

  explicit TlsContext(Side which)
      : side(which),
        context(which == Side::client ? boost::asio::ssl::context::tls_client
                                      : boost::asio::ssl::context::tls_server) {}

  const Side side;
  boost::asio::ssl::context context;
};

}  // namespace rollcall::io
