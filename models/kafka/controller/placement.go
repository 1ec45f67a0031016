package controller

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
)

// PlaceReplicas assigns the replicas of a new topic as Kafka does when all brokers are unfenced
// (metadata/.../placement/StripedReplicaPlacer.java). racks holds the rack of broker 1, 2, ...;
// brokers without a rack share the rack "". The replicas of a partition are taken from the racks
// round-robin, and each partition starts one rack and one broker further on. Racks and brokers are
// reshuffled after as many partitions as there are brokers. This spreads replicas evenly, but it
// spreads leaders evenly only if the number of racks and the number of brokers per rack are
// coprime: with three racks of three, three brokers lead the first nine partitions.
//
// draw(n) must return a uniform integer in [0, n). It is called for the offset within each rack (in
// rack name order, whereas Kafka uses hash map order), then for the offset among racks, and then
// for the shuffles. PlaceReplicas panics unless replicationFactor is between 1 and the number of
// brokers.
func PlaceReplicas(racks []string, partitions, replicationFactor int, draw func(n int) int) [][]kafka.BrokerID {
	if replicationFactor < 1 || replicationFactor > len(racks) {
		panic(fmt.Sprintf("controller: replication factor %d on %d brokers", replicationFactor, len(racks)))
	}
	placer := newRackList(racks, draw)
	placement := make([][]kafka.BrokerID, partitions)
	for p := range placement {
		placement[p] = placer.placePartition(replicationFactor, draw)
	}
	return placement
}

// rack holds the brokers of one rack, which are assigned round-robin.
type rack struct {
	name             string
	brokers          []kafka.BrokerID
	usedBrokerCount  int // number of brokers already used for the current partition
	firstBrokerIndex int // index of the first broker used for the current partition
	placementEpoch   int // number of the partition being placed, counted from the last shuffle
}

// nextBroker returns the rack's next broker for the partition being placed, which epoch identifies.
// It returns NoBroker if that partition has already used all of the rack's brokers.
func (r *rack) nextBroker(epoch int) kafka.BrokerID {
	if r.placementEpoch != epoch {
		r.placementEpoch = epoch
		r.usedBrokerCount = 0
		r.firstBrokerIndex = (r.firstBrokerIndex + 1) % len(r.brokers)
	}
	if r.usedBrokerCount >= len(r.brokers) {
		return kafka.NoBroker
	}
	broker := r.brokers[(r.usedBrokerCount+r.firstBrokerIndex)%len(r.brokers)]
	r.usedBrokerCount++
	return broker
}

// rackList holds all racks, which are used round-robin.
type rackList struct {
	racks                  []*rack
	brokerCount            int
	firstRackIndex         int // rack of the next partition's first replica
	partitionsSinceShuffle int // partitions placed since the last shuffle
}

func newRackList(racks []string, draw func(n int) int) *rackList {
	names := slices.Clone(racks)
	slices.Sort(names)
	list := &rackList{brokerCount: len(racks)}
	for _, name := range slices.Compact(names) {
		r := &rack{name: name}
		for i := range racks {
			if racks[i] == name {
				r.brokers = append(r.brokers, kafka.BrokerID(i+1))
			}
		}
		r.firstBrokerIndex = draw(len(r.brokers))
		list.racks = append(list.racks, r)
	}
	list.firstRackIndex = draw(len(list.racks))
	return list
}

// placePartition chooses the replicas of one partition.
func (l *rackList) placePartition(replicationFactor int, draw func(n int) int) []kafka.BrokerID {
	if l.partitionsSinceShuffle == l.brokerCount && l.brokerCount > 1 {
		l.shuffle(draw)
		l.partitionsSinceShuffle = 0
	}
	if l.firstRackIndex == len(l.racks) {
		l.firstRackIndex = 0
	}
	first := l.firstRackIndex
	leader := l.racks[first].nextBroker(l.partitionsSinceShuffle)
	// Try the next rack: the placement epoch restarts after a shuffle, so a rack can wrongly appear used up.
	for leader == kafka.NoBroker {
		first = (first + 1) % len(l.racks)
		leader = l.racks[first].nextBroker(l.partitionsSinceShuffle)
	}
	replicas := append(make([]kafka.BrokerID, 0, replicationFactor), leader)
	at := l.firstRackIndex
	for len(replicas) < replicationFactor {
		broker := kafka.NoBroker
		for broker == kafka.NoBroker {
			if at == first {
				first = -1 // skip the leader's rack once, since it already holds a replica
			} else {
				broker = l.racks[at].nextBroker(l.partitionsSinceShuffle)
			}
			at = (at + 1) % len(l.racks)
		}
		replicas = append(replicas, broker)
	}
	l.partitionsSinceShuffle++
	l.firstRackIndex++
	return replicas
}

// shuffle randomizes the order of the racks and of the brokers in each rack.
func (l *rackList) shuffle(draw func(n int) int) {
	shuffleList(l.racks, draw)
	byName := slices.Clone(l.racks)
	slices.SortFunc(byName, func(a, b *rack) int {
		if a.name < b.name {
			return -1
		}
		return 1
	})
	for _, r := range byName {
		shuffleList(r.brokers, draw)
	}
}

// shuffleList performs a Fisher-Yates shuffle, starting from the end of the list.
func shuffleList[T any](list []T, draw func(n int) int) {
	for i := len(list); i > 1; i-- {
		j := draw(i)
		list[i-1], list[j] = list[j], list[i-1]
	}
}
