// jetcd in the client matrix. tests/partial_failures/README.md has the protocol.

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.support.Observers;
import java.io.File;
import java.util.Arrays;
import java.util.Scanner;
import java.util.concurrent.TimeUnit;

public final class Matrix {
  private static final String NAME = System.getenv("NAME");

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }

  private static long keepLease(Client client) throws Exception {
    long id = client.getLeaseClient().grant(Long.parseLong(System.getenv("TTL"))).get().getID();
    client.getLeaseClient().keepAlive(id, Observers.observer(response -> {}));
    return id;
  }

  private static void call(KV kv) {
    var put = kv.put(bytes("/puts/" + NAME), bytes("value"));
    put.thenCompose(response -> kv.get(bytes("/page/"), GetOption.builder().isPrefix(true).build()))
        .orTimeout(Long.parseLong(System.getenv("TIMEOUT")), TimeUnit.SECONDS)
        .whenComplete((list, error) -> System.out.println(
            error == null ? "ok" : "failed " + (put.isCompletedExceptionally() ? "put: " : "") + error));
  }

  private static void longCall(KV kv) {
    kv.get(bytes("/page/"), GetOption.builder().isPrefix(true).build())
        .orTimeout(Long.parseLong(System.getenv("LONG_TIMEOUT")), TimeUnit.SECONDS)
        .whenComplete((list, error) -> System.out.println(error == null ? "long-ok" : "long-failed " + error));
  }

  private static void watch(Client client, String key, String onEvent) {
    client.getWatchClient().watch(bytes(key),
        response -> response.getEvents().forEach(
            event -> System.out.println(onEvent + " " + event.getKeyValue().getValue().toString(UTF_8))),
        error -> System.err.println("the watch of " + key + " reports " + error)); // jetcd resumes after most errors
  }

  private static Client connect() throws Exception {
    String ca = System.getenv("CLIENT_CACERT");
    String[] addresses = System.getenv("ENDPOINTS").split(",");
    String scheme = ca == null ? "http://" : "https://";
    ClientBuilder builder = Client.builder().endpoints(Arrays.stream(addresses).map(scheme::concat).toArray(String[]::new));
    if (ca != null) {
      builder.authority(addresses[0]).user(bytes(System.getenv("CLIENT_USER")))
          .password(bytes(System.getenv("CLIENT_PASSWORD")))
          .sslContext(tls -> tls.trustManager(new File(ca))
              .keyManager(new File(System.getenv("CLIENT_CERT")), new File(System.getenv("CLIENT_KEY"))));
    }
    return builder.build();
  }

  public static void main(String[] arguments) throws Exception {
    Client client = connect();
    KV kv = client.getKVClient();
    kv.put(bytes("/leases/" + NAME), bytes(""), PutOption.builder().withLeaseId(keepLease(client)).build()).get();
    client.getLockClient().lock(bytes("/locks/" + NAME), keepLease(client)).get();
    client.getLockClient().lock(bytes("/queues/" + NAME), keepLease(client))
        .whenComplete((lock, error) -> System.out.println(error == null ? "acquired" : "wait-ended " + error));
    watch(client, "/watched", "event");
    watch(client, "/idle/" + NAME, "idle-event");
    for (Scanner input = new Scanner(System.in); input.hasNextLine(); ) {
      if (input.nextLine().equals("long-call")) {
        longCall(kv);
      } else {
        call(kv);
      }
    }
  }
}
