package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"

	"quorate.dev/tests/partial_failures/cluster"
)

const configMaps = "/api/v1/namespaces/default/configmaps"

// An apiServer is a kube-apiserver process that stores its objects in the cluster. Its client is plain HTTP, because
// client-go would retry some errors.
type apiServer struct {
	url, token string
	http       *http.Client
	process    *os.Process
	exited     chan struct{}
}

// startAPIServer returns when ConfigMaps can be created. onExit is also called after kill.
func startAPIServer(ctx context.Context, c *cluster.Cluster, onExit func(error)) (*apiServer, error) {
	address := c.NewProxyAddress()
	a := &apiServer{url: "https://" + address, token: rand.Text(), http: newHTTPClient(c), exited: make(chan struct{})}
	if err := os.WriteFile(filepath.Join(c.Dir(), "tokens.csv"), []byte(a.token+",admin,admin,system:masters\n"), 0o600); err != nil {
		return nil, err
	}
	log, err := os.Create(filepath.Join(c.Dir(), "kube-apiserver.log"))
	if err != nil {
		return nil, err
	}
	defer log.Close()
	cmd := exec.Command(*apiServerProgram, apiServerFlags(c, address)...)
	cmd.Stdout, cmd.Stderr = log, log
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	a.process = cmd.Process
	go func() {
		defer close(a.exited)
		_ = cmd.Wait() // ProcessState has the result
		onExit(fmt.Errorf("kube-apiserver exited: %v", cmd.ProcessState))
	}()
	if err := await(ctx, "kube-apiserver is ready", a.checkReady); err != nil {
		a.kill()
		return nil, err
	}
	return a, nil
}

func apiServerFlags(c *cluster.Cluster, address string) []string {
	host, port, _ := net.SplitHostPort(address) // the cluster has made it
	file := func(name string) string { return filepath.Join(c.Dir(), name) }
	certificate, key := file("member.crt"), file("member.key")
	return []string{
		"--etcd-servers", strings.Join(endpoints(c), ","),
		"--etcd-cafile", file("ca.crt"), "--etcd-certfile", certificate, "--etcd-keyfile", key,
		"--bind-address", host, "--advertise-address", host, "--secure-port", port,
		"--tls-cert-file", certificate, "--tls-private-key-file", key,
		"--token-auth-file", file("tokens.csv"), "--authorization-mode", "AlwaysAllow", "--anonymous-auth=false",
		"--service-account-issuer", "https://kubernetes.default.svc",
		"--service-account-key-file", certificate, "--service-account-signing-key-file", key,
		"--service-cluster-ip-range", "10.96.0.0/24", "--endpoint-reconciler-type", "none",
	}
}

func (a *apiServer) kill() {
	_ = a.process.Kill() // it may have exited already
	<-a.exited
}

func (a *apiServer) send(ctx context.Context, method, path, body string) (*http.Response, error) {
	request, err := http.NewRequestWithContext(ctx, method, a.url+path, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	request.Header.Set("Authorization", "Bearer "+a.token)
	request.Header.Set("Content-Type", "application/json")
	return a.http.Do(request)
}

func (a *apiServer) checkReady(ctx context.Context) error {
	for _, path := range []string{"/readyz", "/api/v1/namespaces/default"} {
		if _, err := readBody(a.send(ctx, http.MethodGet, path, "")); err != nil {
			return err
		}
	}
	return nil
}

type metadata struct {
	Name     string
	Revision int64 `json:"resourceVersion,string"`
}

func (a *apiServer) write(ctx context.Context, name string) error {
	_, err := readBody(a.send(ctx, http.MethodPost, configMaps, fmt.Sprintf(`{"metadata":{"name":%q},"data":{"key":"value"}}`, name)))
	return err
}

func (a *apiServer) list(ctx context.Context) (names []string, revision int64, err error) {
	body, err := readBody(a.send(ctx, http.MethodGet, configMaps, ""))
	if err != nil {
		return nil, 0, err
	}
	var list struct {
		Metadata metadata
		Items    []struct{ Metadata metadata }
	}
	if err := json.Unmarshal(body, &list); err != nil {
		return nil, 0, err
	}
	for _, item := range list.Items {
		names = append(names, item.Metadata.Name)
	}
	return names, list.Metadata.Revision, nil
}

// watch resumes if the API server closes the stream, as it does for a reader that waits for a CPU. It never lists again,
// so it fails with 410 Gone if the API server has lost its own watch of the cluster.
func (a *apiServer) watch(ctx context.Context, after int64, onEvent func(string, int64)) error {
	for {
		err := a.watchOnce(ctx, after, func(name string, revision int64) {
			after = revision
			onEvent(name, revision)
		})
		if !errors.Is(err, io.EOF) {
			return err
		}
	}
}

func (a *apiServer) watchOnce(ctx context.Context, after int64, onEvent func(string, int64)) error {
	response, err := a.send(ctx, http.MethodGet, fmt.Sprint(configMaps, "?watch=true&resourceVersion=", after), "")
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return errors.New(response.Status)
	}
	for events := json.NewDecoder(response.Body); ; {
		var event struct {
			Type   string
			Object struct {
				Metadata metadata
				Message  string
			}
		}
		if err := events.Decode(&event); err != nil {
			return err
		}
		if event.Type != "ADDED" {
			return fmt.Errorf("an event of the type %s: %s", event.Type, event.Object.Message)
		}
		onEvent(event.Object.Metadata.Name, event.Object.Metadata.Revision)
	}
}
