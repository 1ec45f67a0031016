apiVersion: apps/v1
kind: Deployment
metadata:
  name: history
  labels: &labels
    app: history
spec:
  selector: {matchLabels: {app: history}}
  template:
    metadata:
      labels: {app: history}
    spec:
      containers:
        - name: app
          image: registry/history:1.2.3
          args: ["--group", "history"]
          resources:
            requests: {cpu: 500m, memory: 512Mi}
            limits: {cpu: "1", memory: 1Gi}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: history}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: history}
  minReplicas: 2
  maxReplicas: 4
  metrics:
    - type: Resource
      resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}
