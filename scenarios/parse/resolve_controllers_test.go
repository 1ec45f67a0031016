package parse

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
)

// scenarioWithCluster returns a minimal scenario with the given cluster and one topic.
func scenarioWithCluster(cluster string) string {
	return "scenario: s\nduration: 1 min\ncluster: " + cluster +
		"\ntopics:\n  - {name: t, partitions: 1, replication_factor: 1}\n"
}

// Controllers are spread over the racks regardless of the order of the broker list, unless the file
// places them explicitly.
func TestControllersAreSpreadOverRacks(t *testing.T) {
	t.Parallel()
	const byZone = "{brokers: [{rack: a}, {rack: a}, {rack: b}, {rack: b}, {rack: c}, {rack: c}], controllers: "
	for cluster, want := range map[string]string{
		byZone + "3}": "a b c",
		byZone + "5}": "a b c a b",
		// Without dedicated controllers, brokers 1, 3 and 5 are the KRaft voters.
		byZone + "0}":                                                  "a b c",
		byZone + "[{rack: b}, {}, {rack: b}]}":                         "b b b",
		"{brokers: 6, racks: [c, a, b], controllers: 3}":               "c a b",
		"{brokers: 2, controllers: 3}":                                 "  ",
		"{brokers: 4, controllers: 0}":                                 "  ",
		"{brokers: [{rack: a}, {rack: a}, {rack: b}], controllers: 0}": "a a b",
		// A third zone may have a controller and no broker.
		"{brokers: [{rack: a}, {rack: b}], racks: [a, b, w], controllers: [{}, {}, {rack: w}]}": "a b w",
		"{brokers: [{rack: a}, {rack: b}], controllers: [{rack: a}, {rack: b}, {rack: w}]}":     "a b w",
		"{brokers: 4, racks: [a, b], controllers: [{rack: a}, {rack: b}, {rack: w}]}":           "a b w",
		"{brokers: [{rack: a}, {rack: b}, {rack: b}], racks: [a, b, w], controllers: 3}":        "a b w",
		"{brokers: 2, racks: [a, b, w], controllers: 3}":                                        "a b w",
		"{brokers: 2, racks: 2, controllers: [{rack: 1}, {rack: 2}, {rack: 3}]}":                "1 2 3",
	} {
		c := mustParse(t, scenarioWithCluster(cluster)).Clusters[0]
		if got := strings.Join(c.VoterRacks(), " "); got != want {
			t.Errorf("%s: controllers in %q, want %q", cluster, got, want)
		}
	}
	c := mustParse(t, scenarioWithCluster(byZone+"0}")).Clusters[0]
	if got := c.VoterBrokerIndexes(); !slices.Equal(got, []int{0, 2, 4}) {
		t.Errorf("brokers %v vote, counted from 0", got)
	}
}

// A controller rack that is a misspelling of a broker's rack is an error rather than a new rack.
// Controllers cannot have racks if the brokers have none.
func TestRejectsInvalidControllerRacks(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, cluster := range []string{
		"{brokers: [{rack: Zone-A}, {rack: Zone-B}], controllers: [{rack: zone-a}]}",
		"{brokers: 3, controllers: [{rack: a}]}",
		"{brokers: 2, racks: [a, b, c]}",
	} {
		checkSingleProblem(t, messages, cluster, mustReject(t, scenarioWithCluster(cluster)))
	}
}

func TestExplicitDefaultControllerRacksKeepHash(t *testing.T) {
	t.Parallel()
	source := scenarioWithCluster("{brokers: 3, racks: [a, b, c], controllers: 3}")
	base := mustParse(t, source).SHA256
	if mustParse(t, source, "cluster.controllers=[{rack: a}, {}, {rack: c}]").SHA256 != base {
		t.Error("the places that controllers have anyway change the hash")
	}
	listed := scenarioWithCluster("{brokers: 3, racks: [a, b, c], controllers: [{rack: a}, {rack: b}, {rack: c}]}")
	if mustParse(t, listed, "cluster.controllers.1.rack=a").SHA256 == base {
		t.Error("another place leaves the hash as it is")
	}
	if mustParse(t, listed, "cluster.controllers=3").SHA256 != base {
		t.Error("a number in place of a list has another hash")
	}
}

