// jetcd in the client matrix. tests/partial_failures/README.md has the protocol.

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.support.Observers;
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
    kv.put(bytes("/puts/" + NAME), bytes("value"))
        .thenCompose(put -> kv.get(bytes("/page/"), GetOption.builder().isPrefix(true).build()))
        .orTimeout(Long.parseLong(System.getenv("TIMEOUT")), TimeUnit.SECONDS)
        .whenComplete((list, error) -> System.out.println(error == null ? "ok" : "failed " + error));
  }

  public static void main(String[] arguments) throws Exception {
    String[] addresses = System.getenv("ENDPOINTS").split(",");
    String[] urls = Arrays.stream(addresses).map(address -> "http://" + address).toArray(String[]::new);
    Client client = Client.builder().endpoints(urls).build();
    KV kv = client.getKVClient();
    kv.put(bytes("/leases/" + NAME), bytes(""), PutOption.builder().withLeaseId(keepLease(client)).build()).get();
    client.getLockClient().lock(bytes("/locks/" + NAME), keepLease(client)).get();
    client.getLockClient().lock(bytes("/queues/" + NAME), keepLease(client))
        .whenComplete((lock, error) -> System.out.println(error == null ? "acquired" : "wait-ended " + error));
    client.getWatchClient().watch(bytes("/watched"),
        response -> response.getEvents().forEach(
            event -> System.out.println("event " + event.getKeyValue().getValue().toString(UTF_8))),
        error -> System.err.println("the watch reports " + error)); // jetcd resumes after most errors
    for (Scanner input = new Scanner(System.in); input.hasNextLine(); input.nextLine()) {
      call(kv);
    }
  }
}
