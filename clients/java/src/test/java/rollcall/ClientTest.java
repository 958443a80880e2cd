// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.channels.spi.AbstractInterruptibleChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.logging.LogManager;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * These tests need an agent in ROLLCALL_HTTP; scripts/languages starts one. They cover what is
 * particular to Java, and the conformance suite covers the rest.
 */
@Timeout(60)
final class ClientTest {
  private static final Duration HANG_TIMEOUT = Duration.ofSeconds(20);

  private final Client client = new Client();

  @AfterEach
  void close() {
    client.close();
  }

  /** Lets every lease run out, as if the host had slept. */
  private static void oversleep() {
    Moment.wallShift += 3600 * Moment.SECOND;
  }

  @Test
  void waitEndsWithHeldOrWithAnInterruptAndLeavesNoWaiter() throws Exception {
    try (HeldLock lock = client.lock("wait")) {
      long began = Moment.ticks();
      assertThrows(HeldException.class, () -> client.tryLock("wait", Duration.ofMillis(300)));
      assertTrue(Moment.ticks() - began >= Moment.fromMillis(300));
      Thread.currentThread().interrupt();
      assertThrows(InterruptedException.class, () -> client.lock("wait"));
      lock.check();
    }
    client.tryLock("wait", Duration.ofSeconds(Long.MAX_VALUE)).close();
  }

  @Test
  void lostLockThrowsAtItsFirstCloseAndInterruptsNobody() throws Exception {
    HeldLock lock = client.lock("lost");
    oversleep();
    assertTrue(lock.isStopping());
    lock.whenStopping().toCompletableFuture().get();
    assertThrows(LostException.class, lock::close);
    lock.close();
    assertFalse(Thread.interrupted());
  }

  @Test
  void interruptedThreadStillReleasesItsLock() throws Exception {
    HeldLock lock = client.lock("interrupted");
    Thread.currentThread().interrupt();
    lock.close();
    assertTrue(Thread.interrupted());
    client.tryLock("interrupted", Duration.ZERO).close();
  }

  @Test
  void leaderGoesOnAfterALossAndEndsWithItsFailure() throws Exception {
    BlockingQueue<Long> tokens = new LinkedBlockingQueue<>();
    var failure = new IOException("out of stock");
    Job job = client.lead("turns", lease -> {
      tokens.add(lease.token());
      if (tokens.size() == 2) {
        throw failure;
      }
      oversleep();
      Thread.sleep(Long.MAX_VALUE);
    });
    assertSame(failure, assertThrows(ExecutionException.class, job::await).getCause());
    assertTrue(tokens.take() < tokens.take());
    assertThrows(ExecutionException.class, job.whenEnded().toCompletableFuture()::get);
  }

  @Test
  void askedShardStaysValidAndCanSaveWithoutAnInterrupt() throws Exception {
    var options = new LeaseOptions().balanceAfter(Duration.ZERO);
    var started = new CountDownLatch(2);
    var saved = new CountDownLatch(1);
    client.shards("asked", 2, options, lease -> {
      started.countDown();
      lease.awaitStop(Duration.ofHours(1));
      Thread.sleep(1);
      lease.check();
      saved.countDown();
    });
    started.await();
    client.shards("asked", 2, options, lease -> Thread.sleep(Long.MAX_VALUE));
    saved.await();
  }

  @Test
  void shardThatThrowsRunsAgainAfterGrowingPauses() throws Exception {
    long began = Moment.ticks();
    var runs = new CountDownLatch(4);
    client.shards("poison", 1, lease -> {
      runs.countDown();
      throw new StackOverflowError("bad record");
    });
    runs.await();
    assertTrue(Moment.ticks() - began >= Moment.fromMillis(700));
  }

  @Test
  void failedSaveInAShutdownHookIsPrinted() throws Exception {
    Process child = startJvm(ProcessHandle.current().info().command().orElseThrow(),
        FailingSave.class);
    assertTrue(new String(child.getInputStream().readAllBytes()).contains("the disk is full"));
  }

