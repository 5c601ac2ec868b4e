// The checks of tests/clients/run, with jetcd, etcd's Java client.

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.common.exception.EtcdException;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.lock.LockResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.CloseableClient;
import io.etcd.jetcd.support.Observers;
import io.etcd.jetcd.watch.WatchResponse;
import io.grpc.Status;
import java.io.File;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

public final class Claims {
  private static final long PATIENCE_SECONDS = 30;
  private static final GetOption PREFIX = GetOption.builder().isPrefix(true).build();

  private interface Claim {
    void check() throws Exception;
  }

  private final Client client;
  private final KV kv;
  private final BlockingQueue<String> steady; // what a watch sees of one key, from the beginning on

  private Claims() throws Exception {
    ClientBuilder builder = Client.builder()
        .endpoints(System.getenv("ENDPOINTS").split(","))
        .authority("localhost") // the name that the members' certificates must have
        .sslContext(ssl -> ssl.trustManager(file("CA")).keyManager(file("CERT"), file("KEY")));
    if (!System.getenv("LOGIN").isEmpty()) { // otherwise the members know the user by the certificate
      builder.user(bytes(System.getenv("LOGIN"))).password(bytes(System.getenv("PASSWORD")));
    }
    client = builder.build();
    kv = client.getKVClient();
    steady = watch(own("steady"), WatchOption.builder());
  }

  private static File file(String variable) {
    return new File(System.getenv(variable));
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }

  // A key that the user may use.
  private static ByteSequence own(String name) {
    return bytes(System.getenv("PREFIX") + name);
  }

  private static <T> T await(Future<T> answer) throws Exception {
    return answer.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
  }

  private static <T> T next(BlockingQueue<T> answers) throws Exception {
    T answer = answers.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
    if (answer == null) {
      throw new TimeoutException("no further answer");
    }
    return answer;
  }

  private static void expect(String what, Object found, Object wanted) {
    if (!Objects.equals(found, wanted)) {
      throw new AssertionError(what + " is " + found + ", not " + wanted);
    }
  }

  // The events of an established watch, such as "PUT value" or "DELETE previous value".
  private BlockingQueue<String> watch(ByteSequence key, WatchOption.Builder options) throws Exception {
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    CompletableFuture<Void> created = new CompletableFuture<>();
    client.getWatchClient().watch(key, options.withPrevKV(true).withCreateNotify(true).build(), Watch.listener(
        (WatchResponse answer) -> {
          created.complete(null);
          answer.getEvents().forEach(event -> events.add(event.getEventType() + " "
              + (event.getKeyValue().getValue().isEmpty() ? event.getPrevKV() : event.getKeyValue()).getValue().toString(UTF_8)));
        },
        (Throwable error) -> events.add("the watch ended: " + error)));
    await(created);
    return events;
  }

  private void key() throws Exception {
    await(kv.put(own("a"), bytes("one")));
    String pairs = await(kv.get(own(""), PREFIX)).getKvs().stream()
        .map(pair -> pair.getKey().toString(UTF_8) + "=" + pair.getValue().toString(UTF_8)).collect(Collectors.joining(" "));
    expect("the range", pairs, own("a=one").toString(UTF_8));
    expect("the number of deleted keys", await(kv.delete(own("a"))).getDeleted(), 1L);
    expect("the number of keys after the delete", await(kv.get(own("a"))).getCount(), 0L);
  }

  private TxnResponse create(ByteSequence key) throws Exception {
    return await(kv.txn().If(new Cmp(key, Cmp.Op.EQUAL, CmpTarget.createRevision(0)))
        .Then(Op.put(key, bytes("first"), PutOption.DEFAULT)).Else(Op.get(key, GetOption.DEFAULT)).commit());
  }

  private void transaction() throws Exception {
    expect("the first transaction's success", create(own("txn")).isSucceeded(), true);
    TxnResponse second = create(own("txn"));
    expect("the second transaction's success", second.isSucceeded(), false);
    expect("what it read", second.getGetResponses().get(0).getKvs().get(0).getValue(), bytes("first"));
  }

  private void watch() throws Exception {
    BlockingQueue<String> events = watch(own("w"), WatchOption.builder().isPrefix(true));
    await(kv.put(own("watched"), bytes("seen")));
    await(kv.delete(own("watched")));
    expect("the first event", next(events), "PUT seen");
    expect("the second event", next(events), "DELETE seen");
  }

