package kafkaconfig

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/sim/regex"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// ConsumerConfig holds the consumer settings that the models use. ConsumerSettingRules maps each setting
// to its field.
type ConsumerConfig struct {
	SessionTimeout    time.Duration
	TLS               bool // whether security.protocol is SSL or SASL_SSL
	HeartbeatInterval time.Duration
	MaxPollInterval   time.Duration // max.poll.interval.ms; Forever for franz-go, which has no such limit
	// rebalance timeout sent in JoinGroup: max.poll.interval.ms for Java, 60 s for franz-go
	RebalanceTimeout time.Duration
	// max.poll.records or processing.batch; by default unlimited in franz-go and 1 in librdkafka
	MaxPollRecords     int64
	AutoCommitInterval time.Duration
	FetchMinBytes      unit.Bytes
	FetchMaxWait       time.Duration
	FetchMaxBytes      unit.Bytes
	PartitionFetchMax  unit.Bytes
	ResetEarliest      bool // true if auto.offset.reset is earliest
	ResetNone          bool // true if auto.offset.reset is none
	// the duration of auto.offset.reset=by_duration; 0 for other strategies
	ResetDuration time.Duration
	// how far back in time franz-go rewinds after data loss (RewindOffset); 0 uses auto.offset.reset
	ResetRewind       time.Duration
	Assignor          Assignor
	StaticMembership  bool // true if each member has a group.instance.id (static membership)
	RequestTimeout    time.Duration
	RetryBackoff      time.Duration
	RetryBackoffMax   time.Duration
	MetadataMinAge    time.Duration // minimum time between two metadata refreshes (franz-go's metadata_min_age)
	MetadataMaxAge    time.Duration
	ConnectTimeout    time.Duration // initial connection setup timeout; DialTimeout in franz-go
	ConnectTimeoutMax time.Duration // maximum connection setup timeout; DialTimeout in franz-go
	ReadCommitted     bool
	StaysOnClose      bool
	// Kafka Connect's scheduled.rebalance.max.delay.ms; 0 if not set
	TaskDelay           time.Duration
	ReconnectBackoff    time.Duration
	ReconnectBackoffMax time.Duration
	ReceiveBuffer       SocketBuffer
	// client.rack; in a Spec, a rack of the cluster, OwnRack or empty
	Rack    string
	Quota   Quota
	Streams StreamsConfig
	Share   ShareConfig

	Librdkafka LibrdkafkaConsumerConfig
	Library    LibraryConsumerConfig
}

