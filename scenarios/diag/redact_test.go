package diag

import "testing"

// A byte order mark must not shift the columns of the first line, which would expose the end of a secret.
func TestRedactYAMLIgnoresByteOrderMark(t *testing.T) {
	t.Parallel()
	const want = `{ssl.key.password: "` + RedactedPlaceholder + `", acks: all}`
	for _, mark := range []string{"", "\uFEFF"} {
		if got := RedactYAML(mark + "{ssl.key.password: hunter2, acks: all}"); got != want {
			t.Errorf("with the mark %q: got %s, want %s", mark, got, want)
		}
	}
}
