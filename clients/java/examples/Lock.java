// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import java.time.Duration;
import java.util.List;
import rollcall.Client;
import rollcall.HeldException;

public class Lock {
  public static void main(String[] arguments) throws InterruptedException {
    try (var client = new Client(); var lease = client.tryLock("invoices", Duration.ZERO)) {
      for (String customer : List.of("ada", "bob")) {
        lease.check();
        System.out.println("billing " + customer + " with token " + lease.token());
      }
    } catch (HeldException held) {
      System.out.println("skipped: " + held.getMessage());
    }
  }
}
