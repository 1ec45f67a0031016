package cluster

import (
	"bytes"
	"fmt"
	"os"
	"strings"
)

// An owner identifies the process that started a cluster. It is stored in a label on all of the
// cluster's resources, so that orphaned resources can be distinguished from those in use.
type owner struct {
	host      string // host name; processes on other hosts cannot be checked
	bootID    string // changes whenever the host reboots
	pid       string
	startTime string // process start time in clock ticks; guards against PID reuse
}

// currentOwner returns the identity of the current process.
func currentOwner() (owner, error) {
	host, err := os.Hostname()
	if err != nil {
		return owner{}, fmt.Errorf("this machine's name cannot be had: %w", err)
	}
	pid := fmt.Sprint(os.Getpid())
	return owner{host: host, bootID: readBootID(), pid: pid, startTime: processStartTime(pid)}, nil
}

// String returns the owner in the form that is stored in the label.
func (o owner) String() string {
	return strings.Join([]string{o.host, o.bootID, o.pid, o.startTime}, " ")
}

// parseOwner parses an owner label written by owner.String.
func parseOwner(text string) (owner, bool) {
	parts := strings.Split(text, " ")
	if len(parts) != 4 {
		return owner{}, false
	}
	return owner{host: parts[0], bootID: parts[1], pid: parts[2], startTime: parts[3]}, true
}

// hasExited reports whether the owning process is known to have exited.
func (o owner) hasExited() bool {
	current, err := currentOwner()
	if err != nil || current.host != o.host {
		return false
	}
	if current.bootID != o.bootID {
		return true
	}
	if current.bootID == "" { // without /proc, the process cannot be checked
		return false
	}
	return processStartTime(o.pid) != o.startTime
}

// readBootID returns the kernel's boot ID, which changes on every boot. It returns "" on systems
// without /proc.
func readBootID() string {
	text, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	if err != nil {
		return ""
	}
	return string(bytes.TrimSpace(text))
}

// processStartTime returns a process's start time in clock ticks since boot. This is field 22 of
// /proc/PID/stat (proc(5)); fields are counted from the end of the command name, which may contain
// spaces. It returns "" if the process does not exist or is a zombie.
func processStartTime(pid string) string {
	text, err := os.ReadFile("/proc/" + pid + "/stat")
	if err != nil {
		return ""
	}
	fields := strings.Fields(string(text[bytes.LastIndexByte(text, ')')+1:]))
	const state, start = 0, 19
	if len(fields) <= start || fields[state] == "Z" {
		return ""
	}
	return fields[start]
}