// ConsumerSettingRules returns the rules for the consumer settings that the models use
// (ConsumerConfig.java of 4.3; the defaults are unchanged since 4.0). Kafka defines no range for
// the session timeout and the heartbeat interval.
func ConsumerSettingRules(protocol RebalanceProtocol, c *ConsumerConfig) []SettingRule {
	return append([]SettingRule{
		{
			"auto.commit.interval.ms",
			"5000",
			"how often offsets are committed",
			bindMillis(intRangeAtLeast(0), &c.AutoCommitInterval),
		},
		{
			"auto.offset.reset",
			"latest",
			"where a group starts if it has no committed offset",
			Binding{Set: func(text string) error { return setOffsetReset(c, text) }},
		},
		{
			"fetch.max.bytes",
			"52428800",
			"maximum total bytes in a fetch",
			BindInt(intRangeAtLeast(0), &c.FetchMaxBytes),
		},
		{
			"fetch.max.wait.ms",
			"500",
			"maximum time that a broker waits for fetch.min.bytes",
			bindMillis(intRangeAtLeast(0), &c.FetchMaxWait),
		},
		{
			"fetch.min.bytes",
			"1",
			"minimum bytes that a broker collects before it responds to a fetch",
			BindInt(intRangeAtLeast(0), &c.FetchMinBytes),
		},
		{
			"group.instance.id",
			"",
			"enables static membership: a consumer that returns within the session timeout causes no rebalance",
			bindNonEmptyStringToBool(&c.StaticMembership, "dynamic membership"),
		},
		{
			"group.remote.assignor",
			"",
			"consumer protocol: the server-side assignor, uniform or range",
			Binding{Set: func(text string) error {
				return setRemoteAssignor(&c.Assignor, protocol, text)
			}},
		},
		{
			"heartbeat.interval.ms",
			"3000",
			"how often a consumer sends a heartbeat to the group coordinator",
			bindMillis(intRangeAtLeast(1), &c.HeartbeatInterval),
		},
		{
			"internal.leave.group.on.close",
			"true",
			"whether a closing consumer sends LeaveGroup; Kafka Streams does not, " +
				"so the group waits for its session timeout",
			bindEnum([]string{"true", "false"}, func(i int) { c.StaysOnClose = i == 1 }),
		},
		{
			"isolation.level",
			"read_uncommitted",
			"whether the consumer reads records of open and aborted transactions",
			bindEnum([]string{"read_uncommitted", "read_committed"}, func(i int) { c.ReadCommitted = i == 1 }),
		},
		{
			"max.partition.fetch.bytes",
			"1048576",
			"maximum bytes per partition in a fetch",
			BindInt(intRangeAtLeast(0), &c.PartitionFetchMax),
		},
		{
			"max.poll.interval.ms",
			"300000",
			"maximum time between two polls before the consumer leaves the group",
			bindMillis(intRangeAtLeast(1), &c.MaxPollInterval),
		},
		{
			"max.poll.records",
			"500",
			"maximum number of records that a poll returns",
			BindInt(intRangeAtLeast(1), &c.MaxPollRecords),
		},
		connectionRule("metadata.max.age.ms", &c.MetadataMaxAge),
		{
			"partition.assignment.strategy",
			"",
			"the partition assignors, which also select the eager or cooperative protocol",
			Binding{Set: func(text string) error {
				return setAssignor(&c.Assignor, protocol, text)
			}},
		},
		connectionRule("reconnect.backoff.max.ms", &c.ReconnectBackoffMax),
		connectionRule("reconnect.backoff.ms", &c.ReconnectBackoff),
		connectionRule("request.timeout.ms", &c.RequestTimeout),
		connectionRule("retry.backoff.max.ms", &c.RetryBackoffMax),
		connectionRule("retry.backoff.ms", &c.RetryBackoff),
		securityProtocolRule("security.protocol", "fetch responses", &c.TLS),
		{
			"scheduled.rebalance.max.delay.ms",
			"",
			"how long Kafka Connect waits before it reassigns the tasks of a lost worker",
			bindMillis(intRangeAtLeast(0), &c.TaskDelay),
		},
		{
			"session.timeout.ms",
			"45000",
			"how long a consumer can miss heartbeats before its partitions are reassigned",
			bindMillis(intRangeAtLeast(1), &c.SessionTimeout),
		},
		connectionRule("socket.connection.setup.timeout.max.ms", &c.ConnectTimeoutMax),
		connectionRule("socket.connection.setup.timeout.ms", &c.ConnectTimeout),
	}, slices.Concat(consumerNetworkRules(c), StreamsSettingRules(&c.Streams), shareSettingRules(c),
		QuotaSettingRules(&c.Quota))...)
}

// DefaultConsumerConfig returns the config of a consumer without explicit settings. In the KIP-848
// consumer protocol the broker sets the heartbeat interval (group.consumer.heartbeat.interval.ms,
// GroupCoordinatorConfig.java).
func DefaultConsumerConfig(client ClientLibrary, protocol RebalanceProtocol) ConsumerConfig {
	config := defaultConfig(func(c *ConsumerConfig) []SettingRule { return ConsumerSettingRules(protocol, c) })
	config.RebalanceTimeout = config.MaxPollInterval
	// The Java client waits for the retry backoff between metadata refreshes (Metadata.java).
	config.MetadataMinAge = config.RetryBackoff
	client.definition().consumerDefaults(&config)
	config.Assignor = client.groupSupport().assignor
	if protocol != Eager {
		// KIP-848's uniform assignor is also balanced and sticky, so it is modelled as StickyAssignor
		config.Assignor = StickyAssignor
	}
	if protocol.IsBrokerAssigned() {
		config.HeartbeatInterval = 5 * time.Second
	}
	return config
}

// DecodeConsumerConfig decodes a group's config and, for franz-go, its client_options.
// CheckSessionTimeout separately checks the cluster's limits on the session timeout.
func DecodeConsumerConfig(
	client ClientLibrary,
	protocol RebalanceProtocol,
	settings, options []Setting,
) (ConsumerConfig, []diag.Problem) {
	config := DefaultConsumerConfig(client, protocol)
	problems := applySettings(ConsumerScope, settings, client.ConsumerRules(protocol, &config))
	problems = append(problems, applyClientOptions(client, options, FranzGoConsumerOptionRules(&config))...)
	if len(problems) > 0 {
		return config, problems
	}
	if protocol == ConsumerProtocol {
		problems = CheckBrokerControlledSettings(settings)
	}
	return config, append(problems, client.definition().finalizeConsumer(&config, protocol, settings, options)...)
}

