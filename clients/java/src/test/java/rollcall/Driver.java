// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.stream.Stream;

/** Lets the conformance suite of docs/conformance.md test the Java client. */
final class Driver {
  private record Running(Lease lease, CompletableFuture<String> outcome) {}

  private static final Map<Class<?>, String> OUTCOMES = Map.of(
      InterruptedException.class, "cancelled", ClosedException.class, "cancelled",
      ExecutionException.class, "failed", LostException.class, "lost", HeldException.class, "held",
      UnavailableException.class, "unavailable", InvalidException.class, "invalid",
      DeniedException.class, "denied", ConflictException.class, "conflict",
      TooOldException.class, "too-old");

  private final Client client = new Client();
  private final Map<String, Thread> threads = new ConcurrentHashMap<>();
  private final Map<String, Running> works = new ConcurrentHashMap<>();
  private boolean isClosed;
  private volatile boolean endsWithProcess;

  private Driver() {}

  public static void main(String[] arguments) throws IOException {
    Driver driver = new Driver();
    System.out.println("ready hold bell batches tls shard-of clock discovery witness set-meta");
    new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).lines()
        .forEach(line -> driver.obey(List.of(line.split(" "))));
    if (!driver.isClosed) {
      System.exit(0);
    }
  }

  private void obey(List<String> words) {
    switch (words.get(0)) {
      case "cancel" -> threads.get(words.get(1)).interrupt();
      case "return" -> workOf(words).outcome().complete(words.get(4));
      case "check" -> answer(check(workOf(words).lease(), Long.parseLong(words.get(4))));
      case "shard-of" -> answer(ShardMap.shardOf(words.get(1), Integer.parseInt(words.get(2))));
      case "child" -> answer(startChild());
      case "witness" -> {
        endsWithProcess = true;
        answer("ok");
      }
      case "collect" -> {
        System.gc();
        answer("ok");
      }
      case "sleep", "set-clock" -> {
        Moment.wallShift += Moment.fromMillis(Long.parseLong(words.get(1)));
        answer("ok");
      }
      default -> {
        isClosed |= words.get(0).equals("close");
        Thread thread = new Thread(() -> say("done", words.get(1), outcomeOf(words)));
        threads.put(words.get(1), thread);
        thread.start();
      }
    }
  }

  private static long startChild() {
    try {
      return new ProcessBuilder("sleep", "600").start().pid();
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  private static void say(String event, String name, Object rest) {
    System.out.println(event + " " + name + " " + rest);
  }

  private static void answer(Object value) {
    System.out.println("answer " + value);
  }

  private Running workOf(List<String> words) {
    return works.get(String.join(" ", words.subList(1, 4)));
  }

  private static String check(Lease lease, long busyMillis) {
    for (long end = Moment.ticks() + Moment.fromMillis(busyMillis); Moment.ticks() < end; ) {
      Thread.onSpinWait();
    }
    try {
      lease.check();
      return lease.isWatched() ? "watched" : "held";
    } catch (LostException lost) {
      return "lost";
    }
  }

  private String outcomeOf(List<String> words) {
    try {
      runJob(words.get(0), words.get(1), words.subList(2, words.size()));
      return "ok";
    } catch (InterruptedException | ExecutionException | RollcallException error) {
      return OUTCOMES.get(error.getClass()) + " " + error.getMessage();
    }
  }

  private void runJob(String kind, String job, List<String> rest)
      throws InterruptedException, ExecutionException {
    switch (kind) {
      case "close" -> {
        client.close();
        threads.values().forEach(Thread::interrupt);
      }
      case "set-meta" -> works.get(String.join(" ", rest.subList(0, 3))).lease()
          .setMeta(Map.of("step", rest.get(3)));
      case "lookup" -> report(job, hostPorts(client.lookup(rest.get(0))));
      case "watch-service" -> follow(job, client.watchService(rest.get(0)), Driver::hostPorts);
      case "watch-leader" ->
          follow(job, client.watchLeader(rest.get(0)), leader -> Stream.of(address(leader)));
      case "watch-shards" -> follow(job, client.watchShards(rest.get(0)),
          map -> map.owners().stream().map(Driver::address));
      default -> runWithTtl(kind, job, rest.get(0),
          Duration.ofMillis(Long.parseLong(rest.get(1))), Integer.parseInt(rest.get(2)));
    }
  }

  private void runWithTtl(String kind, String job, String name, Duration ttl, int count)
      throws InterruptedException, ExecutionException {
    LeaseOptions options = new LeaseOptions().ttl(ttl);
    if (endsWithProcess) {
      options.endsWithProcess(true);
    }
    Work work = lease -> work(job, lease);
    switch (kind) {
      case "lock" -> workUnder(job, client.lock(name, options.limit(count)));
      case "try" -> workUnder(job, client.tryLock(name, Duration.ZERO, options.limit(count)));
      case "lead" -> await(client.lead(name, options, work));
      case "shards" -> await(client.shards(name, count, options.balanceAfter(Duration.ZERO), work));
      default -> {
        try (Serving serving = client.serve(new Service(name, count).ttl(ttl))) {
          say("state", job, serving.id());
          Thread.sleep(Long.MAX_VALUE);
        }
      }
    }
  }

  private static void await(Job job) throws InterruptedException, ExecutionException {
    try (job) {
      job.await();
    }
  }

  private void workUnder(String job, HeldLock lock) throws ExecutionException {
    try (lock) {
      work(job, lock);
    }
  }

  /** An interrupt is how a job's work hears of its stop, and how a lock's hears of `cancel`. */
  private void work(String job, Lease lease) throws ExecutionException {
    String key = lease.shard() + " " + lease.token();
    var outcome = new CompletableFuture<String>();
    works.put(job + " " + key, new Running(lease, outcome));
    say("started", job, key);
    if (lease instanceof HeldLock) {
      Thread thread = Thread.currentThread();
      lease.whenStopping().thenRun(thread::interrupt);
    }
    try {
      outcome.get();
    } catch (InterruptedException stop) {
      say("stopping", job, key);
    }
    if (outcome.join().equals("error")) {
      throw new ExecutionException(new IOException("the suite has made this work fail"));
    }
  }

  private static <T> void follow(String job, Watch<T> watch, Function<T, Stream<String>> words)
      throws InterruptedException {
    try (watch) {
      while (true) {
        report(job, words.apply(watch.next()));
      }
    }
  }

  private static void report(String job, Stream<String> words) {
    say("state", job, String.join(" ", words.toList()));
  }

  private static Stream<String> hostPorts(List<Instance> instances) {
    return instances.stream().map(Instance::hostPort);
  }

  private static String address(Optional<Member> member) {
    return member.map(Member::address).orElse("-");
  }
}
