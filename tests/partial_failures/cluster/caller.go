package cluster

import (
	"encoding/binary"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"time"
)

// socketOwners is the last scan of the members' descriptors. One scan serves all connections that have waited for it,
// so a burst of reconnects cannot keep the relays busy until the callers time out.
type socketOwners struct {
	mutex   sync.Mutex
	scanned time.Time
	members map[string]*Member
}

// findCaller returns the member that has opened the connection, or nil. All members connect from one address, and TLS
// hides their headers, so it looks for the process that has the socket.
func (c *Cluster) findCaller(conn net.Conn) *Member {
	accepted := time.Now()
	inode, err := findInode(conn.RemoteAddr().(*net.TCPAddr), conn.LocalAddr().(*net.TCPAddr))
	if err != nil {
		return nil
	}
	owners := &c.socketOwners
	owners.mutex.Lock()
	defer owners.mutex.Unlock()
	if owners.scanned.Before(accepted) {
		owners.scanned, owners.members = time.Now(), map[string]*Member{}
		for _, member := range c.Members {
			files, _ := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", member.pid.Load()))
			for _, file := range files {
				target, _ := os.Readlink(file)
				owners.members[target] = member
			}
		}
	}
	return owners.members[fmt.Sprintf("socket:[%d]", inode)]
}

// findInode asks the kernel for one socket; see sock_diag(7). /proc/net/tcp would list all sockets of the machine.
func findInode(from, to *net.TCPAddr) (uint32, error) {
	const sockDiagByFamily, inodeOffset = 20, syscall.NLMSG_HDRLEN + 68
	request := struct {
		Header                 syscall.NlMsghdr
		Family, Protocol, _, _ uint8
		States                 uint32
		FromPort, ToPort       [2]byte
		From, To               [16]byte
		Interface              uint32
		Cookie                 int64
	}{Family: syscall.AF_INET, Protocol: syscall.IPPROTO_TCP, Cookie: -1}
	request.Header = syscall.NlMsghdr{Len: uint32(binary.Size(request)), Type: sockDiagByFamily, Flags: syscall.NLM_F_REQUEST}
	binary.BigEndian.PutUint16(request.FromPort[:], uint16(from.Port))
	binary.BigEndian.PutUint16(request.ToPort[:], uint16(to.Port))
	copy(request.From[:], from.IP.To4())
	copy(request.To[:], to.IP.To4())

	fd, err := syscall.Socket(syscall.AF_NETLINK, syscall.SOCK_DGRAM|syscall.SOCK_CLOEXEC, syscall.NETLINK_INET_DIAG)
	if err != nil {
		return 0, err
	}
	kernel := os.NewFile(uintptr(fd), "sock_diag")
	defer kernel.Close()
	if err := binary.Write(kernel, binary.NativeEndian, request); err != nil {
		return 0, err
	}
	response := make([]byte, 1024)
	if _, err := kernel.Read(response); err != nil {
		return 0, err
	}
	if binary.NativeEndian.Uint16(response[4:]) != sockDiagByFamily {
		return 0, os.ErrNotExist
	}
	return binary.NativeEndian.Uint32(response[inodeOffset:]), nil
}
