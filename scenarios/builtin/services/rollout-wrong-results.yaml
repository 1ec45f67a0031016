# Question: How do users move safely to a new path?
#
# The new API returns a wrong result for 1 request in 10,000. Users move to it from the start, and
# only a small part of the old API's requests is shadowed and compared.
#
# What happens: the validator compares about 10 pairs per second, so it needs about 5,000 s to see
# 5 mismatches. By then the rollout has usually reached a quarter of the users.
#
# Look at rollout.detection_time, requests.wrong and rollout.users_affected for each step.
# rollout-shadow-first finds the same bug before any user sees it.
#
# Try:
#   --set requests.devices.rollout.validator.sample=100%
#       The alarm comes about 100 times sooner, during the first step.
scenario: rollout-wrong-results
description: A rare bug in the new path reaches thousands of users, because the validator compares too few results.
duration: 4 h
replications: 12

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
      steps: [{at: 0 s, share: 1 %}, {at: 30 min, share: 5 %}, {at: 1 h, share: 25 %}, {at: 3 h, share: 100 %}]
      shadow: 1 %
      validator: {sample: 1 %, mismatches: 5}
      rollback_after: 2 min

faults:
  - {at: 0 s, kind: service_wrong, target: new-api, share: 0.01 %}

objectives:
  - requests.wrong == 0

expect:
  # A wrong result is still a response.
  - requests.availability == 100 %
  # Even an immediate alarm leaves 2 min x 1,000/s x 0.01 % = 12 wrong results. If there is no alarm,
  # the four steps add up to 180 + 900 + 18,000 + 36,000.
  - requests.wrong > 12
  - max(requests.wrong) < 60000
