package windows

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
)

func TestSkipNamesTheLargerBacklog(t *testing.T) {
	t.Parallel()
	for _, c := range [][2]float64{{0, 700}, {700, 0}} {
		skip := skipForBacklog(result.SkipProducerBacklog, "Producer p", c[0], c[1])
		if !strings.Contains(skip.Words, "700") {
			t.Errorf("backlogs of %v: %s", c, skip.Words)
		}
	}
}
