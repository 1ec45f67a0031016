package cluster

import (
	"bytes"
	"fmt"
	"os"
	"strings"
)

// An ownerProcess identifies the process that started a cluster. It is stored in a label on all of the
// cluster's resources, so that orphaned resources can be distinguished from those in use.
type ownerProcess struct {
	host           string // name of the owner's host; only processes on the current host can be checked for liveness
	bootID         string // the kernel's boot ID, which changes whenever the host reboots
	pid            string
	startTimeTicks string // process start time in clock ticks; guards against PID reuse
}

func currentOwnerProcess() (ownerProcess, error) {
	host, err := os.Hostname()
	if err != nil {
		return ownerProcess{}, fmt.Errorf("cannot get the host name: %w", err)
	}
	pid := fmt.Sprint(os.Getpid())
	return ownerProcess{host: host, bootID: readBootID(), pid: pid, startTimeTicks: processStartTime(pid)}, nil
}

// String returns the owner in the form that is stored in the label.
func (o ownerProcess) String() string {
	return strings.Join([]string{o.host, o.bootID, o.pid, o.startTimeTicks}, " ")
}

func parseOwnerLabel(text string) (ownerProcess, bool) {
	parts := strings.Split(text, " ")
	if len(parts) != 4 {
		return ownerProcess{}, false
	}
	return ownerProcess{host: parts[0], bootID: parts[1], pid: parts[2], startTimeTicks: parts[3]}, true
}

// hasExited reports whether the owning process is known to have exited.
func (o ownerProcess) hasExited() bool {
	current, err := currentOwnerProcess()
	if err != nil || current.host != o.host {
		return false
	}
	if current.bootID != o.bootID {
		return true
	}
	if current.bootID == "" { // Assume that the owner is alive, because that cannot be checked without /proc.
		return false
	}
	return processStartTime(o.pid) != o.startTimeTicks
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