// There is a warning if the loss of one rack would prevent leader elections, and the suggested fix
// removes it.
func TestWarnsWhenRackLossBreaksQuorum(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	const lossOfA = "faults: [{at: 1 s, kind: rack_loss, target: rack a}]\n"
	const thirdRack = "[{rack: a}, {rack: b}, {rack: third}]"
	for _, c := range []struct {
		cluster, extraYAML string
		controllers        string // the value that the warning suggests; "" if no warning is expected
	}{
		{"{brokers: 3, controllers: 3}", "", ""},
		{"{brokers: 3, racks: [a], controllers: 3}", lossOfA, ""},
		{"{brokers: 3, racks: [a, b, c], controllers: 3}", lossOfA, ""},
		{"{brokers: 3, racks: [a, b, c], controllers: 0}", lossOfA, ""},
		{"{brokers: 3, racks: [a, b, c]}", "", ""},
		{"{brokers: 3, racks: [a, b, c]}", lossOfA, "3"},
		{"{brokers: 3, racks: [a, b, c], controllers: 2}", "", "3"},
		{"{brokers: 3, racks: [a, b, c], controllers: [{rack: b}, {rack: b}, {rack: a}]}", "", "3"},
		{"{brokers: 4, racks: [a, b], controllers: 3}", "", thirdRack},
		{"{brokers: [{rack: a}, {rack: b}], controllers: 3}", "", thirdRack},
		{"{brokers: 4, racks: [a, b], controllers: 0}", "", thirdRack},
	} {
		source := scenarioWithCluster(c.cluster) + c.extraYAML
		warnings := mustParse(t, source).Warnings
		if c.controllers == "" {
			checkWarning(t, messages, c.cluster, warnings, "")
			continue
		}
		checkWarning(t, messages, c.cluster, warnings, "quorum_in_one_rack")
		if len(warnings) != 1 || warnings[0].Line != 3 ||
			!strings.Contains(warnings[0].Message, "controllers: "+c.controllers) {
			t.Errorf("%s: got %q, want one warning on line 3 that suggests %s", c.cluster, warnings, c.controllers)
		}
		if remaining := mustParse(t, source, "cluster.controllers="+c.controllers).Warnings; len(remaining) > 0 {
			t.Errorf("%s: with controllers: %s there is still %s", c.cluster, c.controllers, remaining[0].Message)
		}
	}
}

// A rack loss or a network fault on a rack also affects the controllers in it, unless the fault
// names them separately. A broker fault does not. Controller 104 is the active one.
func TestRackFaultsAffectControllersInRack(t *testing.T) {
	t.Parallel()
	for fault, want := range map[string][]int{
		"rack_loss, target: rack a":                                         {101, 104},
		"network_delay, delay: 1 ms, target: rack a":                        {101, 104},
		"partition, between: [[rack a], [rack b]]":                          {101, 104},
		"partition, between: [[rack a], [rack b, controller 101]]":          {104},
		"network_loss, loss: 5 %, between: [[rack a], [active controller]]": {101},
		"network_loss, loss: 5 %, between: [[broker 1], [rack b]]":          nil,
		"broker_crash, target: rack a":                                      nil,
	} {
		spec := mustParse(t, scenarioWithCluster("{brokers: 3, racks: [a, b, c], controllers: 4}")+
			"faults: [{at: 1 s, kind: "+fault+"}]\n")
		f := &spec.Faults[0]
		target := &f.Target
		if len(f.Between[0]) > 0 {
			target = &f.Between[0][0]
		}
		if got := f.AffectedControllerIDs(&spec.Clusters[0], target, 104); !slices.Equal(got, want) {
			t.Errorf("%s takes the controllers %v along, want %v", fault, got, want)
		}
	}
}
