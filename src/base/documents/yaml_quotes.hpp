// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

/// Finds quotes that the author of a YAML text forgot to close. Such a quote runs to the end of the
/// text or to some later quote, and yaml-cpp takes the entries on its way for a part of the value.
///
/// Units: positions are byte offsets into the text.
namespace rollcall::documents {

/// The closing quote of the scalar at `scalar`; `scalar` itself if it is not in double quotes.
std::size_t double_quoted_end(std::string_view text, std::size_t scalar);

/// The opening quote of the scalar that the parser reported at `scalar`, if it is not closed.
std::optional<std::size_t> unclosed_quote_of(std::string_view text, std::size_t scalar);

/// The first unclosed quote before a syntax error. Without the parser this is a guess: use it only
/// to explain why a text was refused.
std::optional<std::size_t> unclosed_quote_before(std::string_view text, std::size_t error);

}  // namespace rollcall::documents