  private void lease() throws Exception {
    final long seconds = 2;
    final long begin = System.nanoTime();
    long id = await(client.getLeaseClient().grant(seconds)).getID();
    await(kv.put(own("leased"), ByteSequence.EMPTY, PutOption.builder().withLeaseId(id).build()));
    BlockingQueue<LeaseKeepAliveResponse> answers = new LinkedBlockingQueue<>();
    try (CloseableClient keeper = client.getLeaseClient().keepAlive(id, Observers.observer(answers::add))) {
      while (System.nanoTime() - begin < TimeUnit.SECONDS.toNanos(seconds + 1)) {
        expect("the lease's new term", next(answers).getTTL(), seconds);
      }
      expect("the number of keys after the first term", await(kv.get(own("leased"))).getCount(), 1L);
    }
    await(client.getLeaseClient().revoke(id));
    expect("the number of keys after the lease", await(kv.get(own("leased"))).getCount(), 0L);
  }

  private Future<LockResponse> lock(ByteSequence name) throws Exception {
    return client.getLockClient().lock(name, await(client.getLeaseClient().grant(30)).getID());
  }

  private void lock() throws Exception {
    LockResponse first = await(lock(own("lock")));
    Future<LockResponse> second = lock(own("lock"));
    while (await(kv.get(own("lock/"), PREFIX)).getCount() < 2) {}
    expect("the end of the second holder's wait", second.isDone(), false);
    await(client.getLockClient().unlock(first.getKey()));
    await(client.getLockClient().unlock(await(second).getKey()));
  }

  private void refusal() throws Exception {
    for (Future<?> answer : List.of(
        kv.put(bytes("others"), ByteSequence.EMPTY),
        kv.get(own(""), GetOption.builder().withRange(bytes("\0")).build()),
        client.getAuthClient().userList())) {
      try {
        await(answer);
      } catch (ExecutionException error) {
        // Some calls of jetcd turn gRPC's exception into one of their own, others do not.
        Throwable cause = error.getCause();
        Status status = Status.fromThrowable(cause);
        boolean own = cause instanceof EtcdException;
        expect("the error's code", own ? ((EtcdException) cause).getErrorCode().name() : status.getCode().name(),
            "PERMISSION_DENIED");
        expect("the error's text", own ? cause.getMessage() : status.getDescription(), "etcdserver: permission denied");
        continue;
      }
      throw new AssertionError("a call was not refused");
    }
  }

  // Injects a fault, writes, and waits until the watch has seen the write. As with any etcd client, a write in flight
  // may fail; it is retried.
  private void workAfter(String event) throws Exception {
    Process disturbance = new ProcessBuilder(System.getenv("DISTURB"), event).inheritIO().start();
    expect("disturb's exit code", disturbance.waitFor(), 0);
    for (boolean written = false; !written; ) {
      try {
        kv.put(own("steady"), bytes(event)).get(5, TimeUnit.SECONDS);
        written = true;
      } catch (ExecutionException | TimeoutException error) {
        System.err.println("  tries again after " + error);
      }
    }
    while (!next(steady).equals("PUT " + event)) {}
  }

  private static void claim(String text, Claim claim) {
    try {
      claim.check();
      System.out.println("ok: " + text);
    } catch (Exception | AssertionError error) {
      System.out.println("not ok: " + text + ": " + error);
      System.exit(1);
    }
  }

  public static void main(String[] arguments) throws Exception {
    Claims claims = new Claims();
    Map<String, Claim> all = new LinkedHashMap<>();
    all.put("a key is written, read and deleted", claims::key);
    all.put("a transaction takes the branch that its comparison chooses", claims::transaction);
    all.put("a watch reports a write and a delete in order", claims::watch);
    all.put("a lease lives while it is kept alive, and its key ends with it", claims::lease);
    all.put("a lock keeps a second holder out until it is released", claims::lock);
    all.put("keys outside the user's role are refused: permission denied", claims::refusal);
    all.put("after all members' certificates were renewed, the client connects again, and its watch goes on",
        () -> claims.workAfter("renew"));
    all.put("after the leader was killed, the client works on, and its watch too", () -> claims.workAfter("kill-leader"));
    all.forEach(Claims::claim);
    System.exit(0);
  }
}
