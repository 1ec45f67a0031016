package cluster

import (
	"errors"
	"fmt"
	"os"
	"runtime"

	"golang.org/x/sys/unix"

	"github.com/kafkasim/kafkasim/sim/bug"
)

// runInNetNamespace runs work in the node's network namespace. Sockets that work opens stay in that
// namespace after it returns.
func (n *Node) runInNetNamespace(work func() error) error {
	if n.sidecarPID == 0 {
		return errors.New("this requires root on the host of the container engine")
	}
	namespace, err := os.Open(fmt.Sprintf("/proc/%d/ns/net", n.sidecarPID))
	if err != nil {
		return err
	}
	defer func() { _ = namespace.Close() }()
	done := make(chan error)
	go func() {
		// Never unlock the thread, so that it exits instead of being reused in the wrong namespace.
		runtime.LockOSThread()
		err := os.NewSyscallError("setns", unix.Setns(int(namespace.Fd()), unix.CLONE_NEWNET))
		if err == nil {
			err = bug.Catch(work)
		}
		done <- err
	}()
	return <-done
}

// volumeUsedBytes returns the number of bytes in use on the file system that contains path.
func volumeUsedBytes(path string) (int64, error) {
	var volume unix.Statfs_t
	if err := unix.Statfs(path, &volume); err != nil {
		return 0, os.NewSyscallError("statfs", err)
	}
	return int64(volume.Blocks-volume.Bfree) * volume.Bsize, nil
}
