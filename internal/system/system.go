//go:build !windows

package system

import (
	"errors"
	"os"
	"os/exec"
	"syscall"
	"time"
)

// The signals that pause and resume a process.
const (
	SIGSTOP = syscall.SIGSTOP
	SIGCONT = syscall.SIGCONT
)

// CPUTime returns the user and system time of this process.
func CPUTime() time.Duration {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage) // It fails only with invalid arguments.
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// HasExited reports whether there is certainly no process with the ID.
func HasExited(pid int) bool { return errors.Is(syscall.Kill(pid, 0), syscall.ESRCH) }

// UseOwnProcessGroup keeps a terminal's interrupt from reaching a command. The end of the command's context kills its
// children too.
func UseOwnProcessGroup(c *exec.Cmd) {
	c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	c.Cancel = func() error {
		err := syscall.Kill(-c.Process.Pid, syscall.SIGKILL)
		if errors.Is(err, syscall.ESRCH) {
			return os.ErrProcessDone
		}
		return err
	}
}

// TryLock takes an exclusive lock until the file is closed. It returns false if another process holds the lock.
func TryLock(file *os.File) (bool, error) {
	err := syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	if errors.Is(err, syscall.EWOULDBLOCK) || errors.Is(err, syscall.EINTR) {
		return false, nil
	}
	return err == nil, err
}

// SetTCPOption sets an option of a socket.
func SetTCPOption(socket uintptr, option int, value string) error {
	return syscall.SetsockoptString(int(socket), syscall.IPPROTO_TCP, option, value)
}
