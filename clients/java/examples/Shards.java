// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import rollcall.Client;
import rollcall.Job;
import rollcall.Lease;
import rollcall.LeaseOptions;

public class Shards {
  static void consume(Lease lease) {
    System.out.println("starting shard " + lease.shard() + " with token " + lease.token());
    while (!lease.isStopping()) {
      try {
        Thread.sleep(1000); // a step of the work
      } catch (InterruptedException stop) {
        break;
      }
    }
    lease.check();
    System.out.println("saving shard " + lease.shard());
  }

  public static void main(String[] arguments) throws Exception {
    Client client = new Client();
    var options = new LeaseOptions().address(arguments[0]);
    Job worker = client.shards("clicks", 12, options, Shards::consume);
    Runtime.getRuntime().addShutdownHook(new Thread(() -> {
      worker.close(); // first, so that the work can still use the client
      client.close();
    }));
    worker.await();
  }
}
