// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <string>

#include "protocol/seal/identity.hpp"
#include "protocol/seal/key_ring.hpp"
#include "protocol/seal/key_source.hpp"
#include "rollcall/error.hpp"

namespace rollcall::runtime {

using seal::KeySource;

/// The keys for that cluster; null if there is neither file nor text.
///
/// Errors: invalid_option with the field key-file: a file that cannot be read, that everybody may
///         read, or that has anything but keys. Nothing of what it has is shown.
std::expected<seal::SharedKeys, Error> read_keys(const KeySource& source,
                                                 const std::string& cluster);

/// The identity of the member with that name; null if there is no file.
///
/// Errors: invalid_option with the field identity-file, as above.
std::expected<seal::SharedIdentity, Error> read_identity(const std::string& path,
                                                         const std::string& cluster,
                                                         const std::string& name);

/// The current contents of the file, which the caller must wipe; errors as above.
std::expected<std::string, Error> read_key_file(const std::string& path);

}  // namespace rollcall::runtime
