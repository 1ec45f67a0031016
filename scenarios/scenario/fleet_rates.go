package scenario

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/sim/unit"
)

// byRates has a figure at low, likely and high rates.
type byRates [3]float64

// A fleetRow is something that happens to a fleet, with its source. docs/failure-rates.md shows all
// of them, and names the sources.
type fleetRow struct {
	machines []Machines
	cause    string
	each     string // what fails on its own
	kind     FaultKind
	perYear  byRates // of each
	away     awayFor
	together Together
	share    byRates // of the brokers of a rack or cluster that are hit; 0 where together says who
	emptied  byRates // the share of these that come back without their data
	gone     float64 // the share of events after which all come back without it
	bursts   bool    // some of them hit two machines of one rack
	human    bool
	trust    trust
	basis    string // what the figures rest on; in brackets sources, to which the page links
}

// awayFor is a lognormal time: half are longer than the median, one in a hundred than p99.
type awayFor struct{ median, p99 time.Duration }

// trust is how the likely figure was found.
type trust string

const (
	published trust = "published" // read where who built or ran it says so
	quoted    trust = "quoted"    // from a paper, as others quote it
	judgement trust = "judgement" // between what is published, or without anything
)

func hours(low, likely, high float64) byRates {
	return byRates{Year.Hours() / low, Year.Hours() / likely, Year.Hours() / high}
}

func percent(low, likely, high float64) byRates {
	return byRates{low / 100, likely / 100, high / 100}
}

func monthly(low, likely, high float64) byRates {
	return byRates{12 * low, 12 * likely, 12 * high}
}

// burstShare is the share of machine failures that come in bursts, each within burstTime of
// another (Ford et al., OSDI 2010, 4.1): here two at a time, of one rack.
const (
	burstShare = 0.37
	burstTime  = 120 * time.Second
)

// fleetRows are what fails at random.
func fleetRows() []fleetRow {
	return slices.Concat(processRows(), machineRows(), diskRows(), outageRows(), peopleRows())
}

func processRows() []fleetRow {
	return []fleetRow{
		{
			machines: []Machines{AWSNVMe, AWSEBS, OwnHDD}, cause: "a process crashes", each: "broker", kind: BrokerCrash, perYear: hours(17_500, 4_400, 1_000),
			away: awayFor{2 * time.Minute, 15 * time.Minute}, trust: judgement, basis: "unpublished; servers fail 0.6 ([Dean]) to 2.8 times ([Ford]); back: [Strimzi], [MSK]",
		},
		{
			machines: []Machines{AWSNVMe, AWSEBS, OwnHDD}, cause: "a broker freezes", each: "broker", kind: BrokerPause, perYear: hours(88_000, 17_500, 2_200),
			away: awayFor{20 * time.Second, 5 * time.Minute}, trust: judgement, basis: "unpublished; as often as a reboot; back: [frozen]",
		},
	}
}

func machineRows() []fleetRow {
	return []fleetRow{
		{
			machines: []Machines{AWSNVMe, AWSEBS}, cause: "a machine reboots", each: "machine", kind: MachineLoss, perYear: hours(35_000, 17_500, 4_400), bursts: true,
			away: awayFor{5 * time.Minute, time.Hour}, trust: judgement, basis: "servers fail 0.6 ([Dean]) to 2.8 times ([Ford])",
		},
		{
			machines: []Machines{OwnHDD}, cause: "a machine reboots", each: "machine", kind: MachineLoss, perYear: hours(17_500, 8_800, 3_100), bursts: true,
			away: awayFor{15 * time.Minute, 4 * time.Hour}, trust: judgement, basis: "servers fail 0.6 ([Dean]) to 2.8 times ([Ford])",
		},
		{
			machines: []Machines{AWSNVMe}, cause: "a machine is gone", each: "machine", kind: DiskLoss, perYear: hours(440_000, 88_000, 22_000), bursts: true,
			away: awayFor{10 * time.Minute, 2 * time.Hour}, trust: quoted, basis: "0.8 % a month at [Yahoo], more at [LinkedIn]; a new one: [Percival]",
		},
		{
			machines: []Machines{AWSEBS}, cause: "a machine is gone", each: "machine", kind: MachineLoss, perYear: hours(440_000, 88_000, 22_000), bursts: true,
			away: awayFor{8 * time.Minute, time.Hour}, trust: quoted, basis: "0.8 % a month at [Yahoo]; a new one gets its volume: [Zalando]",
		},
		{
			machines: []Machines{OwnHDD}, cause: "a machine is gone", each: "machine", kind: DiskLoss, perYear: hours(175_000, 88_000, 22_000), bursts: true,
			away: awayFor{6 * time.Hour, 5 * Day}, trust: quoted, basis: "0.8 % a month at [Yahoo]; back: [Los Alamos]",
		},
	}
}

