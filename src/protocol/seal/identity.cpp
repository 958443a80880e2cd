// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/seal/identity.hpp"

#include <algorithm>
#include <cstring>
#include <memory>
#include <span>
#include <utility>

#include <sodium.h>

#include "base/check.hpp"
#include "base/trim.hpp"
#include "protocol/seal/base64.hpp"
#include "protocol/seal/little_endian.hpp"
#include "protocol/seal/text_lines.hpp"

namespace rollcall::seal {
namespace {

static_assert(crypto_sign_PUBLICKEYBYTES == sizeof(PublicKey));
static_assert(crypto_sign_BYTES == Identity::signature_bytes);
static_assert(crypto_sign_SEEDBYTES == secret_bytes);

constexpr std::size_t certificate_bytes = sizeof(PublicKey) + Identity::signature_bytes;

using SigningKey = std::array<unsigned char, crypto_sign_SECRETKEYBYTES>;

struct KeyPair {
  PublicKey open{};
  SigningKey secret{};

  explicit KeyPair(const Secret& seed) {
    crypto_sign_seed_keypair(open.data(), secret.data(), seed.data());
  }
  ~KeyPair() { sodium_memzero(secret.data(), secret.size()); }
  KeyPair(const KeyPair&) = delete;
  KeyPair& operator=(const KeyPair&) = delete;
};

/// What is signed for that purpose; no two pairs are one text.
ByteVector signed_text(std::string_view purpose, Bytes said) {
  constexpr std::string_view first = "rollcall ";
  constexpr std::string_view last{" 1\0", 3};
  ByteVector text;
  text.reserve(first.size() + purpose.size() + last.size() + said.size());
  for (const std::string_view part : {first, purpose, last}) {
    text.insert(text.end(), as_bytes(part).begin(), as_bytes(part).end());
  }
  text.insert(text.end(), said.begin(), said.end());
  return text;
}

std::string sign(const SigningKey& key, std::string_view purpose, Bytes said) {
  const ByteVector text = signed_text(purpose, said);
  std::string signature(Identity::signature_bytes, '\0');
  crypto_sign_detached(reinterpret_cast<unsigned char*>(signature.data()), nullptr,
                       raw(text.data()), text.size(), key.data());
  return signature;
}

bool is_signed(const PublicKey& key, std::string_view purpose, Bytes said,
               std::string_view signature) {
  const ByteVector text = signed_text(purpose, said);
  return crypto_sign_verify_detached(raw(as_bytes(signature).data()), raw(text.data()), text.size(),
                                     key.data()) == 0;
}

std::string_view as_view(const PublicKey& key) {
  return {reinterpret_cast<const char*>(key.data()), key.size()};
}

/// What an authority vouches for: whose key it is.
std::string member_text(std::string_view key, std::string_view cluster, std::string_view name) {
  std::string text(key);
  text.append(cluster).push_back('\0');
  return text.append(name);
}

// --- Files -----------------------------------------------------------------------------------

constexpr std::string_view authority_key_word = "authority-key";
constexpr std::string_view member_word = "member";
constexpr std::string_view cluster_word = "cluster";
constexpr std::string_view authority_word = "authority";
constexpr std::string_view certificate_word = "certificate";
constexpr std::string_view key_word = "key";

std::string secret_line(std::string_view word, const Secret& seed) {
  return std::string(word) + ' ' + to_base64(std::as_bytes(std::span(seed))) + '\n';
}

/// A line of such a file: a word and its value.
struct Line {
  std::size_t number = 0;
  std::string_view word;
  std::string_view value;
};

std::vector<Line> lines_in(std::string_view text) {
  std::vector<Line> lines;
  for (std::size_t number = 1; !text.empty(); ++number) {
    const std::string_view line = trim(take_line(text));
    if (is_comment(line)) continue;
    const std::size_t end = std::min(line.find_first_of(" \t"), line.size());
    lines.push_back({number, line.substr(0, end), trim(line.substr(end))});
  }
  return lines;
}

std::string at_line(const Line& line, const std::string& what) {
  return "line " + std::to_string(line.number) + ": " + what;
}

/// Everything in an identity's file.
struct Parts {
  std::string_view name;
  std::string_view cluster;
  std::vector<PublicKey> authorities;
  std::optional<std::array<unsigned char, Identity::signature_bytes>> certificate;
  std::optional<Secret> seed;

