// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

namespace rollcall::http {

/// A reader that sends this header and value gets a comment whenever its stream has been silent for
/// a second. The stream then begins with the given comment, which tells the reader that the server
/// is new enough.
struct QuickHeartbeats {
  static constexpr std::string_view header = "X-Rollcall-Heartbeat";
  static constexpr std::string_view value = "1s";
  static constexpr std::string_view comment = "heartbeat 1s";
  static constexpr std::chrono::milliseconds interval{1'000};
};

/// Has one stream asked again. It may be called on any thread, also after the stream has ended.
using Wake = std::function<void()>;

enum class StreamState : std::uint8_t {
  within_frame,  // a long frame goes on, and nothing may come between its parts
  waiting,       // nothing more now: ask again after a wake-up, or in half a second
  more,          // there is more, ask again when this has been sent
  ended          // the last frame, which says why, has been appended
};

/// The source of one server-sent-event stream. The server asks for each piece when the client has
/// taken the previous one.
///
/// A stream therefore has no queue that a slow reader could fill: at most one piece is in transit.
/// The source informs and disconnects a reader that falls behind what it keeps; the server
/// disconnects one that takes nothing at all.
///
/// Threads: the server's only; it must not block.
/// Source:  HTML Living Standard, section 9.2, "Server-sent events".
class StreamSource {
 public:
  StreamSource() = default;
  StreamSource(const StreamSource&) = delete;
  StreamSource& operator=(const StreamSource&) = delete;
  virtual ~StreamSource() = default;

  /// Appends frames, about `bytes` of them at the most.
  virtual StreamState fill(std::string& out, std::size_t bytes) = 0;
  /// The reader has closed the connection, or it broke. Not called if the server ends the stream.
  virtual void on_reader_gone() {}
  /// Before the first fill(). A source that returns true calls `wake` when it has news, and does
  /// not need Server::wake_streams().
  virtual bool wake_with(const Wake& /*wake*/) { return false; }
};

/// One frame. The data must be one line, as JSON without indentation is; id and event may be
/// empty, and then have no line.
struct EventFrame {
  std::string_view event;
  std::string_view id;
  std::string_view data;
};
void append_frame(std::string& out, const EventFrame& frame);

/// A line that readers ignore; it shows that the connection lives.
void append_comment(std::string& out, std::string_view text);

/// The last frame of every stream that the server ends: "event: closed" and why, as
/// {"reason":"kebab-case","message":"a sentence"}.
void append_closed(std::string& out, std::string_view reason, std::string_view message);

}  // namespace rollcall::http
