// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.retry.RetryForever;

/** Prints a line once it leads, with a session of 10 s at the server in the variable SERVER. */
public class CuratorLead {
  public static void main(String[] arguments) throws Exception {
    CuratorFramework client = CuratorFrameworkFactory.newClient(
        System.getenv("SERVER"), 10_000, 10_000, new RetryForever(100));
    client.start();
    try (LeaderLatch latch = new LeaderLatch(client, "/scheduler")) {
      latch.start();
      latch.await();
      System.out.println("scheduling with token 0");
      Thread.sleep(Long.MAX_VALUE);
    }
  }
}
