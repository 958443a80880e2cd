// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/**
 * Calls the client from virtual threads that share one carrier. The client reaches its agent
 * through a relay that needs this carrier too, so a call that keeps it gets no answer.
 *
 * <p>ClientTest runs this program on Java 21. Arguments choose among its steps.
 */
final class VirtualThreads {
  private interface Step {
    void run(Client client) throws Exception;
  }

  private interface Call {
    void run() throws Exception;
  }

  private VirtualThreads() {}

  public static void main(String[] arguments) throws Exception {
    if (Runtime.version().feature() != 21) {
      throw new AssertionError("this needs Java 21, where a monitor pins a virtual thread");
    }
    System.setProperty("jdk.virtualThreadScheduler.parallelism", "1");
    System.setProperty("jdk.virtualThreadScheduler.maxPoolSize", "1");
    Map<String, Step> steps = new LinkedHashMap<>();
    steps.put("lock", VirtualThreads::takeTurns);
    steps.put("lead", client -> yields(() -> () -> client.lead("virtual/lead", lease -> {})));
    steps.put("next", client -> client.watchLeader("virtual/next").next());
    steps.put("current", client -> client.watchShards("virtual/current").current());
    steps.put("lookup", VirtualThreads::lookUp);
    steps.put("serve", client -> yields(() -> client.serve(service())::close));
    steps.put("release", client -> yields(() -> client.lock("virtual/release")::close));
    steps.put("close", client -> yields(() -> {
      Client other = new Client(relayed());
      other.serve(service());
      return other::close;
    }));
    Client client = new Client(relayed());
    for (String name : arguments.length > 0 ? List.of(arguments) : steps.keySet()) {
      System.out.println("step " + name);
      start(() -> {
        steps.get(name).run(client);
        return null;
      }).get(30, TimeUnit.SECONDS);
    }
    client.close();
  }

  private static Service service() {
    return new Service("virtual", 80).id("virtual-" + System.nanoTime()).checkPort(false);
  }

  private static void takeTurns(Client client) throws Exception {
    List<Future<?>> turns = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      turns.add(start(() -> {
        try (HeldLock lock = client.lock("virtual/lock")) {
          Thread.sleep(1);
          return lock.token();
        }
      }));
    }
    for (Future<?> turn : turns) {
      turn.get();
    }
  }

  /** A busy machine can make it time out. If it keeps the carrier, it always does. */
  private static void lookUp(Client client) throws InterruptedException {
    while (true) {
      try {
        client.lookup("virtual");
        return;
      } catch (UnavailableException timedOut) {
        System.out.println(timedOut.getMessage());
      }
    }
  }

  /**
   * For a call that also returns when it gets no answer, this checks that another thread has run
   * meanwhile. A pause of the process can use up the call's timeout, hence the further attempts.
   */
  private static void yields(Callable<Call> prepare) throws Exception {
    for (int attempt = 0; attempt < 5; attempt++) {
      Call call = prepare.call();
      Future<?> other = start(() -> null);
      call.run();
      if (other.isDone()) {
        return;
      }
    }
    throw new AssertionError("the call keeps the carrier while it waits");
  }

  private static ClientOptions relayed() throws Exception {
    Address agent = Address.parse(System.getenv("ROLLCALL_HTTP"));
    var server = new ServerSocket(0, 0, InetAddress.getByName("127.0.0.1"));
    start(() -> {
      while (true) {
        Socket near = server.accept();
        var far = new Socket(agent.host(), agent.port());
        start(() -> copy(near, far));
        start(() -> copy(far, near));
      }
    });
    return new ClientOptions().agents("127.0.0.1:" + server.getLocalPort());
  }

  private static long copy(Socket from, Socket to) throws IOException {
    try (to) {
      to.setTcpNoDelay(true);
      return from.getInputStream().transferTo(to.getOutputStream());
    }
  }

  /** Uses reflection, because the tests are compiled for Java 17. */
  private static Future<?> start(Callable<?> task) throws ReflectiveOperationException {
    var future = new FutureTask<>(task);
    Thread.class.getMethod("startVirtualThread", Runnable.class).invoke(null, future);
    return future;
  }
}