func diskRows() []fleetRow {
	return []fleetRow{
		{
			machines: []Machines{AWSNVMe}, cause: "a disk dies", each: "disk", kind: DiskLoss, perYear: percent(0.2, 1, 2.7),
			away: awayFor{10 * time.Minute, 2 * time.Hour}, trust: judgement, basis: "0.2 % a year at [NetApp], 1 to 2.6 % at [Google]",
		},
		{
			machines: []Machines{AWSEBS}, cause: "a disk dies", each: "disk", kind: DiskLoss, perYear: percent(0.1, 0.15, 0.5),
			away: awayFor{8 * time.Minute, time.Hour}, trust: published, basis: "0.1 to 0.2 % a year by design: [EBS]",
		},
		{
			machines: []Machines{OwnHDD}, cause: "a disk dies", each: "disk", kind: DiskLoss, perYear: percent(0.5, 1.4, 6.3),
			away: awayFor{6 * time.Hour, 5 * Day}, trust: quoted, basis: "1.36 % a year, the worst model 6.3 %: [Backblaze]",
		},
	}
}

func outageRows() []fleetRow {
	return []fleetRow{
		{
			machines: []Machines{OwnHDD}, cause: "a rack is out", each: "rack", kind: RackLoss, perYear: byRates{0.1, 0.2, 0.7},
			away: awayFor{150 * time.Minute, 6 * time.Hour}, trust: judgement, basis: "once in 10 years ([Ford]) to 0.7 a year, for 1 to 6 h ([Dean])",
		},
		{
			machines: []Machines{AWSNVMe}, cause: "a zone is out", each: "rack", kind: MachineLoss, perYear: byRates{0.005, 0.03, 0.1}, gone: 0.05,
			share: byRates{0.1, 0.5, 1}, emptied: byRates{0.005, 0.01, 0.1},
			away: awayFor{282 * time.Minute, Day}, trust: judgement, basis: "what became known, as [2011], [2016], [2021]; not back: [Yahoo], [Netflix]",
		},
		{
			machines: []Machines{AWSEBS}, cause: "a zone is out", each: "rack", kind: MachineLoss, perYear: byRates{0.005, 0.03, 0.1}, gone: 0.05,
			share: byRates{0.1, 0.5, 1}, emptied: byRates{0.001, 0.005, 0.02},
			away: awayFor{282 * time.Minute, Day}, trust: judgement, basis: "what became known, as [2011], [2016], [2021]",
		},
		{
			machines: []Machines{OwnHDD}, cause: "the room is out", each: "cluster", kind: MachineLoss, perYear: byRates{0.05, 0.3, 1},
			share: byRates{1, 1, 1}, emptied: byRates{0.005, 0.01, 0.01},
			away: awayFor{6 * time.Hour, 60 * time.Hour}, trust: judgement, basis: "power once a year, heat every other year: [Dean]; not back: [Yahoo]",
		},
	}
}

func peopleRows() []fleetRow {
	return []fleetRow{
		{
			machines: []Machines{AWSNVMe, AWSEBS}, cause: "a planned restart", each: "broker", kind: BrokerStop, perYear: monthly(0.3, 2, 8),
			away: awayFor{2 * time.Minute, 15 * time.Minute}, trust: judgement, basis: "machines live 21 days at most on [EKS]; back: [Strimzi], [MSK]",
		},
		{
			machines: []Machines{OwnHDD}, cause: "a planned restart", each: "broker", kind: BrokerStop, perYear: monthly(0.3, 1, 4),
			away: awayFor{2 * time.Minute, 15 * time.Minute}, trust: judgement, basis: "less often than in a cloud; back: [Strimzi], [MSK]",
		},
		{
			machines: []Machines{AWSNVMe, AWSEBS, OwnHDD}, cause: "a bad roll-out", each: "cluster", kind: BrokerStop, perYear: byRates{0.1, 0.5, 2},
			together: Together{Brokers: 2, Within: burstTime},
			away:     awayFor{25 * time.Minute, time.Hour}, trust: judgement, basis: "70 % of outages begin with a change: [SRE]",
		},
		{
			machines: []Machines{AWSNVMe, AWSEBS, OwnHDD}, cause: "a mistake destroys copies", each: "cluster", kind: DiskLoss, perYear: byRates{0.0005, 0.003, 0.02}, human: true,
			together: Together{Copies: true, Within: burstTime},
			away:     awayFor{10 * time.Minute, 2 * time.Hour}, trust: judgement, basis: "it has happened ([Honeycomb])",
		},
	}
}

// copyRates are how fast a broker copies at low, likely and high rates of failure: judgement. One
// that was replaced copied 250 MB/s, and 80 when its operators had throttled it
// (forum.confluent.io/t/4460).
func copyRates() (rates struct{ nvme, ebs, hdd [3]unit.ByteRate }) {
	rates.nvme = [3]unit.ByteRate{400e6, 150e6, 50e6}
	rates.ebs = [3]unit.ByteRate{200e6, 100e6, 50e6}
	rates.hdd = [3]unit.ByteRate{150e6, 80e6, 30e6}
	return rates
}

// DataLossesPerYear is how often a broker of such machines usually comes back without its data.
func DataLossesPerYear(m Machines) float64 {
	sum := 0.0
	for _, row := range fleetRows() {
		if row.kind == DiskLoss && slices.Contains(row.machines, m) && (row.each == "machine" || row.each == "disk") {
			sum += row.perYear[LikelyRates-1]
		}
	}
	return sum
}
