// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/network/sealed_socket.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <utility>

#include <boost/asio/post.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>

#include "base/free_memory.hpp"

namespace rollcall::runtime {
namespace {

namespace asio = boost::asio;
using seal::StreamSeal;

/// As much as tells a greeting from a frame.
constexpr std::size_t start_bytes = 4;
/// What is sealed at a time, of a long text.
constexpr std::size_t turn_bytes_max = 4 * StreamSeal::text_bytes_max;
/// Buffers larger than this are given back after use.
constexpr std::size_t kept_text_bytes_max = std::size_t{1} << 10U;

SealedSocket::Error system_error(int number) {
  return {number, boost::system::system_category()};
}

auto buffer_of(std::span<std::byte> bytes) {
  return asio::buffer(bytes.data(), bytes.size());
}

void trim(ByteVector& buffer) {
  buffer.clear();
  if (buffer.capacity() > kept_text_bytes_max) free_memory(buffer);
}

}  // namespace

SealedSocket::Error SealedSocket::no_common_key() {
  return system_error(EKEYREJECTED);
}

void SealedSocket::set_keys(std::shared_ptr<KeysInForce> keys, const std::optional<Address>& to) {
  in_force_ = std::move(keys);
  to_ = to;
  if (in_force_) keys_ = to ? in_force_->for_peer(*to) : in_force_->all();
}

/// Never from inside the call that asked for it.
void SealedSocket::finish(const Error& error, std::size_t bytes, Done done) {
  asio::post(socket_.get_executor(),
             [error, bytes, done = std::move(done)]() mutable { done(error, bytes); });
}

// --- Greeting --------------------------------------------------------------------------------

void SealedSocket::greet(Done done) {
  if (keys_ && keys_->first().is_open()) open_plainly();
  if (!keys_) return finish({}, 0, std::move(done));
  is_opener_ = true;
  greeting_seal_ = std::make_unique<StreamSeal>();
  greeting_ = greeting_seal_->greet(keys_->first());
  asio::async_write(socket_, asio::buffer(greeting_),
                    [this, done = std::move(done)](const Error& error, std::size_t) mutable {
                      if (error) return done(error, 0);
                      read_greeting(std::move(done));
                    });
}

/// Frames may be shorter than a greeting, so its start is looked at first.
void SealedSocket::read_greeting(Done done) {
  const auto rest = std::span(greeting_).subspan(start_bytes);
  asio::async_read(socket_, asio::buffer(greeting_.data(), start_bytes),
                   [this, rest, done = std::move(done)](const Error& error, std::size_t) mutable {
                     if (error) return done(error, 0);
                     if (!StreamSeal::is_greeting(Bytes(greeting_).first(start_bytes))) {
                       return on_open_text(std::move(done));
                     }
                     asio::async_read(
                         socket_, buffer_of(rest),
                         [this, done = std::move(done)](const Error& at_end, std::size_t) mutable {
                           if (at_end) return done(at_end, 0);
                           on_greeting(std::move(done));
                         });
                   });
}

void SealedSocket::open_plainly() {
  keys_ = nullptr;
  key_ = HeldKey(in_force_, 0);
}

/// An opener begins with another key the next time.
void SealedSocket::refuse(Done done) {
  is_foreign_ = true;
  if (is_opener_ && to_) in_force_->note_refusal(*to_);
  done(no_common_key(), 0);
}

void SealedSocket::on_open_text(Done done) {
  if (is_opener_ || !keys_->accepts_open()) return refuse(std::move(done));
  open_plainly();
  ahead_ = start_bytes;
  done({}, 0);
}

void SealedSocket::on_greeting(Done done) {
  const auto seal = std::exchange(greeting_seal_, nullptr);
  auto line = std::make_unique<SealedLine>();
  if (is_opener_) {
    if (!seal->take_answer(greeting_, *keys_)) return refuse(std::move(done));
    line->seal = std::move(*seal);
    key_ = HeldKey(in_force_, StreamSeal::key_of(greeting_));
    line_ = std::move(line);
    return done({}, 0);
  }
  const auto answer = line->seal.answer(greeting_, *keys_);
  if (!answer) return refuse(std::move(done));
  greeting_ = *answer;
  key_ = HeldKey(in_force_, StreamSeal::key_of(greeting_));
  line_ = std::move(line);
  asio::async_write(
      socket_, asio::buffer(greeting_),
      [done = std::move(done)](const Error& error, std::size_t) mutable { done(error, 0); });
}

// --- Reading ---------------------------------------------------------------------------------

void SealedSocket::read_some(std::span<std::byte> into, Done done) {
  if (ahead_ > 0) return give_ahead(into, std::move(done));
  if (is_open()) return read_plainly(into, std::move(done));
  if (is_foreign_) return finish(no_common_key(), 0, std::move(done));
  if (!line_) {
    return read_greeting(
        [this, into, done = std::move(done)](const Error& error, std::size_t) mutable {
          if (error) return done(error, 0);
          read_some(into, std::move(done));
        });
  }
  if (line_->begin < line_->end) return give(into, std::move(done));
  read_record([this, into, done = std::move(done)](const Error& error, std::size_t) mutable {
    if (error) return done(error, 0);
    give(into, std::move(done));
  });
}

void SealedSocket::read_plainly(std::span<std::byte> into, Done done) {
  socket_.async_read_some(buffer_of(into), [this, done = std::move(done)](
                                               const Error& error, std::size_t bytes) mutable {
    if (!error && !key_.is_in_force()) return done(system_error(ECONNRESET), 0);
    done(error, bytes);
  });
}

void SealedSocket::give_ahead(std::span<std::byte> into, Done done) {
  const std::size_t size = std::min(into.size(), ahead_);
  std::memcpy(into.data(), &greeting_.at(start_bytes - ahead_), size);
  ahead_ -= size;
  finish({}, size, std::move(done));
}

/// Hands on what there is of a record's text.
void SealedSocket::give(std::span<std::byte> into, Done done) {
  const std::size_t size = std::min(into.size(), line_->end - line_->begin);
  std::memcpy(into.data(), line_->incoming.data() + line_->begin, size);
  line_->begin += size;
  if (line_->begin == line_->end) trim(line_->incoming);
  finish({}, size, std::move(done));
}

void SealedSocket::read_record(Done done) {
  line_->begin = line_->end = 0;
  line_->incoming.resize(StreamSeal::length_bytes);
  asio::async_read(
      socket_, asio::buffer(line_->incoming),
      [this, done = std::move(done)](const Error& error, std::size_t) mutable {
        if (error) return done(error, 0);
        const auto size = StreamSeal::length_of(
            std::span(std::as_const(line_->incoming)).first<StreamSeal::length_bytes>());
        if (!size) return done(system_error(EBADMSG), 0);
        line_->incoming.resize(*size);
        asio::async_read(
            socket_, asio::buffer(line_->incoming),
            [this, done = std::move(done)](const Error& at_end, std::size_t bytes) mutable {
              if (at_end) return done(at_end, 0);
              on_record(bytes, std::move(done));
            });
      });
}

void SealedSocket::on_record(std::size_t size, Done done) {
  if (!key_.is_in_force()) return done(system_error(ECONNRESET), 0);
  const auto text = line_->seal.open(std::span(line_->incoming).first(size));
  if (!text) return done(system_error(EBADMSG), 0);
  line_->end = text->size();
  done({}, text->size());
}

void SealedSocket::read(std::span<std::byte> into, Done done) {
  if (is_open() && !key_.is_held()) {
    asio::async_read(socket_, buffer_of(into), std::move(done));
  } else {
    read_rest(into, 0, std::move(done));
  }
}

void SealedSocket::read_rest(std::span<std::byte> into, std::size_t filled, Done done) {
  if (filled == into.size()) return done({}, filled);
  read_some(into.subspan(filled), [this, into, filled, done = std::move(done)](
                                      const Error& error, std::size_t bytes) mutable {
    if (error) return done(error, filled);
    read_rest(into, filled + bytes, std::move(done));
  });
}

// --- Writing ---------------------------------------------------------------------------------

void SealedSocket::write(Bytes bytes, Done done) {
  if (!key_.is_in_force()) return finish(system_error(ECONNRESET), 0, std::move(done));
  // A foreigner is told in the open why it is refused.
  if (is_open() || is_foreign_) {
    asio::async_write(socket_, asio::buffer(bytes.data(), bytes.size()), std::move(done));
  } else {
    write_rest(bytes, 0, std::move(done));
  }
}

void SealedSocket::write_rest(Bytes bytes, std::size_t written, Done done) {
  trim(line_->outgoing);
  if (written == bytes.size()) return done({}, written);
  const std::size_t turn_end = std::min(bytes.size(), written + turn_bytes_max);
  while (written < turn_end) {
    const std::size_t size = std::min(turn_end - written, StreamSeal::text_bytes_max);
    line_->seal.seal(bytes.subspan(written, size), line_->outgoing);
    written += size;
  }
  asio::async_write(
      socket_, asio::buffer(line_->outgoing),
      [this, bytes, written, done = std::move(done)](const Error& error, std::size_t) mutable {
        if (error) return done(error, 0);
        write_rest(bytes, written, std::move(done));
      });
}

// --- From one place to another ---------------------------------------------------------------

Connection SealedSocket::release() {
  return {.socket = release_descriptor(), .line = std::move(line_), .key = std::move(key_)};
}

io::UniqueFd SealedSocket::release_descriptor() {
  Error ignored;
  return io::UniqueFd(socket_.release(ignored));
}

bool SealedSocket::assign(Connection connection, bool is_v4) {
  Error error;
  socket_.assign(is_v4 ? asio::ip::tcp::v4() : asio::ip::tcp::v6(), connection.socket.get(), error);
  if (error) return false;
  static_cast<void>(connection.socket.release());
  line_ = std::move(connection.line);
  key_ = std::move(connection.key);
  return true;
}

}  // namespace rollcall::runtime
