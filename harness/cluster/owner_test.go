package cluster

import (
	"context"
	"os/exec"
	"strconv"
	"testing"
	"time"
)

func TestOwnerHasExitedOnlyForDeadProcesses(t *testing.T) {
	t.Parallel()
	current, err := currentOwnerProcess()
	if err != nil {
		t.Fatal(err)
	}
	if current.bootID == "" {
		t.Skip("this system has no /proc to tell processes apart")
	}
	if current.hasExited() {
		t.Error("this process is gone, it says of itself")
	}
	child := exec.CommandContext(t.Context(), "sleep", "60")
	if err := child.Start(); err != nil {
		t.Fatal(err)
	}
	pid := strconv.Itoa(child.Process.Pid)
	other := ownerProcess{host: current.host, bootID: current.bootID, pid: pid, startTimeTicks: processStartTime(pid)}
	if other.hasExited() {
		t.Error("a running process is gone")
	}
	remote := ownerProcess{host: current.host + "-other", bootID: "x", pid: "1", startTimeTicks: "1"}
	if remote.hasExited() {
		t.Error("another host's process is gone, though nothing is known of it")
	}
	if err := child.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	for deadline := time.Now().Add(10 * time.Second); !other.hasExited(); time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("a killed process that nobody waited for is not gone")
		}
	}
	_ = child.Wait() // Reap the child and ignore the error, which only reports that it was killed.
	if !other.hasExited() {
		t.Error("a process that has ended is not gone")
	}
	reusedPID := current
	reusedPID.startTimeTicks = "0"
	if !reusedPID.hasExited() {
		t.Error("a process whose id another has by now is not gone")
	}
	previousBoot := current
	previousBoot.bootID = "another"
	if !previousBoot.hasExited() {
		t.Error("a process from before the machine's last start is not gone")
	}
	read, ok := parseOwnerLabel(current.String())
	if !ok || read != current {
		t.Errorf("%+v is read back as %+v", current, read)
	}
}

func TestMachineLockBlocksSecondCaller(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	release, err := AcquireMachineLock(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	shortCtx, cancel := context.WithTimeout(t.Context(), 150*time.Millisecond)
	defer cancel()
	if _, err := AcquireMachineLock(shortCtx); err == nil {
		t.Fatal("two have the lock at the same time")
	}
	release()
	releaseAgain, err := AcquireMachineLock(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	releaseAgain()
}