  private static Process startJvm(String java, Class<?> main, String... flags) throws IOException {
    var command = new ArrayList<>(List.of(java, "-XX:TieredStopAtLevel=1"));
    command.addAll(List.of(flags));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
    return new ProcessBuilder(command).redirectErrorStream(true).start();
  }

  static final class FailingSave {
    public static void main(String[] arguments) throws InterruptedException {
      var started = new CountDownLatch(1);
      Job job = new Client().shards("save", 1, lease -> {
        started.countDown();
        lease.awaitStop(Duration.ofHours(1));
        LogManager.getLogManager().reset(); // as its own hook does, sooner or later
        throw new IOException("the disk is full");
      });
      Runtime.getRuntime().addShutdownHook(new Thread(job::close));
      started.await();
      System.exit(0);
    }
  }

  /** With a tenth of a core, loading the JSON library takes longer than a request may. */
  @Test
  void firstRequestDoesNotWaitForTheJsonLibrary() throws Exception {
    Process child = startJvm(ProcessHandle.current().info().command().orElseThrow(),
        FirstLookup.class, "-verbose:class");
    String[] output = new String(child.getInputStream().readAllBytes()).split(FirstLookup.BEGINS);
    assertEquals(0, child.waitFor());
    List<String> late = output[1].lines().filter(line -> line.contains(" com.fasterxml.")).toList();
    assertTrue(late.size() < 10, () -> late.size() + " classes, such as " + late.get(0));
  }

  static final class FirstLookup {
    static final String BEGINS = "the lookup begins";

    public static void main(String[] arguments) throws InterruptedException {
      try (var client = new Client()) {
        System.out.println(BEGINS);
        client.lookup("first");
      }
    }
  }

  @Test
  void workMayCloseItsOwnJob() throws Exception {
    BlockingQueue<Job> jobs = new LinkedBlockingQueue<>();
    var wasInterrupted = new CompletableFuture<Boolean>();
    Job job = client.shards("own", 1, lease -> {
      jobs.take().close();
      wasInterrupted.complete(Thread.interrupted());
    });
    jobs.add(job);
    job.await();
    assertTrue(wasInterrupted.get());
  }

  @Test
  void workMayCloseItsOwnClient() throws Exception {
    client.lead("closer", lease -> client.close()).await();
  }

  @Test
  void virtualThreadsGiveUpTheirCarrierWhileTheyWait() throws Exception {
    Process child = startJvm(System.getProperty("rollcall.java21"), VirtualThreads.class);
    String output = new String(child.getInputStream().readAllBytes());
    assertEquals(0, child.waitFor(), output);
  }

  @Test
  void callbacksNeedNoCommonPoolAndRunAfterTheClose() throws Exception {
    int size = ForkJoinPool.getCommonPoolParallelism();
    assertTrue(size > 1, "CompletableFuture does not use a common pool of one thread");
    var busy = new CountDownLatch(size);
    var gate = new Semaphore(0);
    for (int i = 0; i < size; i++) {
      ForkJoinPool.commonPool().execute(() -> {
        busy.countDown();
        gate.acquireUninterruptibly();
      });
    }
    try {
      busy.await();
      HeldLock lock = client.lock("callbacks/lock");
      Job job = client.lead("callbacks/job", lease -> Thread.sleep(Long.MAX_VALUE));
      CompletionStage<Void> stopping = lock.whenStopping();
      CompletionStage<Void> ended = job.whenEnded();
      lock.close();
      client.close();
      for (var stage : List.of(stopping, ended, lock.whenStopping(), job.whenEnded())) {
        BlockingQueue<String> names = new LinkedBlockingQueue<>();
        stage.thenRun(() -> {}).toCompletableFuture()
            .thenRunAsync(() -> names.add(Thread.currentThread().getName()));
        assertEquals("rollcall", names.poll(HANG_TIMEOUT.toSeconds(), TimeUnit.SECONDS));
      }
    } finally {
      gate.release(size);
    }
  }

