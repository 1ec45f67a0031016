package render

import (
	"syscall"
	"time"
)

func cpuTime() time.Duration {
	var usage syscall.Rusage
	process, _ := syscall.GetCurrentProcess() // Neither call fails for the current process.
	_ = syscall.GetProcessTimes(process, &usage.CreationTime, &usage.ExitTime, &usage.KernelTime, &usage.UserTime)
	ticks := func(t syscall.Filetime) int64 { return int64(t.HighDateTime)<<32 | int64(t.LowDateTime) }
	return time.Duration(ticks(usage.KernelTime)+ticks(usage.UserTime)) * 100 * time.Nanosecond
}
