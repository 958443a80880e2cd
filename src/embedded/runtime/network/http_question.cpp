// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <utility>
#include <vector>

#include "base/letters.hpp"
#include "base/numbers.hpp"
#include "embedded/runtime/network/client_question.hpp"

namespace rollcall::runtime {
namespace {

/// The check's own headers replace the usual ones.
std::string request_for(const member::ClientTarget& target) {
  const std::string method = target.method.empty() ? "GET" : target.method;
  std::vector<std::pair<std::string, std::string>> headers = {{"Host", target.host},
                                                              {"User-Agent", "rollcall"},
                                                              {"Accept", "*/*"},
                                                              {"Connection", "close"}};
  if (!target.body.empty() || (method != "GET" && method != "HEAD")) {
    headers.emplace_back("Content-Length", std::to_string(target.body.size()));
  }
  for (const auto& own : target.headers) {
    std::erase_if(headers,
                  [&](const auto& one) { return equals_ignoring_case(one.first, own.first); });
    headers.emplace_back(own);
  }
  std::string text = method + " " + target.path + " HTTP/1.1\r\n";
  for (const auto& [name, value] : headers) {
    text.append(name).append(": ").append(value).append("\r\n");
  }
  return text.append("\r\n").append(target.body);
}

class HttpQuestion final : public ClientQuestion {
 public:
  explicit HttpQuestion(const member::ClientTarget& target)
      : request_(request_for(target)),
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
    const unsigned status = leading_number<unsigned>(line.substr(at)).value_or(0);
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

std::unique_ptr<ClientQuestion> make_http_question(const member::ClientTarget& target) {
  return std::make_unique<HttpQuestion>(target);
}

}  // namespace rollcall::runtime
