// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>

#include <nghttp2/nghttp2.h>

#include "base/check.hpp"
#include "base/text.hpp"
#include "embedded/runtime/network/client_question.hpp"

/// One call of grpc.health.v1.Health/Check.
///
/// Source: github.com/grpc/grpc, doc/health-checking.md and doc/PROTOCOL-HTTP2.md.
namespace rollcall::runtime {
namespace {

/// In front of each message: whether it is compressed, and its length in four bytes.
constexpr std::size_t prefix_bytes = 5;
constexpr char service_field = 0x0A;  // HealthCheckRequest.service, a text
constexpr char status_field = 0x08;   // HealthCheckResponse.status, a number

/// HealthCheckRequest. A target has at most 512 bytes, so two hold each length.
std::string request_for(const std::string& service) {
  std::string message;
  if (!service.empty()) {
    message += service_field;
    // Seven bits a byte, the lowest first; the eighth says that more follow.
    const bool is_long = service.size() > 0x7F;
    message += static_cast<char>((service.size() & 0x7FU) | (is_long ? 0x80U : 0U));
    if (is_long) message += static_cast<char>(service.size() >> 7U);
    message += service;
  }
  std::string framed(prefix_bytes - 2, '\0');
  framed += static_cast<char>(message.size() >> 8U);
  framed += static_cast<char>(message.size() & 0xFFU);
  return framed + message;
}

/// The field is left out where it is 0.
std::string_view serving_status(std::string_view answer) {
  constexpr std::array<std::string_view, 4> names = {"UNKNOWN", "SERVING", "NOT_SERVING",
                                                     "SERVICE_UNKNOWN"};
  const bool is_said = answer.size() > prefix_bytes + 1 && answer[prefix_bytes] == status_field;
  const auto status = is_said ? static_cast<unsigned char>(answer[prefix_bytes + 1]) : 0U;
  return names[status < names.size() ? status : 0];
}

nghttp2_nv header(std::string_view name, std::string_view value) {
  const auto bytes = [](std::string_view text) {  // which are copied, never changed
    return const_cast<std::uint8_t*>(reinterpret_cast<const std::uint8_t*>(text.data()));
  };
  return {bytes(name), bytes(value), name.size(), value.size(), NGHTTP2_NV_FLAG_NONE};
}

struct EndSession {
  void operator()(nghttp2_session* session) const { nghttp2_session_del(session); }
  void operator()(nghttp2_session_callbacks* callbacks) const {
    nghttp2_session_callbacks_del(callbacks);
  }
};

class GrpcQuestion final : public ClientQuestion {
 public:
  explicit GrpcQuestion(const member::ClientTarget& target)
      : service_(target.path),
        request_(request_for(target.path)) {
    begin_session();
    const std::array<nghttp2_nv, 7> headers = {
        header(":method", "POST"),
        header(":scheme", target.tls == schema::ClientTls::none ? "http" : "https"),
        header(":path", "/grpc.health.v1.Health/Check"),
        header(":authority", target.host),
        header("te", "trailers"),
        header("content-type", "application/grpc"),
        header("user-agent", "rollcall")};
    const nghttp2_data_provider body = {.source = {.ptr = nullptr}, .read_callback = read_request};
    nghttp2_submit_settings(session_.get(), NGHTTP2_FLAG_NONE, nullptr, 0);
    const int stream = nghttp2_submit_request(session_.get(), nullptr, headers.data(),
                                              headers.size(), &body, nullptr);
    ROLLCALL_CHECK(stream > 0);
  }

  std::string words() override {
    std::string words;
    const std::uint8_t* bytes = nullptr;
    for (ssize_t size = 0; (size = nghttp2_session_mem_send(session_.get(), &bytes)) > 0;) {
      words.append(reinterpret_cast<const char*>(bytes), static_cast<std::size_t>(size));
    }
    return words;
  }

