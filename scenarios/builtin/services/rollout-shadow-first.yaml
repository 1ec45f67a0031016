# Question: How do users move safely to a new path?
#
# The services and the bug are the same as in rollout-wrong-results. Here the new API first gets an
# hour of shadow traffic, and the validator compares a tenth of all results.
#
# What happens: the validator sees one mismatch per second and raises its alarm after about 5 s.
# The rollout ends before its first step, so no user gets a wrong result.
#
# Look at rollout.detection_time, and at rollout.shadow.overhead, which is the cost of shadowing.
#
# Try:
#   --set faults=[]
#       Without the bug, all users move. Shadowing then runs for three hours.
scenario: rollout-shadow-first
description: An hour of shadow traffic finds a rare bug before the new path serves any user.
duration: 4 h
replications: 30

services:
  old-api: {instances: 40, threads: 16, time: 3 ms}
  new-api: {instances: 20, threads: 16, time: 1 ms}

requests:
  - name: devices
    to: old-api
    rate: 100000/s
    timeout: 1 s
    rollout:
      to: new-api
      users: 3000000
      steps: [{at: 1 h, share: 1 %}, {at: 90 min, share: 5 %}, {at: 2 h, share: 25 %}, {at: 3 h, share: 100 %}]
      shadow: 100 %
      validator: {sample: 10 %, mismatches: 5}
      rollback_after: 2 min

faults:
  - {at: 0 s, kind: service_wrong, target: new-api, share: 0.01 %}

objectives:
  - requests.wrong == 0

expect:
  # 100,000/s x 10 % x 0.01 % is one mismatch per second. The chance of fewer than 5 in 30 s is 4e-9.
  - max(rollout.detection_time) < 30 s
  - max(rollout.users_affected) == 0
  # Each request that takes 3 ms gets a copy that takes 1 ms.
  - rollout.shadow.overhead > 32 %
  - rollout.shadow.overhead < 35 %