// setOffsetReset parses auto.offset.reset, whose values must be lower case
// (AutoOffsetResetStrategy.fromString).
func setOffsetReset(c *ConsumerConfig, text string) error {
	c.ResetEarliest = text == "earliest"
	c.ResetNone = text == "none"
	c.ResetDuration = 0
	c.ResetRewind = 0
	switch duration, isByDuration := strings.CutPrefix(text, "by_duration:"); {
	case text == "earliest", text == "latest", text == "none":
		return nil
	case isByDuration:
		d, err := ParseISODuration(duration)
		c.ResetDuration = d
		return err
	case slices.Contains([]string{"earliest", "latest", "none"}, strings.ToLower(text)):
		return fmt.Errorf("%q is not a valid value, because Kafka requires lower case; write %s",
			text, strings.ToLower(text))
	default:
		return fmt.Errorf("%q is not a valid value; use earliest, latest, none, or a duration such as by_duration:PT1H",
			text)
	}
}

var isoDurationRegex = regex.Lazy(`^(?i)P(?:(\d+)D)?(T(?:(\d+)H)?(?:(\d+)M)?(?:(\d+(?:\.\d{0,9})?)S)?)?$`)

// ParseISODuration parses a duration like java.time.Duration.parse: days, hours, minutes and
// seconds, as in P1DT2H30M5.5S.
func ParseISODuration(text string) (time.Duration, error) {
	parts := isoDurationRegex().FindStringSubmatch(text)
	if parts == nil || strings.EqualFold(parts[2], "T") || len(text) < len("P1D") {
		return 0, fmt.Errorf(
			"%q is not an ISO 8601 duration; write a value such as by_duration:PT1H or by_duration:P7D", text,
		)
	}
	total := 0.0
	for i, unit := range []time.Duration{24 * time.Hour, 0, time.Hour, time.Minute, time.Second} {
		if digits := parts[i+1]; digits != "" && unit > 0 {
			v, err := strconv.ParseFloat(digits, 64)
			if err != nil {
				return 0, fmt.Errorf("%q is too long; use a shorter duration", text)
			}
			total += v * float64(unit)
		}
	}
	switch {
	case total <= 0:
		return 0, errors.New("by_duration needs a duration above 0")
	case total >= float64(quantity.Forever):
		return 0, fmt.Errorf("%q is too long; use a shorter duration", text)
	}
	return time.Duration(total), nil
}

// ParseAssignors parses partition.assignment.strategy, a list of assignor class names (with or
// without their package) or protocol names. It returns the first assignor, which is the preferred
// one, and whether the group uses eager rebalancing. A group rebalances cooperatively only if all
// its assignors support that (ConsumerCoordinator's constructor).
func ParseAssignors(text string) (first Assignor, eager bool, err error) {
	for word := range strings.SplitSeq(strings.Trim(text, "[]"), ",") {
		word = strings.TrimSpace(word)
		var assignor Assignor
		switch strings.TrimPrefix(word, "org.apache.kafka.clients.consumer.") {
		case "RangeAssignor", "range":
			assignor = RangeAssignor
			eager = true
		case "StickyAssignor", "sticky":
			assignor = StickyAssignor
			eager = true
		case "CooperativeStickyAssignor", "cooperative-sticky":
			assignor = StickyAssignor
		case "RoundRobinAssignor", "roundrobin":
			assignor = RoundRobinAssignor
			eager = true
		default:
			return 0, false,
				fmt.Errorf("%q is not an assignor; use range, roundrobin, sticky or cooperative-sticky", word)
		}
		first = cmp.Or(first, assignor)
	}
	return first, eager, nil
}

// setAssignor parses partition.assignment.strategy and checks it against the group's protocol.
func setAssignor(field *Assignor, protocol RebalanceProtocol, text string) error {
	if protocol == ConsumerProtocol {
		return nil // Skip the setting here, because CheckBrokerControlledSettings reports it as invalid.
	}
	first, eager, err := ParseAssignors(text)
	switch {
	case err != nil:
		return err
	case eager && protocol == Cooperative:
		return fmt.Errorf("%s selects eager rebalancing, but the group has protocol: cooperative; "+
			"use only cooperative-sticky, or set protocol: eager", text)
	case !eager && protocol == Eager:
		return fmt.Errorf("%s selects cooperative rebalancing, but the group has protocol: eager; use range, "+
			"roundrobin or sticky, or set protocol: cooperative", text)
	}
	*field = first
	return nil
}

// setRemoteAssignor parses group.remote.assignor, which clients reject in the classic protocol
// (ConsumerConfig.CLASSIC_PROTOCOL_UNSUPPORTED_CONFIGS).
func setRemoteAssignor(field *Assignor, protocol RebalanceProtocol, text string) error {
	switch {
	case text == "":
	case protocol != ConsumerProtocol:
		return errors.New(
			"it applies only to the consumer protocol; set protocol: consumer, or use partition.assignment.strategy",
		)
	case text == "uniform":
		*field = StickyAssignor
	case text == "range":
		*field = RangeAssignor
	default:
		return fmt.Errorf("%q is not a server-side assignor; use uniform or range", text)
	}
	return nil
}

