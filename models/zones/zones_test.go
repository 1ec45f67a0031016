package zones

import (
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func rackLoss(rack string, at, duration time.Duration) scenario.Fault {
	return scenario.Fault{
		Kind:     scenario.RackLoss,
		Target:   scenario.Target{Kind: scenario.TargetRack, Rack: rack},
		At:       at,
		Duration: duration,
	}
}

// threeZoneSpec returns a scenario with a producer of 4 instances and a group of 9 members.
func threeZoneSpec(faults ...scenario.Fault) *scenario.Spec {
	all := []string{"a", "b", "c"}
	return &scenario.Spec{
		Topics: []scenario.Topic{{}}, Faults: faults,
		Producers: []scenario.Producer{{Name: "app", Instances: 4, Zones: all}},
		Groups:    []scenario.Group{{Name: "readers", Members: 9, Zones: all}},
	}
}

func TestPodsAreDownWhileTheirZoneIs(t *testing.T) {
	t.Parallel()
	d := ForGroup(threeZoneSpec(rackLoss("b", 10, 20), rackLoss("b", 20, 100)), 0)
	if got := d.PodsLostTo(0); !slices.Equal(got, []int{1, 4, 7}) {
		t.Errorf("the first fault takes down the pods %v", got)
	}
	if got := d.PodsLostTo(1); got != nil {
		t.Errorf("a fault that hits a zone that is down takes down the pods %v", got)
	}
	if d.OutageOf(1, 9) != nil || d.OutageOf(1, 10) == nil || d.OutageOf(1, 30) != nil || d.OutageOf(0, 15) != nil {
		t.Errorf("wrong outages: %+v", d.Outages())
	}
}

func TestNewPodsAreSpreadOverSurvivingZones(t *testing.T) {
	t.Parallel()
	d := ForGroup(threeZoneSpec(rackLoss("b", 10, 20)), 0)
	for pod := 3; pod < 9; pod++ {
		d.PlacePod(pod, 15)
	}
	if want := []string{"a", "b", "c", "a", "c", "c", "a", "a", "c"}; !slices.Equal(d.zoneByPod, want) {
		t.Errorf("zones %v, want %v", d.zoneByPod, want)
	}
	d.PlacePod(4, 40)
	if d.zoneByPod[4] != "b" {
		t.Errorf("after the outage, pod 4 starts in zone %s", d.zoneByPod[4])
	}
}

func TestRackOfAnotherClusterLeavesClientsAlone(t *testing.T) {
	t.Parallel()
	spec := threeZoneSpec(rackLoss("a", 0, scenario.Forever))
	spec.Faults[0].Target.Cluster = 1
	if ForGroup(spec, 0) != nil || ForProducer(spec, 0) != nil || StopsAnyProducer(spec) {
		t.Error("the clients of the first cluster are affected")
	}
}

func TestDescribe(t *testing.T) {
	t.Parallel()
	spec := threeZoneSpec(rackLoss("a", 0, 1), rackLoss("b", 5, 1))
	golden.NewMessages(t).Check(t, "two rack losses", Describe(spec))
	if got := Describe(threeZoneSpec()); got != "" {
		t.Errorf("without a rack loss: %q", got)
	}
}