  @Test
  void callbackThatBlocksDelaysNoOther() throws Exception {
    var running = new CountDownLatch(10);
    var gate = new Semaphore(0);
    try (HeldLock lock = client.lock("blocking")) {
      for (int i = 0; i < 10; i++) {
        lock.whenStopping().thenRun(() -> {
          running.countDown();
          gate.acquireUninterruptibly();
        });
      }
    }
    boolean haveAllRun = running.await(HANG_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    gate.release(10);
    assertTrue(haveAllRun);
  }

  /** Like a FileChannel on a disk that stalls, it closes only when its write has returned. */
  private static final class StalledChannel extends AbstractInterruptibleChannel {
    final CountDownLatch writing = new CountDownLatch(1);
    final CountDownLatch closing = new CountDownLatch(1);
    final CompletableFuture<Void> disk = new CompletableFuture<>();

    void write() throws IOException {
      begin();
      writing.countDown();
      disk.join();
      end(true);
    }

    @Override
    protected void implCloseChannel() {
      closing.countDown();
      disk.join();
    }
  }

  @Test
  void interruptThatBlocksDelaysNoOtherLease() throws Exception {
    var channel = new StalledChannel();
    var leading = new CountDownLatch(1);
    try {
      assertTimeoutPreemptively(HANG_TIMEOUT, () -> {
        Job stalled = client.shards("stalled", 1, lease -> channel.write());
        Job other = client.lead("unrelated", lease -> {
          leading.countDown();
          Thread.sleep(Long.MAX_VALUE);
        });
        channel.writing.await();
        leading.await();
        stalled.stop();
        channel.closing.await();
        client.lock("meanwhile").close();
        other.close();
      });
    } finally {
      channel.disk.complete(null);
    }
  }

  @Test
  void noInterruptFollowsOnceTheWorkHasSeenItsStop() throws Exception {
    for (int i = 0; i < 20; i++) {
      var started = new CountDownLatch(1);
      var saved = new CountDownLatch(1);
      Job job = client.lead("seen/" + i, lease -> {
        started.countDown();
        while (!lease.isStopping()) {
          Thread.onSpinWait();
        }
        Thread.sleep(5);
        saved.countDown();
      });
      started.await();
      job.close();
      assertEquals(0, saved.getCount());
    }
  }

  @Test
  void refusalReachesTheCallerThatStartsAJob() throws Exception {
    client.shards("count", 2, lease -> Thread.sleep(Long.MAX_VALUE));
    assertThrows(ConflictException.class, () -> client.shards("count", 3, lease -> {}));
  }

  @Test
  void watcherSeesTheLeadersAddressAndMeta() throws Exception {
    var options = new LeaseOptions().address("10.0.0.1:80").meta(Map.of("zone", "eu-1"));
    HeldLock lock = client.lock("watched", options);
    var watch = client.watchLeader("watched");
    Member leader = watch.next().orElseThrow();
    assertEquals("10.0.0.1:80 eu-1", leader.address() + " " + leader.meta().get("zone"));
    assertEquals(leader, watch.current().orElseThrow());
    watch.close();
    assertThrows(ClosedException.class, watch::next);
    lock.close();
  }

  private Member firstLeader(String group) throws InterruptedException {
    try (var watch = client.watchLeader(group)) {
      return watch.next().orElseThrow();
    }
  }

  @Test
  void setMetaReplacesTheMetaUntilTheLeaseIsLost() throws Exception {
    HeldLock lock = client.lock("meta", new LeaseOptions().meta(Map.of("zone", "eu-1")));
    lock.setMeta(Map.of("step", "<é🔒>"));
    for (String value : List.of("\ud83d", "x".repeat(1025), "x".repeat(1 << 16))) {
      assertThrows(InvalidException.class, () -> lock.setMeta(Map.of("step", value)));
    }
    assertEquals("<é🔒>", firstLeader("meta").meta().get("step"));
    assertFalse(firstLeader("meta").meta().containsKey("zone"));
    lock.setMeta(Map.of());
    assertFalse(firstLeader("meta").meta().containsKey("step"));
    oversleep();
    assertThrows(LostException.class, () -> lock.setMeta(Map.of()));
    assertThrows(LostException.class, lock::close);
  }

  @Test
  void anyTextNamesALock() throws Exception {
    for (String name : List.of("..", "a b", "100%s {0}", "a?", "🔒".repeat(64))) {
      HeldLock lock = client.tryLock(name, Duration.ZERO);
      String holder = firstLeader(name).id();
      assertEquals(name + " is held by " + holder,
          assertThrows(HeldException.class, () -> client.tryLock(name, Duration.ZERO))
              .getMessage());
      lock.close();
    }
    for (String name : List.of("", "a\n", "a\177", "a\237", "a\ud83d", "a\udd12", "auto", "cluster",
        "🔒".repeat(64) + "x")) {
      assertThrows(InvalidException.class, () -> client.tryLock(name, Duration.ZERO));
    }
    assertTrue(assertThrows(InvalidException.class, () -> client.watchLeader("a\n\ud83d"))
        .getMessage().contains("a\\u000a\\ud83d"));
  }

  @Test
  void manyWatchesWithLongNamesFitIntoTheirRequests() throws Exception {
    var watches = IntStream.range(100, 400)
        .mapToObj(i -> client.watchLeader(i + "\"".repeat(253))).toList();
    for (var watch : watches) {
      assertTrue(watch.next().isEmpty());
    }
  }

  @Test
  void lookupShowsEveryFieldOfAService() throws Exception {
    String id = client.serve(new Service("syslog", 514).id("syslog-a").address("fd00::7").tags("eu")
        .meta(Map.of("zone", "eu-1")).weight(3).checkPort(false)).id();
    assertThrows(ConflictException.class, () -> client.serve(new Service("syslog", 515).id(id)));
    var watch = client.watchService("syslog");
    while (watch.next().isEmpty()) {
      Thread.onSpinWait();
    }
    Instance found = client.lookup("syslog").get(0);
    assertEquals(new Instance(id, "fd00::7", 514, List.of("eu"), Map.of("zone", "eu-1"), "passing",
        found.member(), 3), found);
    assertEquals("[fd00::7]:514", found.hostPort());
  }

  @Test
  void heldLocksAndWatchesNeedNoThreadsAndCloseEndsAll() throws Exception {
    HeldLock last = null;
    for (int i = 0; i < 100; i++) {
      last = client.lock("orders/" + i);
      client.watchLeader("orders/" + i).next();
    }
    assertTrue(ownThreads() < 20, ownThreads() + " threads");
    client.close();
    assertThrows(LostException.class, last::check);
    assertThrows(ClosedException.class, () -> client.lock("orders/0"));
    while (ownThreads() > 0) {
      Thread.sleep(10);
    }
  }

  private static long ownThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith("rollcall")).count();
  }

  @Test
  void badValuesAreRefused() {
    for (ClientOptions options : List.of(new ClientOptions().agents("db1:http"),
        new ClientOptions().agents("db1:70000"), new ClientOptions().agents(),
        new ClientOptions().token("two words"), new ClientOptions().token("@/dev/zero"),
        new ClientOptions().token("@/dev/null"), new ClientOptions().caFile(Path.of("/dev/null")),
        new ClientOptions().certificate(Path.of("missing.crt"), Path.of("missing.key")))) {
      assertThrows(InvalidException.class, () -> new Client(options));
    }
    assertThrows(InvalidException.class, () -> new LeaseOptions().ttl(Duration.ofMillis(10)));
    assertThrows(InvalidException.class, () -> new LeaseOptions().limit(0));
    assertThrows(InvalidException.class,
        () -> client.lock("invalid", new LeaseOptions().address("x".repeat(1 << 16))));
    assertThrows(InvalidException.class, () -> client.shards("invalid", 0, lease -> {}));
    assertThrows(InvalidException.class, () -> client.lookup("../members"));
  }
}
