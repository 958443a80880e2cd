// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <utility>

#include "runtime/http/codec.hpp"
#include "runtime/network/client_probe.hpp"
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

  /// The head decides, even if the body that came with it is malformed.
  std::optional<Finding> hear(std::string_view bytes) override {
    const auto error = parser_.feed(bytes);
    if (parser_.has_head()) return judge(parser_.response().status);
    if (error) return Finding{.found = "no HTTP answer: " + error.message()};
    return std::nullopt;
  }

 private:
  [[nodiscard]] Finding judge(unsigned status) const {
    return {.is_well = expected_ == 0 ? status >= 200 && status < 400 : status == expected_,
            .found = "status " + std::to_string(status)};
  }

  std::string request_;
  unsigned expected_;
  HttpResponseParser parser_{{.head_bytes_max = ClientProbe::answer_bytes_max}};
};

}  // namespace

std::unique_ptr<ClientQuestion> make_http_question(const ClientTarget& target) {
  return std::make_unique<HttpQuestion>(target);
}

}  // namespace rollcall::runtime
