package way

import (
	"bytes"
	"encoding/gob"
	"regexp"
	"slices"
	"testing"
	"time"
)

func TestEveryWayIsStoredUnderItsOwnName(t *testing.T) {
	t.Parallel()
	for _, w := range All {
		var stored bytes.Buffer
		if err := gob.NewEncoder(&stored).Encode(Count{Way: w}); err != nil {
			t.Fatal(err)
		}
		if !regexp.MustCompile(`^[a-z]+(_[a-z]+)*$`).MatchString(w.String()) ||
			!bytes.Contains(stored.Bytes(), []byte(w.String())) {
			t.Errorf("way %d has the name %q and is stored as %q", w, w, stored.Bytes())
		}
		var got Count
		if err := gob.NewDecoder(&stored).Decode(&got); err != nil || got.Way != w {
			t.Errorf("%s is read as %s: %v", w, got.Way, err)
		}
	}
	if err := new(Way).UnmarshalBinary([]byte("unknown")); err == nil {
		t.Error("the name unknown was accepted")
	}
}

func TestRoundedCountsAddUpAndKeepTheFirstTime(t *testing.T) {
	t.Parallel()
	c := Of(ZombieLeader, 0.25, 9*time.Second)
	c.Merge(Counts{
		{DiskLoss, "", 0.5, 0},
		{ZombieLeader, "", 0.25, time.Second},
		{MachineLoss, "", 0.5, 0},
		{FullBuffer, "", 0, 0},
	})
	want := Counts{{ZombieLeader, "", 3, time.Second}, {DiskLoss, "", 4, 0}, {MachineLoss, "", 3, 0}}
	if got := c.RoundedTo(10); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
