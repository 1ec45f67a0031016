scenario: failing-service
duration: 10 min
services: {api: {threads: 8, time: 1 ms}}
requests: [{name: users, to: api, rate: 100/s, timeout: 1 s}]
faults: [{at: 5 min, kind: service_errors, target: api, share: 2 %}]
