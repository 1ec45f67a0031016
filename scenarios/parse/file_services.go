package parse

import (
	"cmp"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

type rawService struct {
	instances, threads             yamlValue[int]
	serviceTime                    yamlValue[time.Duration]
	timeDistribution               yamlValue[rawServiceTime]
	calledServices                 yamlValue[[]yamlValue[string]]
	timeout, backoff, networkDelay yamlValue[time.Duration]
	retries                        yamlValue[int]
	publishTopic                   yamlValue[string]
	// whether the service responds only after Kafka acknowledges its record
	waitsForAck yamlValue[bool]
}

func serviceSchema(f *rawService) mapSchema {
	return mapSchema{"a service", []mapField{
		{"instances", "number of identical instances (default: 1)", intDecoder(&f.instances, 1, maxClients)},
		{
			"threads",
			"the number of calls that an instance handles at once; further calls are queued",
			intDecoder(&f.threads, 1, maxThreads).required(),
		},
		{
			"time",
			"the service's own time per call, excluding downstream calls, such as 2 ms, {median: 2 ms, " +
				"p99: 20 ms} or {mean: 2 ms, distribution: exponential}",
			unionDecoder{
				scalar: durationDecoder(&f.serviceTime, 0), object: mapDecoder(&f.timeDistribution, serviceTimeSchema),
			}.toDecoder().required(),
		},
		{
			"calls",
			"downstream services that are called in sequence for each call, such as [cassandra, evcache]",
			serviceCallsDecoder(&f.calledServices),
		},
		{"timeout", "timeout for downstream calls (default: none)", durationDecoder(&f.timeout, 1)},
		{"retries", "number of retries of a downstream call (default: 0)", intDecoder(&f.retries, 0, maxCallRetries)},
		{"backoff", "wait before each retry (default: 0 s)", durationDecoder(&f.backoff, 0)},
		{"network", "one-way network delay to this service (default: 0 s)", durationDecoder(&f.networkDelay, 0)},
		{
			"publishes",
			"a topic to which the service writes one record per call, using the producer with the service's name",
			referenceDecoder(&f.publishTopic),
		},
		{
			"answers",
			"when a publishing service responds: once the record is buffered by its producer, " +
				"or once it is acknowledged (default: buffered)",
			switchDecoder(&f.waitsForAck, "buffered", "acknowledged"),
		},
	}}
}

func serviceCallsDecoder(dst *yamlValue[[]yamlValue[string]]) decoder {
	return listDecoder(dst, maxServices, referenceDecoder)
}

type rawServiceTime struct {
	median, p99, mean yamlValue[time.Duration]
	distribution      yamlValue[scenario.Distribution]
}

func serviceTimeSchema(f *rawServiceTime) mapSchema {
	return mapSchema{"time", []mapField{
		{"median", "the median, such as 2 ms", durationDecoder(&f.median, 1)},
		{"p99", "the 99th percentile, such as 20 ms", durationDecoder(&f.p99, 1)},
		{"mean", "the mean, such as 2 ms", durationDecoder(&f.mean, 0)},
		{"distribution", "the distribution around the mean (default: fixed)", enumDecoder(&f.distribution,
			choice("fixed", scenario.FixedDistribution), choice("exponential", scenario.ExponentialDistribution))},
	}}
}

type rawRequestSource struct {
	name, targetService yamlValue[string]
	rawLoad
	arrivalProcess           yamlValue[scenario.ArrivalProcess]
	timeout, backoff         yamlValue[time.Duration]
	retries, retryBufferSize yamlValue[int]
	rollout                  yamlValue[rawRollout]
}

// requestSourceDecoder decodes an entry of the requests list. It reads the mean record size first,
// because a rate in bytes/s must be converted to requests per second.
func requestSourceDecoder(dst *yamlValue[rawRequestSource]) decoder {
	f := mapDecoder(dst, requestSourceSchema)
	read := f.decode
	f.decode = func(r *parser, label string, n *node) {
		dst.val.meanRecordSize = cmp.Or(peekMeanRecordSize(n), defaultRequestSize)
		read(r, label, n)
	}
	return f
}

func requestSourceSchema(f *rawRequestSource) mapSchema {
	return mapSchema{"requests", []mapField{
		{"name", "a name for the callers, such as devices", nameDecoder(&f.name).required()},
		{"to", "the service to call", referenceDecoder(&f.targetService).required()},
		{"rate", "the request rate, such as 4000/s, or a curve as for a producer", f.rateDecoder().required()},
		{
			"record_size",
			"size of the record that a service publishes per request, written as for a producer (default: 1 KiB)",
			f.recordSizeDecoder(),
		},
		{
			"arrivals",
			"how requests are spaced in time (default: poisson)",
			enumDecoder(&f.arrivalProcess, choice("poisson", scenario.PoissonArrivals),
				choice("even", scenario.EvenlySpacedArrivals)),
		},
		{"timeout", "timeout for each attempt (default: none)", durationDecoder(&f.timeout, 1)},
		{"retries", "number of retries per request (default: 0)", intDecoder(&f.retries, 0, maxCallRetries)},
		{"backoff", "wait before each retry (default: 0 s)", durationDecoder(&f.backoff, 0)},
		{
			"buffer",
			"total number of requests that can wait for a retry; further ones are dropped (default: no limit)",
			intDecoder(&f.retryBufferSize, 0, maxRecordKeys),
		},
		{
			"rollout",
			"moves users to another service in steps, with shadow traffic and a validator",
			mapDecoder(&f.rollout, rolloutSchema),
		},
	}}
}
