package yamltree

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
)

// A file may have any number of nested block maps and lists. Only the number of entries without a
// value is limited.
func TestNestedValuesDoNotCountTowardEmptyValueLimit(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for entry, wantRejected := range map[string]bool{
		"- metadata:\n    name: n%d\n":                            false,
		"- metadata: # a comment\n    # another\n    name: n%d\n": false,
		"- long-name-of-a-list:\n  - n%d\n":                       false,
		"-\n  name: n%d\n":                                        false,
		"- {metadata:\n  {name: n%d}}\n":                          false,
		"- [\n  n%d]\n":                                           false,
		"- metadata:\n  name: n%d\n":                              true,
		"- {metadata:, name: n%d}\n":                              true,
		"-\n- n%d\n":                                              true,
	} {
		var source strings.Builder
		for i := range maxEmptyValues + 1 {
			fmt.Fprintf(&source, entry, i)
		}
		root, problems := Read([]byte(source.String()), false)
		switch {
		case wantRejected && len(problems) != 1:
			t.Errorf("%q: %v", entry, problems)
		case wantRejected:
			messages.Check(t, entry, problems[0].Message)
		case !wantRejected && (len(problems) > 0 || len(root.Items) != maxEmptyValues+1):
			t.Errorf("%q: %v", entry, problems)
		}
	}
}
