// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <cstddef>
#include <string>
#include <string_view>

/// Values of the kind that users bring.
namespace rollcall::test {

/// A different name for each number: of cloud hosts, pods and domains, in mixed case.
inline std::string host_name(std::size_t number) {
  struct Form {
    std::string_view before;
    std::string_view after;
  };
  constexpr std::array<Form, 4> forms = {{{"ip-172-31-20-10", ".eu-west-1.compute.internal"},
                                          {"gke-prod-europe-west3-default-pool-5f8a9c1d-x7k", ""},
                                          {"FRA1-Orders-DB-0", ".Corp.Example.com"},
                                          {"payments-api-7c9d8f6b5d-q2w", ""}}};
  const Form& form = forms.at(number % forms.size());
  return std::string(form.before).append(std::to_string(number)).append(form.after);
}

}  // namespace rollcall::test
