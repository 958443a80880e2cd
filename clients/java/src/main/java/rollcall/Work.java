// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

/** What a leader does in its turn, or a worker with one shard. */
@FunctionalInterface
public interface Work {
  /**
   * Runs on a thread of its own, which is interrupted when it should return. The lease is released
   * when it returns, so it must wait for any thread that works for it.
   */
  void run(Lease lease) throws Exception;
}
