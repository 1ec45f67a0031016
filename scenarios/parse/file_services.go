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
	waitsForAck                    yamlValue[bool] // whether the service responds only after Kafka acknowledges its record
}

func serviceSchema(f *rawService) mapSchema {
	return mapSchema{"a service", []mapField{
		{"instances", "how many equal ones there are; 1", false, intDecoder(&f.instances, 1, maxClients)},
		{"threads", "how many calls an instance works on at a time; the others wait", true, intDecoder(&f.threads, 1, maxThreads)},
		{"time", "how long a call takes, without those that it makes itself, as in 2 ms, {median: 2 ms, p99: 20 ms} or {mean: 2 ms, distribution: exponential}", true, unionDecoder{
			scalar: durationDecoder(&f.serviceTime, 0), object: mapDecoder(&f.timeDistribution, serviceTimeSchema),
		}.toDecoder()},
		{"calls", "the services that each call waits for, one after the other, as in [cassandra, evcache]", false, serviceCallsDecoder(&f.calledServices)},
		{"timeout", "after which it gives up a call that it makes; never", false, durationDecoder(&f.timeout, 1)},
		{"retries", "how often it tries again; 0", false, intDecoder(&f.retries, 0, maxCallRetries)},
		{"backoff", "how long it waits before that; 0 s", false, durationDecoder(&f.backoff, 0)},
		{"network", "how long a call takes to get there, and an answer back; 0 s", false, durationDecoder(&f.networkDelay, 0)},
		{"publishes", "the topic to which it writes a record for each call, with the producer of its own name", false, referenceDecoder(&f.publishTopic)},
		{"answers", "when it does, if it publishes: buffered as soon as its producer has the record, or acknowledged; buffered", false, enumDecoder(&f.waitsForAck, enumChoice[bool]{"buffered", false}, enumChoice[bool]{"acknowledged", true})},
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
		{"median", "which half of the calls exceed, as in 2 ms", false, durationDecoder(&f.median, 1)},
		{"p99", "which one in a hundred exceeds, as in 20 ms", false, durationDecoder(&f.p99, 1)},
		{"mean", "the mean, as in 2 ms", false, durationDecoder(&f.mean, 0)},
		{"distribution", "how the time varies around its mean; fixed", false, enumDecoder(&f.distribution,
			enumChoice[scenario.Distribution]{"fixed", scenario.FixedDistribution}, enumChoice[scenario.Distribution]{"exponential", scenario.ExponentialDistribution})},
	}}
}

type rawRequestSource struct {
	name, targetService yamlValue[string]
	rawLoad
	arrivalProcess           yamlValue[scenario.ArrivalProcess]
	timeout, backoff         yamlValue[time.Duration]
	retries, retryBufferSize yamlValue[int]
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
		{"name", "who makes them, as in devices", true, nameDecoder(&f.name)},
		{"to", "the service that they call", true, referenceDecoder(&f.targetService)},
		{"rate", "how many come, as in 4000/s, or a curve as of a producer", true, f.rateDecoder()},
		{"record_size", "of what a service publishes for one, as of a producer; 1 KiB", false, f.recordSizeDecoder()},
		{"arrivals", "how they are spread over time; poisson", false, enumDecoder(&f.arrivalProcess, enumChoice[scenario.ArrivalProcess]{"poisson", scenario.PoissonArrivals}, enumChoice[scenario.ArrivalProcess]{"even", scenario.EvenlySpacedArrivals})},
		{"timeout", "after which a try is given up; never", false, durationDecoder(&f.timeout, 1)},
		{"retries", "how often each is tried again; 0", false, intDecoder(&f.retries, 0, maxCallRetries)},
		{"backoff", "how long it waits before that; 0 s", false, durationDecoder(&f.backoff, 0)},
		{"buffer", "how many can wait for a retry, of all together: further ones are dropped; no limit", false, intDecoder(&f.retryBufferSize, 0, maxRecordKeys)},
	}}
}
