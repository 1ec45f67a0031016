package planpage

import (
	"fmt"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
)

func TestFiguresAreRoundedForPeople(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	if got, want := formatLoad(30e6, 1.1573), "34.7 MB/s"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	for _, factor := range []float64{1.01, 1.05, 2, 30, 4272.46} {
		messages.Check(t, fmt.Sprint("growth by ", factor), formatTimeToGrow(factor, 0.05))
	}
}
