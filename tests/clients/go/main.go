// The checks of tests/clients/run, with etcd's official Go client.
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.uber.org/zap"
)

const patience = 30 * time.Second

var prefix = os.Getenv("PREFIX") // of all keys that the user may use

type claim struct {
	text  string
	holds func(context.Context, *clientv3.Client) error
}

var claims = []claim{
	{"a key is written, read and deleted", key},
	{"a transaction takes the branch that its comparison chooses", transaction},
	{"a watch reports a write and a delete in order", watch},
	{"a lease lives while it is kept alive, and its key ends with it", lease},
	{"a lock keeps a second holder out until it is released", lock},
	{"keys outside the user's role are refused: permission denied", refusal},
	{"after all members' certificates were renewed, the client connects again, and its watch goes on", renewal},
	{"after the leader was killed, the client works on, and its watch too", killedLeader},
}

func main() {
	client, err := connect()
	if err != nil {
		fmt.Println("not ok: connecting:", err)
		os.Exit(1)
	}
	defer client.Close()
	steady = client.Watch(context.Background(), prefix+"steady", clientv3.WithCreatedNotify())
	<-steady
	for _, claim := range claims {
		ctx, cancel := context.WithTimeout(context.Background(), patience)
		err := claim.holds(ctx, client)
		cancel()
		if err != nil {
			fmt.Printf("not ok: %s: %v\n", claim.text, err)
			os.Exit(1)
		}
		fmt.Println("ok:", claim.text)
	}
}

func connect() (*clientv3.Client, error) {
	pair, err := tls.LoadX509KeyPair(os.Getenv("CERT"), os.Getenv("KEY"))
	if err != nil {
		return nil, err
	}
	authority, err := os.ReadFile(os.Getenv("CA"))
	if err != nil {
		return nil, err
	}
	authorities := x509.NewCertPool()
	authorities.AppendCertsFromPEM(authority)
	return clientv3.New(clientv3.Config{
		Endpoints:   strings.Split(os.Getenv("ENDPOINTS"), ","),
		DialTimeout: patience,
		TLS:         &tls.Config{Certificates: []tls.Certificate{pair}, RootCAs: authorities},
		Username:    os.Getenv("LOGIN"), // empty: the members know the user by the certificate
		Password:    os.Getenv("PASSWORD"),
		Logger:      zap.NewNop(),
	})
}

func expect(what string, found, wanted any) error {
	if found != wanted {
		return fmt.Errorf("%s is %v, not %v", what, found, wanted)
	}
	return nil
}

func key(ctx context.Context, client *clientv3.Client) error {
	if _, err := client.Put(ctx, prefix+"a", "one"); err != nil {
		return err
	}
	found, err := client.Get(ctx, prefix, clientv3.WithPrefix())
	if err != nil {
		return err
	}
	var pairs []string
	for _, pair := range found.Kvs {
		pairs = append(pairs, fmt.Sprintf("%s=%s", pair.Key, pair.Value))
	}
	if err := expect("the range", strings.Join(pairs, " "), prefix+"a=one"); err != nil {
		return err
	}
	deleted, err := client.Delete(ctx, prefix+"a")
	if err != nil {
		return err
	}
	if err := expect("the number of deleted keys", deleted.Deleted, int64(1)); err != nil {
		return err
	}
	found, err = client.Get(ctx, prefix+"a")
	if err != nil {
		return err
	}
	return expect("the number of keys after the delete", found.Count, int64(0))
}

func transaction(ctx context.Context, client *clientv3.Client) error {
	create := func() (*clientv3.TxnResponse, error) {
		return client.Txn(ctx).If(clientv3.Compare(clientv3.CreateRevision(prefix+"txn"), "=", 0)).
			Then(clientv3.OpPut(prefix+"txn", "first")).Else(clientv3.OpGet(prefix + "txn")).Commit()
	}
	first, err := create()
	if err != nil {
		return err
	}
	if err := expect("the first transaction's success", first.Succeeded, true); err != nil {
		return err
	}
	second, err := create()
	if err != nil {
		return err
	}
	if err := expect("the second transaction's success", second.Succeeded, false); err != nil {
		return err
	}
	if err := expect("what it read", string(second.Responses[0].GetResponseRange().Kvs[0].Value), "first"); err != nil {
		return err
	}
	_, err = client.Delete(ctx, prefix+"txn")
	return err
}

