// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/**
 * The part of HTTP/1.1 that an agent speaks. The JDK's client cannot use a Unix socket, and its
 * timeout does not cover an answer's body.
 *
 * <p>One thread uses it at a time, but any may abort it.
 */
final class Connection {
  private static final int HEAD_LINE_BYTES_MAX = 16 << 10;

  // An abort sets the reason and then reads the other two. The connecting thread does the reverse,
  // so at least one of them sees what the other has set.
  private final AtomicReference<String> abortReason = new AtomicReference<>();
  private volatile Future<InetAddress[]> resolution;
  private volatile SocketChannel channel;

  private InputStream in;
  private OutputStream out;
  private boolean isInHandshake;
  private boolean isChunked;
  private boolean endsWithClose;
  private boolean isReusable;
  private boolean isInChunk;
  private boolean isStale;
  private String cluster = "";
  /** Of the body, or of its present chunk. */
  private long bytesLeft;

  /** Ends whatever the connection is waiting for. The first reason stays. */
  void abort(String reason) {
    abortReason.compareAndSet(null, reason);
    if (resolution != null) {
      resolution.cancel(false);
    }
    try {
      if (channel != null) {
        channel.close();
      }
    } catch (IOException ignored) {
      // It is of no further use either way.
    }
  }

  String abortReason() {
    return abortReason.get();
  }

  boolean isConnected() {
    return in != null;
  }

  /** A server has accepted the connection, but TLS is not set up yet. */
  boolean isInHandshake() {
    return isInHandshake;
  }

  boolean isReusable() {
    return isReusable && abortReason() == null;
  }

  /** The latest answer says that the agent may be cut off from the cluster. */
  boolean isStale() {
    return isStale;
  }

  /** The id of the cluster that the latest answer names; empty if it names none. */
  String cluster() {
    return cluster;
  }

  void connect(Address address, Supplier<SSLSocketFactory> tls, Executor resolver)
      throws IOException {
    if (address.path() != null) {
      connect(SocketChannel.open(StandardProtocolFamily.UNIX),
          UnixDomainSocketAddress.of(address.path()));
      use(Channels.newInputStream(channel), Channels.newOutputStream(channel));
      return;
    }
    InetAddress[] hosts = resolve(address.host(), resolver);
    for (int i = 0; channel == null || !channel.isConnected(); i++) {
      try {
        connect(SocketChannel.open(), new InetSocketAddress(hosts[i], address.port()));
      } catch (SocketException error) {
        if (i + 1 == hosts.length) {
          throw error;
        }
      }
    }
    var socket = channel.socket();
    socket.setTcpNoDelay(true);
    if (address.hasTls()) {
      isInHandshake = true;
      String host = address.host().replaceAll("[\\[\\]]", "");
      var secure = (SSLSocket) tls.get().createSocket(socket, host, address.port(), true);
      SSLParameters parameters = secure.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      secure.setSSLParameters(parameters);
      secure.startHandshake();
      isInHandshake = false;
      socket = secure;
    }
    use(socket.getInputStream(), socket.getOutputStream());
  }

  private void connect(SocketChannel opened, SocketAddress target) throws IOException {
    channel = opened;
    if (abortReason() != null) {
      opened.close();
    }
    try {
      opened.connect(target);
    } catch (IllegalArgumentException unsupported) {
      opened.close();
      throw new SocketException("this host cannot use the address " + target);
    }
  }

  /** Uses another thread, because nothing can abort the resolver. */
  private InetAddress[] resolve(String host, Executor resolver) throws IOException {
    var task = new FutureTask<>(() -> InetAddress.getAllByName(host));
    resolution = task;
    if (abortReason() != null) {
      task.cancel(false);
    }
    resolver.execute(task);
    try {
      return task.get();
    } catch (InterruptedException interrupt) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted");
    } catch (ExecutionException | CancellationException error) {
      throw new IOException("cannot resolve " + host);
    }
  }

  private void use(InputStream input, OutputStream output) {
    in = new BufferedInputStream(input);
    out = output;
  }

  /** Returns the status. Read the body next. */
  int send(String request) throws IOException {
    out.write(request.getBytes(StandardCharsets.UTF_8));
    String first = readHeadLine().toLowerCase(Locale.ROOT);
    if (!first.matches("http/1\\.[01] \\d{3}.*")) {
      throw new IOException("it does not speak HTTP");
    }
    isChunked = isStale = false;
    isReusable = first.startsWith("http/1.1");
    bytesLeft = -1;
    cluster = "";
    for (String line = readHeadLine(); !line.isEmpty(); line = readHeadLine()) {
      String header = line.replace(" ", "").toLowerCase(Locale.ROOT);
      isChunked |= header.equals("transfer-encoding:chunked");
      isReusable &= !header.equals("connection:close");
      isStale |= header.startsWith("x-rollcall-stale:");
      if (header.startsWith("x-rollcall-cluster:")) {
        cluster = line.substring(line.indexOf(':') + 1).strip();
      }
      if (header.startsWith("content-length:")) {
        bytesLeft = number(header.substring("content-length:".length()), 10);
      }
    }
    endsWithClose = !isChunked && bytesLeft < 0;
    isReusable &= !endsWithClose;
    bytesLeft = isChunked ? 0 : bytesLeft;
    return Integer.parseInt(first.substring(9, 12));
  }

  /** Reads the body up to the byte `end`, or for -1 all of it. Gives null if nothing is left. */
  String readBody(int end, int bytesMax) throws IOException {
    var text = new ByteArrayOutputStream();
    int next = readBodyByte();
    if (next < 0) {
      return null;
    }
    for (; next >= 0 && next != end; next = readBodyByte()) {
      if (text.size() == bytesMax) {
        throw new IOException("the answer is too long");
      }
      text.write(next);
    }
    return text.toString(StandardCharsets.UTF_8);
  }

  private int readBodyByte() throws IOException {
    if (endsWithClose) {
      return in.read();
    }
    if (bytesLeft == 0 && isChunked) {
      if (isInChunk) {
        readHeadLine();
      }
      bytesLeft = number(readHeadLine(), 16);
      isChunked = isInChunk = bytesLeft > 0;
      if (!isChunked) {
        readHeadLine();
      }
    }
    if (bytesLeft == 0) {
      return -1;
    }
    bytesLeft--;
    return readByte();
  }

  /** Without its end. */
  private String readHeadLine() throws IOException {
    var line = new StringBuilder();
    for (int next = readByte(); next != '\n'; next = readByte()) {
      if (line.append((char) next).length() > HEAD_LINE_BYTES_MAX) {
        throw new IOException("it does not speak HTTP");
      }
    }
    return line.toString().strip();
  }

  private int readByte() throws IOException {
    int next = in.read();
    if (next < 0) {
      throw new EOFException("it has closed the connection");
    }
    return next;
  }

  private static long number(String text, int radix) throws IOException {
    try {
      return Integer.toUnsignedLong(Integer.parseUnsignedInt(text, radix));
    } catch (NumberFormatException error) {
      throw new IOException("it does not speak HTTP");
    }
  }
}
