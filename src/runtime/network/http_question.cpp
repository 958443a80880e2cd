// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <charconv>
#include <utility>

#include "runtime/http/codec.hpp"
#include "runtime/network/client_question.hpp"

namespace rollcall::runtime {
namespace {

class HttpQuestion final : public ClientQuestion {
 public:
  explicit HttpQuestion(const ClientTarget& target)
      : request_(encode_request(
            {.target = target.path, .headers = {{"Accept", "*/*"}, {"Connection", "close"}}},
            target.host)),
        expected_(target.status) {}

  std::string words() override { return std::exchange(request_, {}); }

  /// The status line decides. Servers made of shell scripts end it with a bare line feed, or give
  /// no reason.
  std::optional<Finding> hear(std::string_view bytes) override {
    for (const char c : bytes) {
      if (c != '\n') {
        if (c != '\r') line_ += c;
      } else if (auto finding = on_line(std::exchange(line_, {}))) {
        return finding;
      }
    }
    return std::nullopt;
  }

 private:
  std::optional<Finding> on_line(const std::string& line) {
    if (line.empty()) is_interim_ = false;
    if (line.empty() || is_interim_) return std::nullopt;
    const std::size_t at = std::min(line.find_first_not_of(' ', line.find(' ')), line.size());
    unsigned status = 0;
    std::from_chars(line.data() + at, line.data() + line.size(), status);
    if (!line.starts_with("HTTP/") || status < 100 || status > 999) {
      return Finding{.found = "no HTTP answer: it has no status line"};
    }
    // Such as 103 Early Hints; nothing follows 101 Switching Protocols.
    is_interim_ = status < 200 && status != 101;
    return is_interim_ ? std::nullopt : std::optional(judge(status));
  }

  [[nodiscard]] Finding judge(unsigned status) const {
    return {.is_well = expected_ == 0 ? status >= 200 && status < 400 : status == expected_,
            .found = "status " + std::to_string(status)};
  }

  std::string request_;
  unsigned expected_;
  std::string line_;
  bool is_interim_ = false;
};

}  // namespace

std::unique_ptr<ClientQuestion> make_http_question(const ClientTarget& target) {
  return std::make_unique<HttpQuestion>(target);
}

}  // namespace rollcall::runtime
