# 100,000 requests/s are sent to a service that answers 32,000 (2 instances x 16 threads / 1 ms). In
# 10 s of load and 5 s of drain it answers 480,000, and the other 520,000 are still queued at the end.
# The last request that is answered was sent at 4.8 s, and so has waited for 10.2 s.
# The memory that such a queue takes is checked in models/services.
# model: flow
scenario: overloaded-service-flow
duration: 10 s
drain: 5 s
replications: 1
services:
  shop: {instances: 2, threads: 16, time: 1 ms}
requests: [{name: browsers, to: shop, rate: 100000/s}]
expect:
  - min(requests.answered) > 479000
  - max(requests.answered) < 481000
  # Five standard deviations of the million Poisson arrivals.
  - min(requests.in_flight_at_end) > 515000
  - max(requests.in_flight_at_end) < 525000
  - max(requests.latency) > 10.1 s
  - max(requests.latency) < 10.3 s
