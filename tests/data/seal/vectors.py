#!/usr/bin/python3
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A second implementation of "Sealing" and "Identities" in PROTOCOL.md, for known-answer tests.

It shares no code with protocol/seal or libsodium: the primitives are those of hashlib and OpenSSL
(python3-cryptography). src/protocol/seal/known_answers_test.cpp reads what it prints:

    tests/data/seal/vectors.py > tests/data/seal/vectors.txt
"""
import base64
import hashlib
import struct

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.asymmetric.x25519 import X25519PrivateKey, X25519PublicKey
from cryptography.hazmat.primitives.ciphers import Cipher, algorithms
from cryptography.hazmat.primitives.ciphers.aead import AESGCM, ChaCha20Poly1305
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

CLUSTER = b"payments-eu-west"


def show(name: str, value: bytes) -> bytes:
    print(name, value.hex())
    return value


def draw(name: str, size: int = 32) -> bytes:
    """Stands for random bytes."""
    return show(name, hashlib.sha256(name.encode()).digest()[:size])


def blake2b(size: int, key: bytes, text: bytes) -> bytes:
    return hashlib.blake2b(text, key=key, digest_size=size).digest()


def hchacha20(key: bytes, nonce: bytes) -> bytes:
    """The first and last row of a ChaCha20 block, without the addition of its input."""
    block = Cipher(algorithms.ChaCha20(key, nonce), None).encryptor().update(bytes(64))
    sums = struct.unpack("<8I", block[:16] + block[48:])
    inputs = struct.unpack("<8I", b"expand 32-byte k" + nonce)
    return struct.pack("<8I", *((a - b) % 2**32 for a, b in zip(sums, inputs)))


def xchacha(key: bytes, nonce: bytes, text: bytes, associated: bytes) -> bytes:
    cipher = ChaCha20Poly1305(hchacha20(key, nonce[:16]))
    return bytes(cipher.encrypt(bytes(4) + nonce[16:], text, associated))


def public_of(key: Ed25519PrivateKey | X25519PrivateKey) -> bytes:
    return bytes(key.public_key().public_bytes(Encoding.Raw, PublicFormat.Raw))


def key_id(key: bytes) -> bytes:
    number = int.from_bytes(blake2b(16, key, b"rollcall key id 1\0")[:4], "big")
    return struct.pack("<I", max(number, 1))


def secret_for(purpose: bytes, key: bytes) -> bytes:
    return blake2b(32, key, b"rollcall " + purpose + b" 1\0" + CLUSTER)


def datagrams(key: bytes) -> None:
    sender, receiver = draw("datagram.sender", 16), draw("datagram.receiver", 16)
    text = b"what follows the envelope, in more than one block of either of the two ciphers"

    def envelope(flags: int, key_field: bytes) -> bytes:
        return b"RC\1" + bytes([flags]) + b"\x0a\x0b\x0c\x0d" + key_field + sender + b"\2"

    show("datagram.plain", envelope(0, bytes(4)) + text)
    for name, number, life in (("chacha", 0x0102030405, receiver),
                               ("for_anyone", 0x0102030406 | 1 << 63, bytes(16))):
        head, count = envelope(0b001, key_id(key)), struct.pack("<Q", number)
        body = xchacha(secret_for(b"datagrams", key), sender + count, text, head + life)
        show("datagram." + name, head + count + body)
    head, count = envelope(0b111, key_id(key)), struct.pack("<Q", 0x0102030407)
    cipher = AESGCM(hchacha20(secret_for(b"datagrams aes", key), sender))
    show("datagram.aes", head + count + cipher.encrypt(bytes(4) + count, text, head + receiver))


def stream(key: bytes) -> None:
    secret = secret_for(b"streams", key)
    opener = X25519PrivateKey.from_private_bytes(draw("stream.opener_key"))
    acceptor = X25519PrivateKey.from_private_bytes(draw("stream.acceptor_key"))

    def greeting(public: bytes, before: bytes) -> bytes:
        body = b"RS\1\0" + key_id(key) + public
        return body + blake2b(16, secret, before + body)

    first = show("stream.greeting", greeting(public_of(opener), b""))
    second = show("stream.answer", greeting(public_of(acceptor), first))
    show("stream.low_order_greeting", greeting(bytes(32), b""))
    show("stream.low_order_answer", greeting(bytes(32), first))
    show("stream.hash", blake2b(32, b"", first + second))
    keys = blake2b(64, secret, opener.exchange(acceptor.public_key()) + first + second)
    for side, half in (("opener", keys[:32]), ("acceptor", keys[32:])):
        for number in range(2):
            name = f"stream.{side}_record_{number}"
            nonce = struct.pack("<Q", number) + bytes(4)
            body = ChaCha20Poly1305(half).encrypt(nonce, name.encode(), None)
            show(name, struct.pack("<H", len(body)) + body)


def parcel(name: str, keys: list[bytes], lids: list[tuple[bytes, bytes]]) -> None:
    nonce, secret = draw(name + ".nonce", 24), draw(name + ".secret")
    change = struct.pack("<Q", 1_798_300_000_123)
    closed = b"".join(field + xchacha(own, nonce, secret, change) for field, own in lids)
    body = xchacha(secret, nonce, b"".join(keys), change)
    show(name, nonce + struct.pack("<H", len(lids)) + closed + body)


def identity(role: str, name: bytes, authority: Ed25519PrivateKey) -> tuple[bytes, bytes]:
    """Returns the seed and the public key."""
    seed = draw(role + ".seed")
    own = Ed25519PrivateKey.from_private_bytes(seed)
    public = public_of(own)
    certificate = authority.sign(b"rollcall member 1\0" + public + CLUSTER + b"\0" + name)
    lines = [b"member " + name, b"cluster " + CLUSTER]
    for word, value in ((b"authority", public_of(authority)), (b"certificate", certificate),
                        (b"key", seed)):
        lines.append(word + b" " + base64.b64encode(value))
    show(role + ".file", b"\n".join(lines) + b"\n")
    show(role + ".proof", public + certificate + own.sign(b"rollcall hello 1\0a statement"))
    return seed, public


def secret_between(seed: bytes, public: bytes) -> bytes:
    """Both Ed25519 keys are mapped to X25519 (RFC 8032, 5.1.5; RFC 7748, 4.1)."""
    prime = 2**255 - 19
    y = int.from_bytes(public, "little") % 2**255
    u = (1 + y) * pow(1 - y, -1, prime) % prime
    own = X25519PrivateKey.from_private_bytes(hashlib.sha512(seed).digest()[:32])
    shared = own.exchange(X25519PublicKey.from_public_bytes(u.to_bytes(32, "little")))
    return blake2b(32, shared, b"rollcall parcel 1")


def main() -> None:
    first, second, new = draw("key.first"), draw("key.second"), draw("key.new")
    datagrams(first)
    stream(first)
    lids = [(key_id(key), secret_for(b"parcels", key)) for key in (first, second)]
    parcel("parcel", [new, first, bytes(32), second], lids)
    authority = Ed25519PrivateKey.from_private_bytes(draw("authority.seed"))
    seed, _ = identity("maker", b"db-01.fra.example.net", authority)
    _, public = identity("reader", b"db-02.fra.example.net", authority)
    parcel("expelling_parcel", [new], [(public[:4], secret_between(seed, public))])


if __name__ == "__main__":
    main()
