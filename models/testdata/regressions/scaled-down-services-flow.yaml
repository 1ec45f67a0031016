# model: flow
# One of 200 instances gets 2,000 calls/s. Slowed down tenfold it completes 32 / 40 ms = 800, so 720,000
# queue up in 10 min. It then clears them at 8,000 - 2,000 calls/s in 120 s. All of its calls time out
# in these 720 s, which is 1.44 million.
scenario: scaled-down-services-flow
duration: 3 h
replications: 2
services:
  store: {instances: 200, threads: 32, time: 4 ms}
requests: [{name: devices, to: store, rate: 400000/s, timeout: 500 ms}]
faults: [{at: 1 h, kind: service_slow, target: instance 7 of store, factor: 10, duration: 10 min}]
expect:
  - min(requests.failed) > 1370000
  - max(requests.failed) < 1510000
