package textfile

import "testing"

func TestEncodingsAndLineEndings(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, source, normalized, lines, decoded string }{
		{"UTF-8", "é\n", "é\n", "é\n", "é\n"},
		{"UTF-8 with a mark", "\xef\xbb\xbfé\r\n", "é\r\n", "é\n", "é\n"},
		{"UTF-16 LE", "\xff\xfe\xe9\x00\r\x00\n\x00", "é\r\n", "é\n", "é\n"},
		{"UTF-16 BE with a surrogate pair and a stray byte", "\xfe\xff\xd8\x34\xdd\x1e\x00", "𝄞", "𝄞", "𝄞"},
		{"carriage returns", "a\rb\r", "a\nb\n", "a\nb\n", "a\nb\n"},
		{"mixed line endings", "a\rb\n", "a\rb\n", "a\rb\n", "a\nb\n"},
		{"Latin-1", "1\xa0000", "1\xa0000", "1\xa0000", "1\u00a0000"},
	} {
		got := [3]string{string(Normalize([]byte(c.source))), NormalizeLines(c.source), Decode([]byte(c.source))}
		if want := [3]string{c.normalized, c.lines, c.decoded}; got != want {
			t.Errorf("%s: got %q, want %q", c.name, got, want)
		}
	}
}
