# docs/configure/pbxs-and-voice-agents.md#rolling-updates-of-servers. Set both images, and apply it to one namespace.
apiVersion: sip.rehome.dev/v1alpha1
kind: SipCluster
metadata: { name: edge }
spec:
  image: registry.example/rehome:0.10.0
  listeners:
    # Everyone may call the servers. If you know your callers, name their networks instead of `any`.
    - { name: outside, port: 5060, sources: [any], trusted: false, contact: Service }
    - { name: inside, port: 5070, contact: Service }
  routes:
    - { from: outside, to: servers, via: inside }
  targets:
    - name: servers
      service: { name: agents, port: sip }
      balance: CallId
      probe: { intervalSeconds: 1, timeoutSeconds: 1 }
      whenServerDrains: Wait
      whenServerLost: HangUp
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: agents }
spec:
  replicas: 3
  selector: { matchLabels: { app: agents } }
  # An old server begins to drain only when a new one has been ready for a while.
  minReadySeconds: 5
  strategy:
    rollingUpdate: { maxSurge: 100%, maxUnavailable: 0 }
  template:
    metadata: { labels: { app: agents } }
    spec:
      # Your longest call. The kubelet ends the server after this time, with or without calls.
      terminationGracePeriodSeconds: 3600
      securityContext: { runAsNonRoot: true, runAsUser: 1000, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: agent
          # Built from examples/voice-agent. Your own image needs sh and curl for the hook, and its own readiness probe.
          image: registry.example/agent:1.0.0
          ports:
            - { name: sip, containerPort: 5060, protocol: UDP }
          env:
            - { name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
          readinessProbe: { httpGet: { path: /healthz, port: 8080 }, periodSeconds: 2 }
          lifecycle:
            preStop:
              exec:
                command:
                  - sh
                  - -c
                  # Without -m, curl waits for minutes at a proxy whose node is gone.
                  - until curl -fsS -m 15 "http://edge-mesh:9090/servers/drain?address=$POD_IP"; do sleep 1; done
          resources: { requests: { cpu: 100m } }
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
---
apiVersion: v1
kind: Service
metadata: { name: agents }
spec:
  clusterIP: None
  selector: { app: agents }
  ports:
    - { name: sip, port: 5060, protocol: UDP }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: agents }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: agents } }
