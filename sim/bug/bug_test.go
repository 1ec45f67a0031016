package bug_test

import (
	"errors"
	"regexp"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/sim/bug"
)

func readPastTheEnd(values []int) int { return values[len(values)] }

func TestGoroutinePanicReachesCallerWithLocation(t *testing.T) {
	finished := false
	err := bug.Catch(func() error {
		var group bug.WaitGroup
		group.Go(func() { readPastTheEnd(nil) })
		group.Go(func() { finished = true })
		group.Wait()
		return nil
	})
	found, ok := errors.AsType[*bug.Error](err)
	if !ok || !finished {
		t.Fatalf("error %v; the other goroutine finished: %v", err, finished)
	}
	if !regexp.MustCompile(`^runtime error: index out of range.* \(bug/bug_test\.go:12\)$`).MatchString(found.Summary) {
		t.Errorf("summary %q", found.Summary)
	}
	if !strings.Contains(found.Details, "readPastTheEnd") {
		t.Errorf("the stack trace lacks the function that panicked:\n%s", found.Details)
	}
}

func TestCatchReturnsOrdinaryErrorUnchanged(t *testing.T) {
	ordinary := errors.New("no such file")
	err := bug.Catch(func() error { return ordinary })
	if _, isBug := errors.AsType[*bug.Error](err); isBug || !errors.Is(err, ordinary) {
		t.Errorf("got %v", err)
	}
}
