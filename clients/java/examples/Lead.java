// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import rollcall.Client;
import rollcall.Job;
import rollcall.Lease;

public class Lead {
  static void schedule(Lease lease) throws InterruptedException {
    while (true) {
      lease.check();
      System.out.println("scheduling with token " + lease.token());
      Thread.sleep(1000);
    }
  }

  public static void main(String[] arguments) throws Exception {
    Client client = new Client();
    Runtime.getRuntime().addShutdownHook(new Thread(client::close));
    Job election = client.lead("scheduler", Lead::schedule);
    election.await();
  }
}
