package format

import "testing"

func TestUpperBoundIsNeverRoundedDown(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		value      float64
		unit, want string
	}{
		{0, "records", "0"},
		{1200, "records", "1,200"},
		{1201, "records", "1,300"},
		{11.2e6, "records", "12 million"},
		{9.21, "s", "9.3 s"},
		{610, "s", "11 min"},
	} {
		if got := UpperBound(c.value, c.unit); got != c.want {
			t.Errorf("UpperBound(%v, %s) = %q, want %q", c.value, c.unit, got, c.want)
		}
	}
}
