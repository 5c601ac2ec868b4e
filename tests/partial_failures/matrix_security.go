package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// With TLS, the clients log in as this user. Their certificate names no user, which the JSON API requires.
const clientUser, clientPassword = "client", "password"

// secured returns the same fault in a cluster with mutual TLS and authentication.
func secured(f fault) fault {
	f.name, f.description, f.secure = f.name+"-tls", f.description+", with mutual TLS and authentication", true
	return f
}

// enableAuthentication makes the suite's own clients administrators, through the common name of their certificate.
func enableAuthentication(r *run) error {
	ctx, admin := r.ctx, r.admin
	steps := []func() (any, error){
		func() (any, error) { return admin.RoleAdd(ctx, clientUser) },
		func() (any, error) {
			return admin.RoleGrantPermission(ctx, clientUser, "/", "0", clientv3.PermissionType(clientv3.PermReadWrite))
		},
	}
	for user, role := range map[string]string{"root": "root", "member": "root", clientUser: clientUser} {
		steps = append(steps,
			func() (any, error) { return admin.UserAdd(ctx, user, clientPassword) },
			func() (any, error) { return admin.UserGrantRole(ctx, user, role) })
	}
	for _, step := range append(steps, func() (any, error) { return admin.AuthEnable(ctx) }) {
		err := retry(ctx, func(context.Context) error {
			if _, err := step(); !errors.Is(err, rpctypes.ErrRoleAlreadyExist) && !errors.Is(err, rpctypes.ErrUserAlreadyExist) {
				return err
			}
			return nil
		})
		if err != nil {
			return fmt.Errorf("enable authentication: %w", err)
		}
	}
	return nil
}

// credentials returns the settings for clients in other processes, by the names of etcdctl's flags.
func (m *matrixRun) credentials() map[string]string {
	if !m.fault.secure {
		return nil
	}
	return map[string]string{
		"cacert":   filepath.Join(m.cluster.Dir(), "ca.crt"),
		"cert":     filepath.Join(m.cluster.Dir(), "client.crt"),
		"key":      filepath.Join(m.cluster.Dir(), "client.key"),
		"user":     clientUser,
		"password": clientPassword,
	}
}