  ~Parts() {
    if (seed) sodium_memzero(seed->data(), seed->size());
  }
};

/// What is wrong with the line, if anything.
std::string read_line(const Line& line, Parts& parts) {
  if (line.word == member_word) {
    parts.name = line.value;
  } else if (line.word == cluster_word) {
    parts.cluster = line.value;
  } else if (line.word == authority_word) {
    const auto key = from_base64<sizeof(PublicKey)>(line.value);
    if (!key) return at_line(line, "this is not a CA's key, which is 32 bytes in base64");
    parts.authorities.push_back(*key);
  } else if (line.word == certificate_word) {
    parts.certificate = from_base64<Identity::signature_bytes>(line.value);
    if (!parts.certificate) {
      return at_line(line, "this is not a certificate, which is 64 bytes in base64");
    }
  } else if (line.word == key_word) {
    parts.seed = from_base64<secret_bytes>(line.value);
    if (!parts.seed) return at_line(line, "this is not a key, which is 32 bytes in base64");
  } else {
    return at_line(line,
                   "an unknown word; allowed: member, cluster, authority, certificate, key, each "
                   "followed by its value");
  }
  return {};
}

}  // namespace

std::string new_authority() {
  begin_sodium();
  Secret seed{};
  randombytes_buf(seed.data(), seed.size());
  std::string text =
      "# Creates identities for the members of a cluster. Keep it off their machines.\n" +
      secret_line(authority_key_word, seed);
  sodium_memzero(seed.data(), seed.size());
  return text;
}

std::expected<std::string, std::string> new_identity(std::string_view authority,
                                                     std::string_view cluster,
                                                     std::string_view name) {
  begin_sodium();
  const std::vector<Line> lines = lines_in(authority);
  if (lines.size() != 1 || lines.front().word != authority_key_word) {
    return std::unexpected(
        "this is not a CA; one has a single line with the word authority-key, as `rollcall "
        "identity authority` prints it");
  }
  auto authority_seed = from_base64<secret_bytes>(lines.front().value);
  if (!authority_seed) {
    return std::unexpected(
        at_line(lines.front(), "this is not a key, which is 32 bytes in base64"));
  }
  const KeyPair signer(*authority_seed);
  Secret seed{};
  randombytes_buf(seed.data(), seed.size());
  const KeyPair member(seed);
  const std::string vouched = member_text(as_view(member.open), cluster, name);
  std::string text = "# The identity of this member. Keep it on its machine only.\n";
  const auto add = [&text](std::string_view word, std::string_view value) {
    text.append(word).append(" ").append(value).append("\n");
  };
  add(member_word, name);
  add(cluster_word, cluster);
  add(authority_word, to_base64(as_bytes(as_view(signer.open))));
  add(certificate_word, to_base64(as_bytes(sign(signer.secret, member_word, as_bytes(vouched)))));
  text += secret_line(key_word, seed);
  for (Secret* const secret : {&seed, &*authority_seed}) {
    sodium_memzero(secret->data(), secret->size());
  }
  return text;
}

std::expected<SharedIdentity, std::string> Identity::parse(std::string_view text,
                                                           std::string_view cluster,
                                                           std::string_view name) {
  begin_sodium();
  Parts parts;
  for (const Line& line : lines_in(text)) {
    if (std::string problem = read_line(line, parts); !problem.empty()) {
      return std::unexpected(std::move(problem));
    }
  }
  if (parts.authorities.empty() || !parts.certificate || !parts.seed) {
    return std::unexpected(
        "a line is missing; it needs an authority, a certificate and a key, as `rollcall identity "
        "create` prints them");
  }
  if (parts.name != name || parts.cluster != cluster) {
    return std::unexpected("it was made for member '" + std::string(parts.name) + "' of cluster '" +
                           std::string(parts.cluster) + "', but this is '" + std::string(name) +
                           "' of '" + std::string(cluster) + "'");
  }
  const KeyPair pair(*parts.seed);
  std::shared_ptr<Identity> identity(new Identity);
  identity->cluster_ = cluster;
  identity->authorities_ = parts.authorities;
  identity->public_ = pair.open;
  identity->secret_ = pair.secret;
  identity->certificate_ =
      std::string(as_view(pair.open))
          .append(reinterpret_cast<const char*>(parts.certificate->data()), signature_bytes);
  if (!identity->is_vouched_for(name, identity->certificate_)) {
    return std::unexpected("none of its CAs issued this certificate");
  }
  return identity;
}

Identity::~Identity() {
  sodium_memzero(secret_.data(), secret_.size());
}

std::string Identity::prove(std::string_view purpose, Bytes said) const {
  return certificate_ + sign(secret_, purpose, said);
}

std::optional<PublicKey> Identity::key_in(std::string_view proof) {
  if (proof.size() != proof_bytes) return std::nullopt;
  PublicKey key{};
  std::memcpy(key.data(), proof.data(), key.size());
  return key;
}

bool Identity::is_proven(std::string_view purpose, std::string_view name, Bytes said,
                         std::string_view proof) const {
  const auto key = key_in(proof);
  return key && is_vouched_for(name, proof.substr(0, certificate_bytes)) &&
         is_signed(*key, purpose, said, proof.substr(certificate_bytes));
}

bool Identity::is_vouched_for(std::string_view name, std::string_view certificate) const {
  const std::string text = member_text(certificate.substr(0, sizeof(PublicKey)), cluster_, name);
  const std::string_view signature = certificate.substr(sizeof(PublicKey));
  Vouched vouched{};
  crypto_generichash_state state;
  crypto_generichash_init(&state, nullptr, 0, sizeof vouched);
  for (const std::string_view part : {std::string_view(text), signature}) {
    crypto_generichash_update(&state, raw(as_bytes(part).data()), part.size());
  }
  crypto_generichash_final(&state, reinterpret_cast<unsigned char*>(vouched.data()),
                           sizeof vouched);
  {
    const std::scoped_lock lock(mutex_);
    if (known_.contains(vouched)) return true;
  }
  const bool is_known = std::ranges::any_of(authorities_, [&](const PublicKey& authority) {
    return is_signed(authority, member_word, as_bytes(text), signature);
  });
  if (!is_known) return false;
  const std::scoped_lock lock(mutex_);
  if (known_.size() >= known_max) known_.clear();
  known_.insert(vouched);
  return true;
}

std::optional<Secret> Identity::secret_with(const PublicKey& other) const {
  Secret own{};
  PublicKey theirs{};
  Secret shared{};
  const bool is_valid = crypto_sign_ed25519_pk_to_curve25519(theirs.data(), other.data()) == 0;
  crypto_sign_ed25519_sk_to_curve25519(own.data(), secret_.data());
  const bool has_secret =
      is_valid && crypto_scalarmult(shared.data(), own.data(), theirs.data()) == 0;
  sodium_memzero(own.data(), own.size());
  if (!has_secret) return std::nullopt;
  Secret secret{};
  constexpr std::string_view purpose = "rollcall parcel 1";
  crypto_generichash(secret.data(), secret.size(), raw(as_bytes(purpose).data()), purpose.size(),
                     shared.data(), shared.size());
  sodium_memzero(shared.data(), shared.size());
  return secret;
}

}  // namespace rollcall::seal
