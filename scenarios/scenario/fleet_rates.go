package scenario

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/sim/unit"
)

// rateEstimates holds one value for each failure rate level: low, likely and high.
type rateEstimates [3]float64

// A failureMode is one kind of failure in a fleet, with the sources of its figures.
// docs/failure-rates.md lists all failure modes and their sources.
type failureMode struct {
	machineKinds    []MachineKind
	cause           string
	failureUnit     string // the unit that fails independently, such as "broker" or "rack"
	kind            FaultKind
	failuresPerYear rateEstimates // per failure unit
	downtime        downtimeDistribution
	correlation     CorrelatedFailure
	affectedShare   rateEstimates // fraction of a rack's or cluster's brokers affected; 0 if correlation selects them
	dataLossShare   rateEstimates // fraction of affected brokers that return without their data
	totalLossShare  float64       // fraction of events in which all affected brokers lose their data
	hasBursts       bool          // some failures affect two machines of one rack
	isHumanError    bool
	evidence        evidenceLevel
	sources         string // basis of the figures; docs/failure-rates.md links the names in brackets
}

// downtimeDistribution is a lognormal downtime, given by its median and 99th percentile.
type downtimeDistribution struct{ median, p99 time.Duration }

// evidenceLevel describes how the likely estimate of a failure rate was obtained.
type evidenceLevel string

const (
	evidencePublished evidenceLevel = "published" // published by the system's vendor or operator
	evidenceQuoted    evidenceLevel = "quoted"    // taken from a paper as quoted by others
	evidenceJudgement evidenceLevel = "judgement" // interpolated between published figures, or estimated without any
)

func fromMTBFHours(low, likely, high float64) rateEstimates {
	return rateEstimates{Year.Hours() / low, Year.Hours() / likely, Year.Hours() / high}
}

func fromPercent(low, likely, high float64) rateEstimates {
	return rateEstimates{low / 100, likely / 100, high / 100}
}

func fromMonthlyRates(low, likely, high float64) rateEstimates {
	return rateEstimates{12 * low, 12 * likely, 12 * high}
}

// burstShare is the fraction of machine failures that occur in bursts, each within burstWindow of
// another (Ford et al., OSDI 2010, section 4.1). A burst is modelled as two failures in one rack.
const (
	burstShare  = 0.37
	burstWindow = 120 * time.Second
)

// failureModes returns all random failure modes of fleets.
func failureModes() []failureMode {
	return slices.Concat(processFailureModes(), machineFailureModes(), diskFailureModes(), outageFailureModes(), operationalFailureModes())
}

func processFailureModes() []failureMode {
	return []failureMode{
		{
			machineKinds: []MachineKind{AWSNVMe, AWSEBS, OwnHDD}, cause: "a process crashes", failureUnit: "broker", kind: BrokerCrash, failuresPerYear: fromMTBFHours(17_500, 4_400, 1_000),
			downtime: downtimeDistribution{2 * time.Minute, 15 * time.Minute}, evidence: evidenceJudgement, sources: "unpublished; servers fail 0.6 ([Dean]) to 2.8 times ([Ford]); back: [Strimzi], [MSK]",
		},
		{
			machineKinds: []MachineKind{AWSNVMe, AWSEBS, OwnHDD}, cause: "a broker freezes", failureUnit: "broker", kind: BrokerPause, failuresPerYear: fromMTBFHours(88_000, 17_500, 2_200),
			downtime: downtimeDistribution{20 * time.Second, 5 * time.Minute}, evidence: evidenceJudgement, sources: "unpublished; as often as a reboot; back: [frozen]",
		},
	}
}

