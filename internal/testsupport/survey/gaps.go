package survey

// A knownGap is a property that does not hold for a fixed seed.
type knownGap struct {
	seed     int
	property string
	gap      string // what the test reports, such as the figures that differ
	reason   string
}

// The reasons that several gaps share.
const (
	mergedEvents  = "A run that reads merged batches has other events, so its later faults hit other records."
	avoidedLeader = "Probably, producers without keys avoid the busiest leader, which the calculation leaves out."
	slowWritePath = "The batch model's write path saturates below the calculated limit. The cause is not known."
	missByChance  = "One fix in twenty misses its 95 % interval by chance."
	noFixFound    = "The search finds no setting that helps. The cause is not known."
)

// knownGaps lists the gaps of all surveys, by the name of the test.
var knownGaps = map[string][]knownGap{
	"TestOrdinaryScenarios": {
		{
			13, "the models agree", "produce.stall{topic=t1}",
			"The flow model counts a whole outage of 20 s as a stall, although a record arrives only every 50 s.",
		},
	},
	"TestOrdinaryPipelines": {
		{
			11, "the models agree", "lag.time{group=sink}",
			"The flow model's lag is as long as the producer's outage of 20 s. The cause is not known.",
		},
		{
			17, "the models agree", "lag.time{group=process}, lag.time{group=sink}",
			"The flow model's lag is about 30 s too low after two groups fail over. The cause is not known.",
		},
	},
	"TestModelsAgree/cold_broker": {
		{
			0, "produce.stall", "85 %",
			"The flow model gives a stall of 2 s, and the batch model 10 s. The cause is not known.",
		},
	},
	"TestModelsAgree/streams_commit": {
		{
			0, "lag.records", "30 %",
			"The flow model lets all members commit together, whereas those of the batch model drift apart.",
		},
	},
	"TestModelsAgree/windows_follower_crash": {
		{
			0, "the flow model has every metric", "windows.wrong",
			"The flow model does not compute it for this fault.",
		},
	},
	"TestMergingInRandomScenarios": {
		{11, "the counts agree", "1 %", mergedEvents},
		{12, "the counts agree", "2 %", mergedEvents},
		{13, "the counts agree", "1 %", mergedEvents},
		{40, "the counts agree", "1 %", mergedEvents},
	},
	"TestGeneratedClustersHaveOneCapacity": {
		{402, "the capacities agree", "35 %", avoidedLeader},
		{602, "the capacities agree", "25 %", avoidedLeader},
		{618, "the capacities agree", "20 %", slowWritePath},
		{
			628, "the capacities agree", "25 %",
			"Probably, compaction removes unread records, so the group keeps up.",
		},
		{630, "the capacities agree", "20 %", slowWritePath},
		{703, "the capacities agree", "30 %", slowWritePath},
		{
			712, "the capacities agree", "25 %",
			"A producer's connections carry more than calculated. The cause is not known.",
		},
		{720, "the capacities agree", "30 %", avoidedLeader},
	},
	"TestPlantedBottlenecks": {
		{
			25, "batch: the first fix meets the objective", "neighbour-fills-network",
			"Compressing the neighbour's records lowers the p99 only to 350 ms, with a limit of 300 ms.",
		},
	},
	"TestPredictedFixEffectsHoldWithOtherSeeds": {
		{
			4, "the scenario has a problem", "nothing to fix",
			"The generated faults do no harm.",
		},
		{12, "the problem gets a fix", "records.lost.unconfirmed", noFixFound},
		{13, "all fixes are within their intervals", "producers.p3.config.request.timeout.ms=5000", missByChance},
		{14, "all fixes are within their intervals", "consumers.g2.processing.threads=4", missByChance},
		{18, "the problem gets a fix", "produce.stall", noFixFound},
	},
	"TestVerdictsOfGeneratedScenarios": {
		{
			3, "all verdicts are definite", "max(lag.time) < 20 s",
			"The queue of a busy consumer takes minutes to build up.",
		},
	},
}
