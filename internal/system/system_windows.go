package system

import (
	"errors"
	"os"
	"os/exec"
	"syscall"
	"time"
)

// Windows cannot pause a process with a signal, so sending these fails.
const (
	SIGSTOP = syscall.Signal(-1)
	SIGCONT = syscall.Signal(-2)
)

// CPUTime returns the user and system time of this process.
func CPUTime() time.Duration {
	var usage syscall.Rusage
	process, _ := syscall.GetCurrentProcess() // Neither call fails for the current process.
	_ = syscall.GetProcessTimes(process, &usage.CreationTime, &usage.ExitTime, &usage.KernelTime, &usage.UserTime)
	ticks := func(t syscall.Filetime) int64 { return int64(t.HighDateTime)<<32 | int64(t.LowDateTime) }
	return time.Duration(ticks(usage.KernelTime)+ticks(usage.UserTime)) * 100 * time.Nanosecond
}

// HasExited is never certain on Windows.
func HasExited(int) bool { return false }

// UseOwnProcessGroup keeps a console's interrupt from reaching a command.
func UseOwnProcessGroup(c *exec.Cmd) {
	c.SysProcAttr = &syscall.SysProcAttr{CreationFlags: syscall.CREATE_NEW_PROCESS_GROUP}
}

// TryLock is not supported on Windows.
func TryLock(*os.File) (bool, error) { return false, errors.ErrUnsupported }

// SetTCPOption is not supported on Windows.
func SetTCPOption(uintptr, int, string) error { return errors.ErrUnsupported }