func machineFailureModes() []failureMode {
	return []failureMode{
		{
			machineKinds: []MachineKind{AWSNVMe, AWSEBS}, cause: "a machine reboots", failureUnit: "machine", kind: MachineLoss, failuresPerYear: fromMTBFHours(35_000, 17_500, 4_400), hasBursts: true,
			downtime: downtimeDistribution{5 * time.Minute, time.Hour}, evidence: evidenceJudgement, sources: "servers fail 0.6 ([Dean]) to 2.8 times ([Ford])",
		},
		{
			machineKinds: []MachineKind{OwnHDD}, cause: "a machine reboots", failureUnit: "machine", kind: MachineLoss, failuresPerYear: fromMTBFHours(17_500, 8_800, 3_100), hasBursts: true,
			downtime: downtimeDistribution{15 * time.Minute, 4 * time.Hour}, evidence: evidenceJudgement, sources: "servers fail 0.6 ([Dean]) to 2.8 times ([Ford])",
		},
		{
			machineKinds: []MachineKind{AWSNVMe}, cause: "a machine is gone", failureUnit: "machine", kind: DiskLoss, failuresPerYear: fromMTBFHours(440_000, 88_000, 22_000), hasBursts: true,
			downtime: downtimeDistribution{10 * time.Minute, 2 * time.Hour}, evidence: evidenceQuoted, sources: "0.8 % a month at [Yahoo], more at [LinkedIn]; a new one: [Percival]",
		},
		{
			machineKinds: []MachineKind{AWSEBS}, cause: "a machine is gone", failureUnit: "machine", kind: MachineLoss, failuresPerYear: fromMTBFHours(440_000, 88_000, 22_000), hasBursts: true,
			downtime: downtimeDistribution{8 * time.Minute, time.Hour}, evidence: evidenceQuoted, sources: "0.8 % a month at [Yahoo]; a new one gets its volume: [Zalando]",
		},
		{
			machineKinds: []MachineKind{OwnHDD}, cause: "a machine is gone", failureUnit: "machine", kind: DiskLoss, failuresPerYear: fromMTBFHours(175_000, 88_000, 22_000), hasBursts: true,
			downtime: downtimeDistribution{6 * time.Hour, 5 * Day}, evidence: evidenceQuoted, sources: "0.8 % a month at [Yahoo]; back: [Los Alamos]",
		},
	}
}

func diskFailureModes() []failureMode {
	return []failureMode{
		{
			machineKinds: []MachineKind{AWSNVMe}, cause: "a disk dies", failureUnit: "disk", kind: DiskLoss, failuresPerYear: fromPercent(0.2, 1, 2.7),
			downtime: downtimeDistribution{10 * time.Minute, 2 * time.Hour}, evidence: evidenceJudgement, sources: "0.2 % a year at [NetApp], 1 to 2.6 % at [Google]",
		},
		{
			machineKinds: []MachineKind{AWSEBS}, cause: "a disk dies", failureUnit: "disk", kind: DiskLoss, failuresPerYear: fromPercent(0.1, 0.15, 0.5),
			downtime: downtimeDistribution{8 * time.Minute, time.Hour}, evidence: evidencePublished, sources: "0.1 to 0.2 % a year by design: [EBS]",
		},
		{
			machineKinds: []MachineKind{OwnHDD}, cause: "a disk dies", failureUnit: "disk", kind: DiskLoss, failuresPerYear: fromPercent(0.5, 1.4, 6.3),
			downtime: downtimeDistribution{6 * time.Hour, 5 * Day}, evidence: evidenceQuoted, sources: "1.36 % a year, the worst model 6.3 %: [Backblaze]",
		},
	}
}

func outageFailureModes() []failureMode {
	return []failureMode{
		{
			machineKinds: []MachineKind{OwnHDD}, cause: "a rack is out", failureUnit: "rack", kind: RackLoss, failuresPerYear: rateEstimates{0.1, 0.2, 0.7},
			downtime: downtimeDistribution{150 * time.Minute, 6 * time.Hour}, evidence: evidenceJudgement, sources: "once in 10 years ([Ford]) to 0.7 a year, for 1 to 6 h ([Dean])",
		},
		{
			machineKinds: []MachineKind{AWSNVMe}, cause: "a zone is out", failureUnit: "rack", kind: MachineLoss, failuresPerYear: rateEstimates{0.005, 0.03, 0.1}, totalLossShare: 0.05,
			affectedShare: rateEstimates{0.1, 0.5, 1}, dataLossShare: rateEstimates{0.005, 0.01, 0.1},
			downtime: downtimeDistribution{282 * time.Minute, Day}, evidence: evidenceJudgement, sources: "what became known, as [2011], [2016], [2021]; not back: [Yahoo], [Netflix]",
		},
		{
			machineKinds: []MachineKind{AWSEBS}, cause: "a zone is out", failureUnit: "rack", kind: MachineLoss, failuresPerYear: rateEstimates{0.005, 0.03, 0.1}, totalLossShare: 0.05,
			affectedShare: rateEstimates{0.1, 0.5, 1}, dataLossShare: rateEstimates{0.001, 0.005, 0.02},
			downtime: downtimeDistribution{282 * time.Minute, Day}, evidence: evidenceJudgement, sources: "what became known, as [2011], [2016], [2021]",
		},
		{
			machineKinds: []MachineKind{OwnHDD}, cause: "the room is out", failureUnit: "cluster", kind: MachineLoss, failuresPerYear: rateEstimates{0.05, 0.3, 1},
			affectedShare: rateEstimates{1, 1, 1}, dataLossShare: rateEstimates{0.005, 0.01, 0.01},
			downtime: downtimeDistribution{6 * time.Hour, 60 * time.Hour}, evidence: evidenceJudgement, sources: "power once a year, heat every other year: [Dean]; not back: [Yahoo]",
		},
	}
}

