package cluster

import (
	"errors"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"
)

// A DiskKind says what is mounted for each member's data.
type DiskKind int

const (
	PlainDisk   DiskKind = iota
	DelayedDisk          // FUSE, for DelaySyncs and DelayReads
	SmallDisk            // tmpfs, for Fill
)

// Forever is a delay that lasts until it is changed.
const Forever = 24 * time.Hour

// A Disk injects faults below the system calls, so they hit Quorate and etcd alike. This process must not open
// its files: if it exited with one open, it would wait for its own FUSE server forever.
type Disk struct {
	fuse.RawFileSystem
	dir                  string
	kind                 DiskKind
	server               *fuse.Server
	files                sync.Map // the node IDs of all that were opened
	syncDelay, readDelay atomic.Int64
	Reads, WaitingReads  atomic.Int64
}

func mountDisk(dir string, kind DiskKind) (d *Disk, err error) {
	d = &Disk{dir: dir, kind: kind}
	if err := os.Mkdir(dir, 0o700); err != nil {
		return nil, err
	}
	switch kind {
	case SmallDisk:
		err = syscall.Mount("tmpfs", dir, "tmpfs", 0, "size=400m")
	case DelayedDisk:
		err = d.mountFUSE()
	}
	return d, err
}

func (d *Disk) backingDir() string { return d.dir + ".backing" }

func (d *Disk) mountFUSE() error {
	if err := os.Mkdir(d.backingDir(), 0o700); err != nil {
		return err
	}
	root, err := fs.NewLoopbackRoot(d.backingDir())
	if err != nil {
		return err
	}
	d.RawFileSystem = fs.NewNodeFS(root, &fs.Options{})
	options := &fuse.MountOptions{DirectMountStrict: true, DisableXAttrs: true, DisabledCapabilities: fuse.CAP_PASSTHROUGH}
	if d.server, err = fuse.NewServer(d, d.dir, options); err != nil {
		return err
	}
	go d.server.Serve()
	return d.server.WaitMount()
}

func (d *Disk) DelaySyncs(delay time.Duration) { d.syncDelay.Store(int64(delay)) }

// DelayReads first drops the files from the page cache.
func (d *Disk) DelayReads(delay time.Duration) {
	for node := range d.files.Range {
		d.server.InodeNotify(node.(uint64), 0, -1)
	}
	d.readDelay.Store(int64(delay))
}

// Fill takes all but 8 MiB of the free space, as another program might.
func (d *Disk) Fill() error {
	var stat syscall.Statfs_t
	if err := syscall.Statfs(d.dir, &stat); err != nil {
		return err
	}
	file, err := os.Create(d.filler())
	if err != nil {
		return err
	}
	defer file.Close()
	return syscall.Fallocate(int(file.Fd()), 0, 0, int64(stat.Bavail)*stat.Bsize-8<<20)
}

func (d *Disk) filler() string { return filepath.Join(d.dir, "filler") }

func (d *Disk) heal() {
	d.syncDelay.Store(0)
	d.readDelay.Store(0)
	_ = os.Remove(d.filler()) // most disks have none
}

func (d *Disk) remove() (err error) {
	if d.kind != PlainDisk {
		err = syscall.Unmount(d.dir, syscall.MNT_DETACH)
	}
	return errors.Join(err, os.RemoveAll(d.dir), os.RemoveAll(d.backingDir()))
}

// await blocks its thread. If Go's network poller woke it instead, that thread would go on to block in a read of
// /dev/fuse, and nothing would poll the relays for up to 10 ms.
func await(delay *atomic.Int64) {
	for begin := time.Now(); time.Since(begin) < time.Duration(delay.Load()); {
		pause := syscall.NsecToTimespec(int64(min(time.Duration(delay.Load())-time.Since(begin), 10*time.Millisecond)))
		_ = syscall.Nanosleep(&pause, nil) // the loop checks the time
	}
}

// The buffers of FUSE are not aligned for O_DIRECT. For O_SYNC and O_DSYNC, the kernel calls Fsync.
func (d *Disk) Create(cancel <-chan struct{}, in *fuse.CreateIn, name string, out *fuse.CreateOut) fuse.Status {
	in.Flags &^= syscall.O_DIRECT | syscall.O_SYNC
	defer func() { d.files.Store(out.NodeId, true) }()
	return d.RawFileSystem.Create(cancel, in, name, out)
}

func (d *Disk) Open(cancel <-chan struct{}, in *fuse.OpenIn, out *fuse.OpenOut) fuse.Status {
	in.Flags &^= syscall.O_DIRECT | syscall.O_SYNC
	d.files.Store(in.NodeId, true)
	return d.RawFileSystem.Open(cancel, in, out)
}

// Fsync does not reach the real disk, where other tests would add stalls of their own. No scenario cuts the power.
func (d *Disk) Fsync(<-chan struct{}, *fuse.FsyncIn) fuse.Status {
	await(&d.syncDelay)
	return fuse.OK
}

func (d *Disk) Read(cancel <-chan struct{}, in *fuse.ReadIn, buffer []byte) (fuse.ReadResult, fuse.Status) {
	d.Reads.Add(1)
	d.WaitingReads.Add(1)
	await(&d.readDelay)
	d.WaitingReads.Add(-1)
	return d.RawFileSystem.Read(cancel, in, buffer)
}
