package parse

import (
	"cmp"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

type fileService struct {
	instances, threads        value[int]
	time                      value[time.Duration]
	law                       value[fileServiceTime]
	calls                     value[[]value[string]]
	timeout, backoff, network value[time.Duration]
	retries                   value[int]
	publishes                 value[string]
	answers                   value[bool] // only when the record is acknowledged
}

func serviceShape(f *fileService) shape {
	return shape{"a service", []field{
		{"instances", "how many equal ones there are; 1", false, wholeForm(&f.instances, 1, maxClients)},
		{"threads", "how many calls an instance works on at a time; the others wait", true, wholeForm(&f.threads, 1, maxThreads)},
		{"time", "how long a call takes, without those that it makes itself, as in 2 ms, {median: 2 ms, p99: 20 ms} or {mean: 2 ms, distribution: exponential}", true, eitherForm{
			scalar: durationForm(&f.time, 0), object: mapForm(&f.law, serviceTimeShape),
		}.form()},
		{"calls", "the services that each call waits for, one after the other, as in [cassandra, evcache]", false, callsForm(&f.calls)},
		{"timeout", "after which it gives up a call that it makes; never", false, durationForm(&f.timeout, 1)},
		{"retries", "how often it tries again; 0", false, wholeForm(&f.retries, 0, maxRetries)},
		{"backoff", "how long it waits before that; 0 s", false, durationForm(&f.backoff, 0)},
		{"network", "how long a call takes to get there, and an answer back; 0 s", false, durationForm(&f.network, 0)},
		{"publishes", "the topic to which it writes a record for each call, with the producer of its own name", false, referenceForm(&f.publishes)},
		{"answers", "when it does, if it publishes: buffered as soon as its producer has the record, or acknowledged; buffered", false, wordForm(&f.answers, word[bool]{"buffered", false}, word[bool]{"acknowledged", true})},
	}}
}

func callsForm(dst *value[[]value[string]]) form { return listForm(dst, maxServices, referenceForm) }

type fileServiceTime struct {
	median, p99, mean value[time.Duration]
	distribution      value[scenario.Distribution]
}

func serviceTimeShape(f *fileServiceTime) shape {
	return shape{"time", []field{
		{"median", "which half of the calls exceed, as in 2 ms", false, durationForm(&f.median, 1)},
		{"p99", "which one in a hundred exceeds, as in 20 ms", false, durationForm(&f.p99, 1)},
		{"mean", "the mean, as in 2 ms", false, durationForm(&f.mean, 0)},
		{"distribution", "how the time varies around its mean; fixed", false, wordForm(&f.distribution,
			word[scenario.Distribution]{"fixed", scenario.FixedTime}, word[scenario.Distribution]{"exponential", scenario.ExponentialTime})},
	}}
}

type fileRequests struct {
	name, to value[string]
	fileLoad
	arrivals         value[scenario.Arrivals]
	timeout, backoff value[time.Duration]
	retries, buffer  value[int]
}

// requestsForm looks first at how large the records are that a rate in bytes has.
func requestsForm(dst *value[fileRequests]) form {
	f := mapForm(dst, requestsShape)
	read := f.read
	f.read = func(r *reader, what string, n *node) {
		dst.is.record = cmp.Or(meanRecord(n), usualRequest)
		read(r, what, n)
	}
	return f
}

func requestsShape(f *fileRequests) shape {
	return shape{"requests", []field{
		{"name", "who makes them, as in devices", true, nameForm(&f.name)},
		{"to", "the service that they call", true, referenceForm(&f.to)},
		{"rate", "how many come, as in 4000/s, or a curve as of a producer", true, f.rateForm()},
		{"record_size", "of what a service publishes for one, as of a producer; 1 KiB", false, f.sizeForm()},
		{"arrivals", "how they are spread over time; poisson", false, wordForm(&f.arrivals, word[scenario.Arrivals]{"poisson", scenario.Poisson}, word[scenario.Arrivals]{"even", scenario.Even})},
		{"timeout", "after which a try is given up; never", false, durationForm(&f.timeout, 1)},
		{"retries", "how often each is tried again; 0", false, wholeForm(&f.retries, 0, maxRetries)},
		{"backoff", "how long it waits before that; 0 s", false, durationForm(&f.backoff, 0)},
		{"buffer", "how many can wait for a retry, of all together: further ones are dropped; no limit", false, wholeForm(&f.buffer, 0, maxKeys)},
	}}
}
