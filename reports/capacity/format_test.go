package capacity

import "testing"

func TestFiguresAreRoundedForPeople(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ got, want string }{
		{formatLoad(30e6, 1.1573), "34.7 MB/s"},
		{formatTimeToGrow(1.01, 0.05), "less than a month"},
		{formatTimeToGrow(1.05, 0.05), "1 month"},
		{formatTimeToGrow(2, 0.05), "14 months"},
		{formatTimeToGrow(30, 0.05), "6 years"},
		{formatTimeToGrow(4272.46, 0.05), "over 10 years"},
	} {
		if c.got != c.want {
			t.Errorf("got %q, want %q", c.got, c.want)
		}
	}
}