// ApplyBrokerConfig takes the heartbeat interval and session timeout from the broker's config if
// the group uses the KIP-848 consumer protocol.
func (c *ConsumerConfig) ApplyBrokerConfig(protocol RebalanceProtocol, broker *BrokerConfig) {
	if protocol == ConsumerProtocol {
		c.HeartbeatInterval = broker.ConsumerHeartbeat
		c.SessionTimeout = broker.ConsumerSession
	}
}

// IsBrokerControlledSetting reports whether the broker controls a setting in the KIP-848 consumer
// protocol, so that clients reject it (ConsumerConfig.CONSUMER_PROTOCOL_UNSUPPORTED_CONFIGS).
func IsBrokerControlledSetting(name string) bool {
	return name == "session.timeout.ms" || name == "heartbeat.interval.ms" || name == "partition.assignment.strategy"
}

// CheckBrokerControlledSettings returns a problem for each setting that clients may not set in the KIP-848
// consumer protocol.
func CheckBrokerControlledSettings(settings []Setting) []diag.Problem {
	var problems []diag.Problem
	for _, s := range settings {
		if IsBrokerControlledSetting(s.Name) {
			problems = append(problems, ProblemAtName(s,
				"%s cannot be set with the consumer protocol, because the broker controls it; remove it", s.Name))
		}
	}
	return problems
}

// finalizeJavaConsumerConfig applies the adjustments that the Java consumer makes on construction, and
// returns the conflicts that it would reject.
func finalizeJavaConsumerConfig(c *ConsumerConfig, protocol RebalanceProtocol, settings, _ []Setting) []diag.Problem {
	// the Java consumer sends max.poll.interval.ms as its rebalance timeout (GroupRebalanceConfig.java)
	c.RebalanceTimeout = c.MaxPollInterval
	// Enforce a backoff of at least 1 ms: even without a backoff, a retry has to wait for one
	// request and its response.
	c.RetryBackoffMax = max(c.RetryBackoffMax, time.Millisecond)
	c.RetryBackoff = min(max(c.RetryBackoff, time.Millisecond), c.RetryBackoffMax)
	adjustReconnectBackoff(settings, &c.ReconnectBackoff, &c.ReconnectBackoffMax)
	c.ReconnectBackoffMax = max(c.ReconnectBackoffMax, time.Millisecond)
	c.ConnectTimeout = max(min(c.ConnectTimeout, c.ConnectTimeoutMax), time.Millisecond)
	c.MetadataMinAge = c.RetryBackoff
	if protocol != ConsumerProtocol && c.HeartbeatInterval >= c.SessionTimeout {
		return []diag.Problem{ConflictProblem(settings, []string{"heartbeat.interval.ms", "session.timeout.ms"},
			// The Java client enforces this constraint in Heartbeat.java.
			"heartbeat.interval.ms (%v) must be less than session.timeout.ms (%v)",
			c.HeartbeatInterval, c.SessionTimeout)}
	}
	return nil
}

// CheckSessionTimeout returns a problem if the session timeout is outside
// group.min.session.timeout.ms … group.max.session.timeout.ms. The cluster would respond with
// INVALID_SESSION_TIMEOUT (GroupMetadataManager.classicGroupJoin).
func CheckSessionTimeout(
	broker BrokerConfig,
	protocol RebalanceProtocol,
	config ConsumerConfig,
	settings []Setting,
) []diag.Problem {
	least := broker.GroupMinSessionTimeout
	most := broker.GroupMaxSessionTimeout
	s, ok := FindSetting(settings, "session.timeout.ms")
	if protocol.IsBrokerAssigned() || (config.SessionTimeout >= least && config.SessionTimeout <= most) {
		return nil
	}
	const bounds = "session.timeout.ms (%v) must be between the cluster's group.min.session.timeout.ms (%v) and " +
		"group.max.session.timeout.ms (%v)"
	if !ok { // Report the problem without a file position, because session.timeout.ms is not set.
		return []diag.Problem{{Message: fmt.Sprintf(bounds, config.SessionTimeout, least, most)}}
	}
	return []diag.Problem{ProblemAtValue(s, bounds, config.SessionTimeout, least, most)}
}

// FixedReadReplicaLease returns how long the library's consumer stays with a read replica, or 0 if that is its
// metadata.max.age.ms. Group.ReadReplicaLease in package scenario cites the sources.
func (l ClientLibrary) FixedReadReplicaLease() time.Duration {
	switch l { //nolint:exhaustive // the other libraries follow the Java client
	case Librdkafka:
		return 5 * time.Minute
	case FranzGo:
		return 30 * time.Minute
	}
	return 0
}
