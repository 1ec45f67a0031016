package yamltree

import (
	"fmt"
	"strings"
	"testing"
)

// A file may have any number of nested block maps and lists. Only the number of entries without a
// value is limited.
func TestNestedValuesDoNotCountTowardEmptyValueLimit(t *testing.T) {
	t.Parallel()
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
		case wantRejected && (len(problems) != 1 || !strings.Contains(problems[0].Message, "more than 1000 keys and list entries have no value")):
			t.Errorf("%q: %v", entry, problems)
		case !wantRejected && (len(problems) > 0 || len(root.Items) != maxEmptyValues+1):
			t.Errorf("%q: %v", entry, problems)
		}
	}
}
