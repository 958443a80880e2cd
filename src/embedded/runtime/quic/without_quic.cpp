// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/quic/quic.hpp"

namespace rollcall::runtime {

#ifdef ROLLCALL_WITHOUT_QUIC
std::string load_quic() {
  return "this program was built without QUIC (ROLLCALL_QUIC); allowed: auto, udp or tcp";
}

std::shared_ptr<QuicTransport> make_quic(boost::asio::io_context&, const QuicTransport::Setup&) {
  return nullptr;
}
#endif

}  // namespace rollcall::runtime
