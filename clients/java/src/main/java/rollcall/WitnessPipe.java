// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/** The named pipe that tells the agent that this process lives. */
final class WitnessPipe {
  /** Guards the fields. It is not a monitor, because it is held during I/O. */
  private final Lock lock = new ReentrantLock();
  private FileChannel channel;
  private boolean isClosed;

  /** Replaces the previous pipe, and writes the byte that the agent expects. */
  void open(String socket, String name) throws IOException {
    lock.lock();
    try {
      replace(socket, name);
    } finally {
      lock.unlock();
    }
  }

  /** The thread must not be interrupted, or the pipe is closed without its byte. */
  void close() {
    lock.lock();
    try {
      isClosed = true;
      retire();
    } finally {
      lock.unlock();
    }
  }

  private void replace(String socket, String name) throws IOException {
    if (isClosed) {
      throw new ClosedChannelException();
    }
    retire();
    Path path = Path.of(socket).toRealPath().resolveSibling(name.replace('/', '_'));
    LinkOption noLink = LinkOption.NOFOLLOW_LINKS;
    if (!Files.readAttributes(path, BasicFileAttributes.class, noLink).isOther()) {
      throw new IOException(path + " is not a pipe");
    }
    // Opening it only for writing would wait for a reader.
    channel = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE, noLink);
    channel.write(ByteBuffer.allocate(1));
  }

  /** Leaves a byte in the pipe, so that the agent does not take this for the process's end. */
  private void retire() {
    try (FileChannel old = channel) {
      channel = null;
      if (old != null) {
        old.write(ByteBuffer.allocate(1));
      }
    } catch (IOException interrupted) {
      // The agent still waits for the end of the process that has connected to it.
    }
  }
}
