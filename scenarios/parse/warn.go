package parse

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/importer"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

func consumedTopics(s *scenario.Spec) []bool {
	consumed := make([]bool, len(s.Topics))
	for i := range s.Groups {
		for _, t := range s.Groups[i].Topics {
			consumed[t] = true
		}
	}
	return consumed
}

// collectWarnings warns about input that is valid but probably unintended. Warnings that depend on
// simulation results are produced by the models.
func (s *resolver) collectWarnings() {
	for i := range s.spec.Clusters {
		f := s.rawClusterAt(i)
		s.warnAboutQuorumPlacement(&s.spec.Clusters[i], f)
		s.warnAboutConflictingTimeouts(&s.spec.Clusters[i], f.node.Position)
		s.warnAboutOffsetsTopic(i, f)
		s.warnAboutBurstCredit(i, f.node.Position)
		s.warnAboutThrottles(i)
		s.warnAboutTieredStorage(i, f)
		s.warnAboutFullLogs(i, f.node.Position)
		s.warnAboutPlatform(i, f.node.Position)
		s.warnAboutEphemeralStorage(&f.val.isEphemeral)
	}
	s.checkDiskSpace()
	withStandbyGroups, _ := s.spec.WithStandbyGroups()
	consumed := consumedTopics(withStandbyGroups)
	for i := range s.spec.Producers {
		s.warnedClient = metricname.OfProducer(s.spec.Producers[i].Name)
		s.warnAboutProducer(&s.spec.Producers[i], &s.file.producers.val[i])
		s.warnAboutRateUnit(&s.spec.Producers[i], &s.file.producers.val[i].val)
		s.warnAboutStandby(&s.spec.Producers[i], &s.file.producers.val[i].val, consumed)
	}
	for i := range s.spec.Groups {
		s.warnedClient = metricname.OfGroup(s.spec.Groups[i].Name)
		s.warnAboutConsumer(&s.spec.Groups[i], &s.file.consumers.val[i])
		s.warnAboutForwarding(&s.spec.Groups[i], &s.file.consumers.val[i])
		s.warnAboutStreamsSettings(&s.spec.Groups[i], s.file.consumers.val[i].node.Position)
		s.warnAboutLeaveSetting(&s.spec.Groups[i], &s.file.consumers.val[i].val)
		s.warnAboutSessionGap(&s.spec.Groups[i], &s.file.consumers.val[i].val.windows.val)
		s.warnAboutAutoscaler(&s.spec.Groups[i], &s.file.consumers.val[i].val.autoscaler.val)
	}
	s.warnedClient = ""
	for i := range s.spec.Faults {
		f := &s.spec.Faults[i]
		pos := s.file.faults.val[i].node.Position
		s.warnAboutSlowRollingRestart(f, pos)
		s.warnAboutRestartWithoutWaiting(f, pos)
		s.warnAboutGroupSwitch(i, pos)
		s.warnAboutConfigChangeDuration(f, pos)
		s.warnAboutServiceNetworkFault(f, pos)
		s.warnAboutClientsInCutZone(f, pos)
		s.warnAboutWindowBoundary(f, pos)
		s.warnAboutSharedDisk(f, pos)
	}
	s.warnAboutClientLibraries()
	s.warnAboutIncompatibleClients()
	s.warnAboutSocketBuffers()
	s.warnAboutUnusedQuotas()
	s.warnAboutTraceStartTimes()
	s.warnAboutVacuousObjectives()
	s.checkLimitsOnNines()
	s.warnAboutCappedMinISR()
	s.warnAboutRareFaults()
	slices.SortStableFunc(s.spec.Warnings, compareByPosition)
}

// warn records a warning. The message should state what happens and how to fix it. Results store
// the kind, so it must not change when the message does.
func (s *resolver) warn(kind diag.Kind, pos position, format string, args ...any) {
	for _, p := range s.describeOnce(pos, format, args...) {
		p.Kind = kind
		s.spec.Warnings = append(s.spec.Warnings, p)
	}
	if s.warnedClient != "" { // Each copy of a repeated entry is affected, although they share one message.
		w := kind.Warningf(format, args...).OfClient(s.warnedClient)
		s.spec.ClientWarnings = append(s.spec.ClientWarnings, scenario.ClientWarning{Warning: w})
	}
}

// warnAboutSettings reports the settings and manifest keys that the simulation ignores.
func (s *resolver) warnAboutSettings() {
	isTLSKnown := s.setsAllSecurityProtocols()
	s.addImportWarnings(s.imports.Warnings(isTLSKnown))
	s.warnAboutCompaction()
	s.warnAboutChangelogs()
	s.addImportWarnings(s.imports.SettingWarnings(isTLSKnown))
}

func (s *resolver) addImportWarnings(all []importer.Warning) {
	for _, w := range all {
		if w.IsCaveat {
			s.warnCaveat(w.Kind, w.Position, "%s", w.Text)
		} else {
			s.warn(w.Kind, w.Position, "%s", w.Text)
		}
	}
}

// describeOnce returns a message as a problem, or nothing if it was already reported.
func (s *resolver) describeOnce(pos position, format string, args ...any) []scenario.Problem {
	if s.isDuplicateProblem(pos, format, args) {
		return nil
	}
	r := parser{fileName: s.parser.fileName, imports: s.imports}
	r.errorf(pos, format, args...)
	return r.problems
}

