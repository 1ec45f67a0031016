package main

import (
	"fmt"
	"os"
	"testing"

	"golang.org/x/sys/unix"
)

// Output to a closed terminal is discarded, so that the run can end as it does after Ctrl-C. The
// test uses a Linux pseudoterminal pair; see pts(4).
func TestWriteToClosedTerminalIsNotAnError(t *testing.T) {
	t.Parallel()
	ptmx, err := os.OpenFile("/dev/ptmx", os.O_RDWR, 0)
	if err != nil {
		t.Skip("there are no terminals here: ", err)
	}
	if err := unix.IoctlSetPointerInt(int(ptmx.Fd()), unix.TIOCSPTLCK, 0); err != nil {
		t.Fatal(err)
	}
	n, err := unix.IoctlGetInt(int(ptmx.Fd()), unix.TIOCGPTN)
	if err != nil {
		t.Fatal(err)
	}
	pts, err := os.OpenFile(fmt.Sprintf("/dev/pts/%d", n), os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = pts.Close() }()
	if err := ptmx.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := pts.WriteString("nobody reads this"); err == nil {
		t.Fatal("a closed terminal takes words")
	}
	w := stickyErrorWriter{dest: pts}
	if n, err := w.Write([]byte("Lost")); n != 4 || err != nil || w.firstError() != nil {
		t.Errorf("%d, %v, %v", n, err, w.firstError())
	}
}
