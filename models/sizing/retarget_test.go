package sizing

import "testing"

func TestRackNamesThatNeedQuotesAreKept(t *testing.T) {
	t.Parallel()
	if got, want := formatRacks([]string{"_a", "b"}), `["_a", b]`; got != want {
		t.Errorf("racks are written as %s, want %s", got, want)
	}
}
