// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import com.sun.net.httpserver.HttpServer;
import java.net.InetSocketAddress;
import rollcall.Client;
import rollcall.Service;

public class Serve {
  public static void main(String[] arguments) throws Exception {
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.start();
    try (var client = new Client(); var instances = client.watchService("hello")) {
      client.serve(new Service("hello", server.getAddress().getPort()).address("127.0.0.1"));
      while (true) {
        instances.next().forEach(one -> System.out.println("hello is at " + one.hostPort()));
      }
    } finally {
      server.stop(0);
    }
  }
}
