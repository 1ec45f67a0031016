package cluster

import (
	"errors"
	"fmt"
	"os"
	"runtime"

	"golang.org/x/sys/unix"

	"github.com/kafkasim/kafkasim/sim/bug"
)

// within does work in the node's network namespace: a socket that it opens belongs
// there for good.
func (n *Node) within(work func() error) error {
	if n.podPID == 0 {
		return errors.New("that takes root, on the machine on which the container engine runs")
	}
	space, err := os.Open(fmt.Sprintf("/proc/%d/ns/net", n.podPID))
	if err != nil {
		return err
	}
	defer func() { _ = space.Close() }()
	done := make(chan error)
	go func() {
		runtime.LockOSThread() // never unlocked: the thread is in another namespace now, and ends with this function
		err := os.NewSyscallError("setns", unix.Setns(int(space.Fd()), unix.CLONE_NEWNET))
		if err == nil {
			err = bug.Catch(work)
		}
		done <- err
	}()
	return <-done
}

// taken is how many bytes of a volume are in use.
func taken(path string) (int64, error) {
	var volume unix.Statfs_t
	if err := unix.Statfs(path, &volume); err != nil {
		return 0, os.NewSyscallError("statfs", err)
	}
	return int64(volume.Blocks-volume.Bfree) * volume.Bsize, nil
}