func watch(ctx context.Context, client *clientv3.Client) error {
	changes := client.Watch(clientv3.WithRequireLeader(ctx), prefix+"w", clientv3.WithPrefix(), clientv3.WithCreatedNotify(), clientv3.WithPrevKV())
	if created := <-changes; !created.Created {
		return fmt.Errorf("the watch was not created: %w", created.Err())
	}
	if _, err := client.Put(ctx, prefix+"watched", "seen"); err != nil {
		return err
	}
	if _, err := client.Delete(ctx, prefix+"watched"); err != nil {
		return err
	}
	var seen []string
	for len(seen) < 2 {
		change := <-changes
		if change.Err() != nil {
			return change.Err()
		}
		for _, event := range change.Events {
			seen = append(seen, fmt.Sprintf("%v %s", event.Type, event.Kv.Value))
			if event.Type == clientv3.EventTypeDelete {
				seen = append(seen, string(event.PrevKv.Value))
			}
		}
	}
	return expect("what was seen", strings.Join(seen, ", "), "PUT seen, DELETE , seen")
}

func lease(ctx context.Context, client *clientv3.Client) error {
	const seconds = 2
	granted, err := client.Grant(ctx, seconds)
	if err != nil {
		return err
	}
	begin := time.Now()
	if _, err := client.Put(ctx, prefix+"leased", "", clientv3.WithLease(granted.ID)); err != nil {
		return err
	}
	answers, err := client.KeepAlive(ctx, granted.ID)
	if err != nil {
		return err
	}
	for time.Since(begin) < (seconds+1)*time.Second {
		if answer := <-answers; answer == nil {
			return errors.New("the lease ended although it was kept alive")
		}
	}
	found, err := client.Get(ctx, prefix+"leased")
	if err != nil {
		return err
	}
	if err := expect("the number of keys after the first term", found.Count, int64(1)); err != nil {
		return err
	}
	if _, err := client.Revoke(ctx, granted.ID); err != nil {
		return err
	}
	found, err = client.Get(ctx, prefix+"leased")
	if err != nil {
		return err
	}
	return expect("the number of keys after the lease", found.Count, int64(0))
}

func lock(ctx context.Context, client *clientv3.Client) error {
	var places [2]*concurrency.Mutex
	for i := range places {
		session, err := concurrency.NewSession(client, concurrency.WithTTL(30))
		if err != nil {
			return err
		}
		defer session.Close()
		places[i] = concurrency.NewMutex(session, prefix+"lock")
	}
	if err := places[0].Lock(ctx); err != nil {
		return err
	}
	if err := places[1].TryLock(ctx); !errors.Is(err, concurrency.ErrLocked) {
		return fmt.Errorf("a second holder was not kept out: %w", err)
	}
	if err := places[0].Unlock(ctx); err != nil {
		return err
	}
	return places[1].Lock(ctx)
}

func refusal(ctx context.Context, client *clientv3.Client) error {
	if _, err := client.Put(ctx, "others", ""); !errors.Is(err, rpctypes.ErrPermissionDenied) {
		return fmt.Errorf("a write was answered with %v", err)
	}
	if _, err := client.Get(ctx, prefix, clientv3.WithFromKey()); !errors.Is(err, rpctypes.ErrPermissionDenied) {
		return fmt.Errorf("a read was answered with %v", err)
	}
	if _, err := client.UserList(ctx); !errors.Is(err, rpctypes.ErrPermissionDenied) {
		return fmt.Errorf("a list of users was answered with %v", err)
	}
	return nil
}

// steady watches one key for the whole run.
var steady clientv3.WatchChan

// workAfter injects a fault, writes, and waits until the watch has seen the write. As with any etcd client, a write in
// flight may fail; it is retried.
func workAfter(ctx context.Context, client *clientv3.Client, event string) error {
	if output, err := exec.CommandContext(ctx, os.Getenv("DISTURB"), event).CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s", err, output)
	}
	for {
		try, cancel := context.WithTimeout(ctx, 5*time.Second)
		_, err := client.Put(try, prefix+"steady", event)
		cancel()
		if err == nil {
			break
		}
		if ctx.Err() != nil {
			return err
		}
	}
	for {
		select {
		case change := <-steady:
			if change.Err() != nil {
				return change.Err()
			}
			for _, seen := range change.Events {
				if string(seen.Kv.Value) == event {
					return nil
				}
			}
		case <-ctx.Done():
			return errors.New("the watch does not see the write")
		}
	}
}

func renewal(ctx context.Context, client *clientv3.Client) error {
	return workAfter(ctx, client, "renew")
}

func killedLeader(ctx context.Context, client *clientv3.Client) error {
	return workAfter(ctx, client, "kill-leader")
}
