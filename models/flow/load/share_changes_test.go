package load

import (
	"testing"

	"github.com/kafkasim/kafkasim/models/brokerload"
)

func TestShareChangesGiveTheTrafficOfTheCompleteList(t *testing.T) {
	t.Parallel()
	share := func(stream int, led, followed float64) BrokerStreamShare {
		return BrokerStreamShare{
			StreamIndex:                 stream,
			ReceivedAsLeader:            led,
			receivedAsFollower:          followed,
			sentToFollowersAndConsumers: 2 * led,
		}
	}
	from := []BrokerStreamShare{share(0, 1, 0), share(1, 0, 1), share(2, 0.5, 0), share(4, 1, 1)}
	to := []BrokerStreamShare{share(0, 1, 0), share(1, 1, 0), share(3, 0, 0.25), share(4, 1, 1)}
	changes := appendShareChanges(nil, from, to)
	bytes := []float64{1, 10, 100, 1000, 10_000}
	var got, want brokerload.Traffic
	changed := SteadyInterval{
		StreamSharesByBroker: [][]BrokerStreamShare{from}, shareChangesByBroker: [][]ShareChange{changes},
	}
	complete := SteadyInterval{StreamSharesByBroker: [][]BrokerStreamShare{to}}
	changed.ReadRegularTraffic(&got, 0, bytes)
	complete.ReadRegularTraffic(&want, 0, bytes)
	if got != want || len(changes) != 4 {
		t.Errorf("the changes %+v give %+v, want %+v", changes, got, want)
	}
}
