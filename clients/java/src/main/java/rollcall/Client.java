// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * A connection to a cluster. Create one and share it between threads.
 *
 * <pre>{@code
 * try (var client = new Client(); var lease = client.lock("invoices")) {
 *   bill(lease.token());
 * }
 * }</pre>
 *
 * <p>Errors that it waits out go to the {@link System.Logger} called "rollcall".
 */
public final class Client implements AutoCloseable {
  private final Session session;
  private final Lookups lookups;
  private final Set<Job> jobs = ConcurrentHashMap.newKeySet();
  private final Set<Serving> servings = ConcurrentHashMap.newKeySet();

  /** Takes the agents and the API token from the environment. */
  public Client() {
    this(new ClientOptions());
  }

  /** Checks the options and reads their files. It does not connect yet. */
  public Client(ClientOptions options) {
    session = new Session(options);
    lookups = new Lookups(session);
  }

  /** Waits for the lock. It is not reentrant. */
  public HeldLock lock(String name) throws InterruptedException {
    return lock(name, new LeaseOptions());
  }

  /** Waits for the lock, which with {@link LeaseOptions#limit} is a semaphore. */
  public HeldLock lock(String name, LeaseOptions options) throws InterruptedException {
    return acquire(Terms.of(name, options, 0, Moment.NEVER));
  }

  /**
   * Waits for the lock only this long. Even zero allows one whole attempt.
   *
   * @throws HeldException if an agent has answered that others hold the lock
   * @throws UnavailableException if no agent could be asked
   */
  public HeldLock tryLock(String name, Duration wait) throws InterruptedException {
    return tryLock(name, wait, new LeaseOptions());
  }

  /** Like {@link #tryLock(String, Duration)}, with options. */
  public HeldLock tryLock(String name, Duration wait, LeaseOptions options)
      throws InterruptedException {
    return acquire(Terms.of(name, options, 0, Moment.ticks() + Moment.nanosOf(wait)));
  }

  /**
   * Runs the work in the background whenever this process leads the group. If the lease is lost,
   * it logs that, and waits for another turn. The job ends when the work returns or throws while
   * it still leads.
   *
   * <p>This returns after the first attempt to join, and throws if that is refused.
   */
  public Job lead(String group, Work work) throws InterruptedException {
    return lead(group, new LeaseOptions(), work);
  }

  /** Like {@link #lead(String, Work)}, with options. */
  public Job lead(String group, LeaseOptions options, Work work) throws InterruptedException {
    return start(Terms.of(group, options, 0, Moment.NEVER), work);
  }

  /**
   * Runs the work on a new thread for each of the shards that this process owns. All workers must
   * give the same count, at most 4,096.
   *
   * <p>A shard is released when its work returns. If it comes back, the work runs again after a
   * pause. An exception of the work is logged, and affects no other shard.
   *
   * <p>This returns after the first attempt to join, and throws if that is refused.
   */
  public Job shards(String group, int count, Work work) throws InterruptedException {
    return shards(group, count, new LeaseOptions(), work);
  }

  /** Like {@link #shards(String, int, Work)}, with options. */
  public Job shards(String group, int count, LeaseOptions options, Work work)
      throws InterruptedException {
    return start(Terms.of(group, options, Checks.positive("count", count), Moment.NEVER), work);
  }

  /**
   * Registers an instance at the client's first agent. It stays until it or the client is closed,
   * or the process ends.
   */
  public Serving serve(Service service) throws InterruptedException {
    Serving serving = new Serving(session, service);
    servings.add(serving);
    serving.closing.thenRun(() -> servings.remove(serving));
    session.threads.execute(serving::run);
    if (session.isClosing()) {
      serving.close();
      session.checkOpen();
    }
    return serving;
  }

  /**
   * Gives the service's instances that are not critical. An empty list means that an agent with
   * a majority knows of none.
   *
   * @throws UnavailableException if no agent answers for about five seconds
   */
  public List<Instance> lookup(String name) throws InterruptedException {
    return lookups.lookUp(Checks.serviceName(name));
  }

  /** Follows the service's instances that are not critical. */
  public Watch<List<Instance>> watchService(String name) {
    return session.feed.add(watchOf("service", name), (event, publish) -> {
      if (event.name().equals("service")) {
        publish.accept(Instance.listIn(event.data()));
      }
    });
  }

  /** Follows the leader of a group, which need not exist yet. It never goes back. */
  public Watch<Optional<Member>> watchLeader(String group) {
    // No agent has this view, so each begins with a linearizable read.
    ObjectNode request = watchOf("group", group).put("since", Long.MAX_VALUE);
    return session.feed.add(request, new LeaderTracker());
  }

  /** Follows the shard map of a group, which need not exist yet. It never goes back. */
  public Watch<ShardMap> watchShards(String group) {
    return session.feed.add(watchOf("shards", group), (event, publish) -> {
      if (event.name().equals("shards")) {
        publish.accept(ShardMap.of(event.data()));
      }
    });
  }

  /**
   * Ends all watches, services and jobs, and waits until their work has returned. It then waits up
   * to five seconds for open locks to be closed, and for the releases. A lock that is still open
   * after that is lost.
   */
  @Override
  public void close() {
    session.beginClose();
    session.feed.closeWatches();
    jobs.forEach(Job::stop);
    servings.forEach(Serving::close);
    jobs.forEach(Job::close);
    if (!session.threads.isClosed()) {
      session.finishClose();
    }
  }

  private HeldLock acquire(Terms terms) throws InterruptedException {
    while (true) {
      long began = Moment.ticks();
      Hold hold = session.startHold(terms, HeldLock::new);
      if (hold.next() instanceof HeldLock lock) {
        if (!lock.isStopping()) {
          return lock;
        }
        hold.release(lock);
      }
      hold.throwVerdict();
      session.checkOpen();
      TimeUnit.NANOSECONDS.sleep(began + Moment.RETRY - Moment.ticks());
    }
  }

  private Job start(Terms terms, Work work) throws InterruptedException {
    Job job = new Job(session, terms, Objects.requireNonNull(work, "work"));
    jobs.add(job);
    job.outcome.thenRun(() -> jobs.remove(job));
    job.start();
    return job;
  }

  private static ObjectNode watchOf(String type, String name) {
    String checked = type.equals("service") ? Checks.serviceName(name) : Checks.groupName(name);
    return Json.object().put("type", type).put("name", checked);
  }
}