// warnCaveat records a caveat: a warning, printed before the results, that the simulation may
// differ from what the files specify.
func (s *resolver) warnCaveat(kind diag.Kind, pos position, format string, args ...any) {
	before := len(s.spec.Warnings)
	s.warn(kind, pos, format, args...)
	for i := range s.spec.Warnings[before:] {
		s.spec.Warnings[before+i].Doubt = true
	}
}

// warnAboutEphemeralStorage records the caveat that withholds a pass which lost logs could overturn.
func (s *resolver) warnAboutEphemeralStorage(isEphemeral *yamlValue[bool]) {
	if isEphemeral.val {
		s.warnCaveat(diag.EphemeralStorage, isEphemeral.node.Position,
			"ephemeral storage is lost when a broker's pod or container is replaced, but simulated brokers keep their "+
				"logs; use a disk_loss fault to simulate the loss")
	}
}

// warnAboutRestartWithoutWaiting warns about a rolling restart of brokers that has neither an operator nor a pause. The
// models warn about a pause that is too short.
func (s *resolver) warnAboutRestartWithoutWaiting(f *scenario.Fault, pos position) {
	if s.spec.RestartsReplicasWithoutWaiting(f) {
		s.warn(diag.RestartDoesNotWait, pos, "the rolling restart"+scenario.EarlyStopProblem)
	}
}

// warnAboutQuorumPlacement warns if the loss of one rack would leave the controllers without a
// majority. A single controller is assumed to be deliberate, unless the scenario has a rack_loss
// fault.
func (s *resolver) warnAboutQuorumPlacement(c *scenario.Cluster, f *yamlValue[rawCluster]) {
	racks := c.AllRacks()
	voters := c.VoterCount()
	if len(racks) < 2 || (voters == 1 &&
		!s.spec.HasFaultOfKind(scenario.RackLoss)) {
		return
	}
	pos := cmp.Or(f.val.controllerList.node, f.val.controllerCount.node, f.node).Position
	for _, rack := range c.VoterRacks() {
		if lost := c.VoterCountInRack(rack); 2*(voters-lost) <= voters && rack != "" {
			gone := "the only controller goes down"
			if voters > 1 {
				gone = fmt.Sprintf("%d of %d controllers go down", lost, voters)
			}
			s.warn(diag.QuorumInOneRack, pos,
				"if rack %s is lost, %s with it, and no leaders can be elected until it returns; %s",
				rack, gone, suggestQuorumFix(c, racks))
			return
		}
	}
}

// suggestQuorumFix suggests a controller placement that survives the loss of any rack.
func suggestQuorumFix(c *scenario.Cluster, racks []string) string {
	if len(c.Racks()) >= 3 {
		return "set controllers: 3 to spread them over three racks"
	}
	if len(racks) < 3 {
		racks = append(racks, "third")
	}
	return fmt.Sprintf("put a controller in a third rack, such as controllers: [{rack: %s}]",
		strings.Join(racks[:3], "}, {rack: "))
}

// warnAboutCappedMinISR warns about the first topic whose min.insync.replicas exceeds its replication
// factor. Thousands of topics can inherit the same mistake from their cluster.
func (s *resolver) warnAboutCappedMinISR() {
	for i := range s.spec.Topics {
		if t := &s.spec.Topics[i]; t.Config.MinInsyncReplicas > t.ReplicationFactor {
			s.warn(diag.MinISRCapped, s.file.topics.val[i].node.Position,
				"topic %s has min.insync.replicas=%d, which is capped at its replication factor of %d; "+
					"lower min.insync.replicas, or raise replication_factor",
				t.Name, t.Config.MinInsyncReplicas, t.ReplicationFactor)
			return
		}
	}
}

// raftMaxFetchWait is how long the active controller holds the fetch of a follower that has caught
// up (KafkaRaftClient.MAX_FETCH_WAIT_MS).
const raftMaxFetchWait = 500 * time.Millisecond

// warnAboutConflictingTimeouts warns about combinations of timeouts that Kafka accepts but that
// make the cluster unstable.
func (s *resolver) warnAboutConflictingTimeouts(c *scenario.Cluster, pos position) {
	t := &c.Config
	if t.QuorumFetchTimeout <= raftMaxFetchWait && c.VoterCount() > 1 {
		s.warnCaveat(diag.TimeoutsConflict, pos,
			"controller.quorum.fetch.timeout.ms (%g s) expires before the active controller responds to an idle "+
				"fetch (%g s), so real "+
				"Kafka would hold controller elections constantly, which is not simulated; use the default of 2 s",
			t.QuorumFetchTimeout.Seconds(), raftMaxFetchWait.Seconds())
	}
	// Warn, because followers that wait this long leave the ISR (Replica.updateFetchStateOrThrow).
	if t.ReplicaFetchMinBytes > 1 && 2*t.ReplicaFetchWaitMax >= t.ReplicaLagTimeMax {
		s.warnCaveat(diag.TimeoutsConflict, pos,
			"replica.fetch.wait.max.ms (%g s) is too close to replica.lag.time.max.ms (%g s), "+
				"so followers drop out of the ISR while they "+
				"wait for replica.fetch.min.bytes; set it to less than half of replica.lag.time.max.ms",
			t.ReplicaFetchWaitMax.Seconds(), t.ReplicaLagTimeMax.Seconds())
	}
}