func operationalFailureModes() []failureMode {
	return []failureMode{
		{
			machineKinds: []MachineKind{AWSNVMe, AWSEBS}, cause: "a planned restart", failureUnit: "broker", kind: BrokerStop, failuresPerYear: fromMonthlyRates(0.3, 2, 8),
			downtime: downtimeDistribution{2 * time.Minute, 15 * time.Minute}, evidence: evidenceJudgement, sources: "machines live 21 days at most on [EKS]; back: [Strimzi], [MSK]",
		},
		{
			machineKinds: []MachineKind{OwnHDD}, cause: "a planned restart", failureUnit: "broker", kind: BrokerStop, failuresPerYear: fromMonthlyRates(0.3, 1, 4),
			downtime: downtimeDistribution{2 * time.Minute, 15 * time.Minute}, evidence: evidenceJudgement, sources: "less often than in a cloud; back: [Strimzi], [MSK]",
		},
		{
			machineKinds: []MachineKind{AWSNVMe, AWSEBS, OwnHDD}, cause: "a bad roll-out", failureUnit: "cluster", kind: BrokerStop, failuresPerYear: rateEstimates{0.1, 0.5, 2},
			correlation: CorrelatedFailure{Brokers: 2, Within: burstWindow},
			downtime:    downtimeDistribution{25 * time.Minute, time.Hour}, evidence: evidenceJudgement, sources: "70 % of outages begin with a change: [SRE]",
		},
		{
			machineKinds: []MachineKind{AWSNVMe, AWSEBS, OwnHDD}, cause: "a mistake destroys copies", failureUnit: "cluster", kind: DiskLoss, failuresPerYear: rateEstimates{0.0005, 0.003, 0.02}, isHumanError: true,
			correlation: CorrelatedFailure{Copies: true, Within: burstWindow},
			downtime:    downtimeDistribution{10 * time.Minute, 2 * time.Hour}, evidence: evidenceJudgement, sources: "it has happened ([Honeycomb])",
		},
	}
}

// replicationRates returns a broker's estimated re-replication rate at the low, likely and high
// failure rate levels. For reference, one replaced broker re-replicated at 250 MB/s, and at 80 MB/s
// after its operators throttled it (forum.confluent.io/t/4460).
func replicationRates() (rates struct{ nvme, ebs, hdd [3]unit.ByteRate }) {
	rates.nvme = [3]unit.ByteRate{400e6, 150e6, 50e6}
	rates.ebs = [3]unit.ByteRate{200e6, 100e6, 50e6}
	rates.hdd = [3]unit.ByteRate{150e6, 80e6, 30e6}
	return rates
}

// DataLossesPerYear returns how often per year a broker of the given machine kind loses its data,
// at the likely failure rates.
func DataLossesPerYear(m MachineKind) float64 {
	sum := 0.0
	for _, row := range failureModes() {
		if row.kind == DiskLoss && slices.Contains(row.machineKinds, m) && (row.failureUnit == "machine" || row.failureUnit == "disk") {
			sum += row.failuresPerYear[LikelyRates-1]
		}
	}
	return sum
}
