package cluster

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// makeCertificates creates a CA, the certificate "member" for all members and most clients, and the certificate
// "client", which has no common name. It returns the clients' settings.
func makeCertificates(dir string) (*tls.Config, error) {
	if err := issue(dir, "ca", "/CN=ca", "-addext", "keyUsage=critical,keyCertSign"); err != nil {
		return nil, err
	}
	// Members check a peer's source address, which is 127.0.0.1, against its certificate.
	for name, subject := range map[string]string{"member": "/CN=member", "client": "/O=clients"} {
		err := issue(dir, name, subject, "-CA", "ca.crt", "-CAkey", "ca.key", "-extensions", "usr_cert",
			"-addext", "subjectAltName=IP:127.0.0.1,IP:"+host.String())
		if err != nil {
			return nil, err
		}
	}
	return LoadCertificates(dir, "member")
}

// LoadCertificates returns the clients' settings from the directory of a cluster.
func LoadCertificates(dir, name string) (*tls.Config, error) {
	pair, err := tls.LoadX509KeyPair(filepath.Join(dir, name+".crt"), filepath.Join(dir, name+".key"))
	if err != nil {
		return nil, err
	}
	ca, err := os.ReadFile(filepath.Join(dir, "ca.crt"))
	if err != nil {
		return nil, err
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(ca)
	return &tls.Config{RootCAs: roots, Certificates: []tls.Certificate{pair}}, nil
}

func issue(dir, name, subject string, options ...string) error {
	arguments := strings.Fields("req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2")
	arguments = append(arguments, "-subj", subject, "-keyout", name+".key", "-out", name+".crt")
	cmd := exec.Command("openssl", append(arguments, options...)...)
	cmd.Dir = dir
	if output, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("create %s.crt: %w: %s", name, err, output)
	}
	return nil
}

func tlsFlags(dir string) (flags []string) {
	for _, prefix := range []string{"--", "--peer-"} {
		flags = append(flags,
			prefix+"cert-file", filepath.Join(dir, "member.crt"),
			prefix+"key-file", filepath.Join(dir, "member.key"),
			prefix+"trusted-ca-file", filepath.Join(dir, "ca.crt"),
			prefix+"client-cert-auth")
	}
	return flags
}
