// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <string_view>

/// Secrets that clients of the HTTP API show.
namespace rollcall::seal {

/// A token that nobody has yet: 256 random bits, with a beginning by which it is known for one.
std::string new_token();

/// What is kept of a token: its SHA-256, 64 hexadecimal digits. A token is as random as a key, so a
/// quick hash gives nothing away.
std::string token_hash(std::string_view token);

/// Takes the same time wherever two tokens of one length differ.
bool is_same_token(std::string_view a, std::string_view b);

}  // namespace rollcall::seal
