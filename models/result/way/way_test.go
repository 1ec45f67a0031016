package way_test

import (
	"bytes"
	"encoding/gob"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/result/way"
)

func TestEveryWayIsStoredUnderItsOwnName(t *testing.T) {
	t.Parallel()
	for _, w := range way.All {
		var stored bytes.Buffer
		if err := gob.NewEncoder(&stored).Encode(way.Count{Way: w}); err != nil {
			t.Fatal(err)
		}
		if !regexp.MustCompile(`^[a-z]+(_[a-z]+)*$`).MatchString(w.String()) ||
			!bytes.Contains(stored.Bytes(), []byte(w.String())) {
			t.Errorf("way %d has the name %q and is stored as %q", w, w, stored.Bytes())
		}
		var got way.Count
		if err := gob.NewDecoder(&stored).Decode(&got); err != nil || got.Way != w {
			t.Errorf("%s is read as %s: %v", w, got.Way, err)
		}
	}
	if err := new(way.Way).UnmarshalBinary([]byte("unknown")); err == nil {
		t.Error("the name unknown was accepted")
	}
}

func TestRoundedCountsAddUpAndKeepTheFirstTime(t *testing.T) {
	t.Parallel()
	c := way.Of(way.ZombieLeader, 0.25, 9*time.Second)
	c.Merge(way.Counts{
		{way.DiskLoss, "", 0.5, 0},
		{way.ZombieLeader, "", 0.25, time.Second},
		{way.MachineLoss, "", 0.5, 0},
		{way.FullBuffer, "", 0, 0},
	})
	want := way.Counts{{way.ZombieLeader, "", 3, time.Second}, {way.DiskLoss, "", 4, 0}, {way.MachineLoss, "", 3, 0}}
	if got := c.RoundedTo(10); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
