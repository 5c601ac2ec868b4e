package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// Each Patroni runs the only node of its own PostgreSQL cluster. Its lock is the leader key, and a call is a write
// transaction in PostgreSQL. Its watch cannot be seen from outside, and counts as lost only if Patroni spins on it.
func patroni(version string) *matrixClient {
	name := "patroni-" + version
	held := []asset{assetLease, assetLock, assetCalls, assetRecovery}
	return &matrixClient{name: name, assets: held, start: startPatroni, install: func() (string, error) {
		if _, err := installPostgres(); err != nil {
			return "", err
		}
		return installer(name)()
	}}
}

// PostgreSQL refuses to run as root. In these namespaces it has another user ID, can read root's cache, and ends with
// Patroni.
var asNobody = []string{"unshare", "--map-user=65534", "--map-group=65534", "--pid", "--ipc", "--mount-proc", "--kill-child"}

type postgres struct{ bin, template string }

var installPostgres = sync.OnceValues(func() (p postgres, err error) {
	if _, err := runScript("deploy/packages.sh", "postgresql"); err != nil {
		return p, err
	}
	versions, _ := filepath.Glob("/usr/lib/postgresql/*")
	if len(versions) == 0 {
		return p, errors.New("PostgreSQL is not in /usr/lib/postgresql")
	}
	p = postgres{filepath.Join(versions[0], "bin"), matrixPath("postgresql-" + filepath.Base(versions[0]))}
	if _, err := os.Stat(p.template); err == nil {
		return p, nil
	}
	partial := fmt.Sprint(p.template, ".", os.Getpid())
	initdb := []string{p.bin + "/initdb", "--no-sync", "--no-locale", "--wal-segsize=1", "--username=postgres", partial}
	if err := runToEnd(exec.Command(asNobody[0], slices.Concat(asNobody[1:], initdb)...)); err != nil {
		return p, err
	}
	for _, unused := range []string{"base/1", "base/4"} { // the template databases are two thirds of each copy
		if err := os.RemoveAll(filepath.Join(partial, unused)); err != nil {
			return p, err
		}
	}
	return p, os.Rename(partial, p.template)
})

// The timing is Patroni's default, but for a loop_wait of 5 s instead of 10, with which a stall of 6 s meets a cycle.
// Without use_proxies, Patroni would discover the members, and begin with a random one.
const patroniConfiguration = `
scope: %[1]s
name: node
etcd3: {hosts: "%[2]s", use_proxies: true%[7]s}
restapi: {listen: "%[3]s", connect_address: "%[3]s"}
postgresql:
  listen: "%[4]s"
  connect_address: "%[4]s"
  bin_dir: %[5]s
  data_dir: %[6]s
  pgpass: %[6]s/pgpass
  authentication: {superuser: {username: postgres}, replication: {username: postgres}}
`
const patroniTiming = `{"ttl": 30, "loop_wait": 5, "retry_timeout": 10}`

// Patroni adopts a running primary, which takes much less CPU time than starting and promoting it.
const patroniScript = `
printf '%s\n' "unix_socket_directories=''" fsync=off autovacuum=off shared_buffers=8MB dynamic_shared_memory_type=mmap \
  >"$2/postgresql.conf"
"$1/pg_ctl" start --silent -D "$2" -o "-h $3 -p $4"
python3 -m patroni "$2.yaml"
`

func startPatroni(m *matrixRun, c *cell) error {
	postgres, _ := installPostgres() // it has succeeded before
	data, address, scope := filepath.Join(m.dir, scratchDir, c.name), m.cluster.NewProxyAddress(), "/service/"+c.name
	c.keys = map[asset]string{assetLease: scope + "/members/", assetLock: scope + "/leader"}
	security := ""
	if m.fault.secure {
		security = os.Expand(", protocol: https, cacert: $cacert, cert: $cert, key: $key, username: $user, password: $password",
			func(name string) string { return m.credentials()[name] })
	}
	configuration := fmt.Appendf(nil, patroniConfiguration,
		c.name, strings.Join(c.endpoints, ","), m.cluster.NewProxyAddress(), address, postgres.bin, data, security)
	err := errors.Join(
		os.CopyFS(data, os.DirFS(postgres.template)),
		os.Chmod(data, 0o700),
		os.WriteFile(data+".yaml", configuration, 0o600),
		m.do(clientv3.OpPut(scope+"/config", patroniTiming)))
	if err != nil {
		return err
	}
	c.call = func() {
		c.endCall(runToEnd(m.command(c, postgres.bin+"/psql", "-Xc", "select txid_current()", "postgres://postgres@"+address)))
	}
	failedWatches := 0
	onLine := func(line string) {
		if strings.Contains(line, "Demoting self") {
			c.lose(assetLock, line)
		} else if strings.Contains(line, "watchprefix failed") {
			if failedWatches++; failedWatches == 200 {
				c.lose(assetWatch, "Patroni spins: its watch has failed 200 times")
			}
		}
	}
	host, port, _ := strings.Cut(address, ":")
	script := []string{"sh", "-ec", patroniScript, "sh", postgres.bin, data, host, port}
	return m.follow(c, m.command(c, slices.Concat(asNobody, script)...), onLine, assets...)
}