  std::optional<Finding> hear(std::string_view bytes) override {
    // Taken for a frame of some megabytes, it would be waited for until the time is over.
    if (bytes.starts_with("HTTP/1")) return Finding{.found = "no HTTP/2 answer, but HTTP/1"};
    const ssize_t taken = nghttp2_session_mem_recv(
        session_.get(), reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size());
    if (taken < 0) {
      return Finding{.found = std::string("no HTTP/2 answer: ") +
                              nghttp2_strerror(static_cast<int>(taken))};
    }
    if (is_over_) return finding();
    if (nghttp2_session_want_read(session_.get()) != 0) return std::nullopt;
    return Finding{.found = "it accepts no calls"};
  }

 private:
  void begin_session() {
    nghttp2_session_callbacks* made = nullptr;
    ROLLCALL_CHECK(nghttp2_session_callbacks_new(&made) == 0);
    const std::unique_ptr<nghttp2_session_callbacks, EndSession> callbacks(made);
    nghttp2_session_callbacks_set_on_header_callback(made, on_header);
    nghttp2_session_callbacks_set_on_data_chunk_recv_callback(made, on_data);
    nghttp2_session_callbacks_set_on_stream_close_callback(made, on_stream_close);
    nghttp2_session* session = nullptr;
    ROLLCALL_CHECK(nghttp2_session_client_new(&session, made, this) == 0);
    session_.reset(session);
  }

  [[nodiscard]] Finding finding() const {
    if (!http_status_.empty() && http_status_ != "200") return {.found = "status " + http_status_};
    if (grpc_status_.empty()) return {.found = "its answer was cut off"};
    if (grpc_status_ == "5") return {.found = "it does not know the service '" + service_ + "'"};
    if (grpc_status_ == "12") return {.found = "it does not offer grpc.health.v1.Health"};
    if (grpc_status_ != "0") return {.found = "gRPC status " + shown(grpc_status_)};
    const std::string_view status = serving_status(answer_);
    return {.is_well = status == "SERVING", .found = std::string(status)};
  }

  // As nghttp2 calls them.
  // NOLINTBEGIN(readability-function-size)
  static ssize_t read_request(nghttp2_session*, std::int32_t, std::uint8_t* into, std::size_t room,
                              std::uint32_t* flags, nghttp2_data_source*, void* self) noexcept {
    std::string& request = static_cast<GrpcQuestion*>(self)->request_;
    const std::size_t size = std::min(room, request.size());
    std::ranges::copy(request.substr(0, size), into);
    request.erase(0, size);
    if (request.empty()) *flags |= NGHTTP2_DATA_FLAG_EOF;
    return static_cast<ssize_t>(size);
  }
  /// Trailers, too.
  static int on_header(nghttp2_session*, const nghttp2_frame*, const std::uint8_t* name,
                       std::size_t name_size, const std::uint8_t* value, std::size_t value_size,
                       std::uint8_t, void* self) noexcept {
    auto& question = *static_cast<GrpcQuestion*>(self);
    const std::string_view key(reinterpret_cast<const char*>(name), name_size);
    const std::string_view text(reinterpret_cast<const char*>(value), value_size);
    if (key == ":status") question.http_status_ = text;
    if (key == "grpc-status") question.grpc_status_ = text;
    return 0;
  }
  static int on_data(nghttp2_session*, std::uint8_t, std::int32_t, const std::uint8_t* bytes,
                     std::size_t size, void* self) noexcept {
    static_cast<GrpcQuestion*>(self)->answer_.append(reinterpret_cast<const char*>(bytes), size);
    return 0;
  }
  static int on_stream_close(nghttp2_session*, std::int32_t, std::uint32_t, void* self) noexcept {
    static_cast<GrpcQuestion*>(self)->is_over_ = true;
    return 0;
  }
  // NOLINTEND(readability-function-size)

  std::string service_;
  std::string request_;
  std::string http_status_;
  std::string grpc_status_;
  std::string answer_;
  bool is_over_ = false;
  std::unique_ptr<nghttp2_session, EndSession> session_;
};

}  // namespace

std::unique_ptr<ClientQuestion> make_grpc_question(const member::ClientTarget& target) {
  return std::make_unique<GrpcQuestion>(target);
}

}  // namespace rollcall::runtime
