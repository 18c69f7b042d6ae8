# Three voters of this sample, whose probes ask the operator's port. The Dockerfile builds their image. Create the secret with:
#   kubectl create secret generic reports-zab --from-file=zab.key --from-file=tokens
# docs/operate/kubernetes.md creates those two files, and explains the settings.
apiVersion: v1
kind: Service
metadata:
  name: reports-peers
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: reports}
  ports:
    - {name: zab, port: 7400}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: reports
spec:
  serviceName: reports-peers
  replicas: 3
  ordinals: {start: 1}
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: reports}
  template:
    metadata:
      labels: {app: reports}
    spec:
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: reports}
      containers:
        - name: reports
          image: reports:1.0
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          ports:
            - {name: operator, containerPort: 8081}
            - {name: zab, containerPort: 7400}
          env:
            - name: ZAB_ID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
            - {name: ZAB_PEERS, value: "1=reports-1.reports-peers:7400,2=reports-2.reports-peers:7400,3=reports-3.reports-peers:7400"}
            - {name: ZAB_FOLLOW_PEERS, value: "true"}
            - {name: ZAB_DATA_DIR, value: /data/zab}
            - {name: ZAB_TLS_SHARED_KEY, value: /keys/zab.key}
            - {name: ZAB_TRANSPORT_BIND_HOST, value: 0.0.0.0}
            - {name: ZAB_HTTP_ADDRESS, value: "0.0.0.0:8081"}
            - {name: ZAB_HTTP_TOKENS, value: /keys/tokens}
            - {name: JAVA_TOOL_OPTIONS, value: "-XX:MaxRAMPercentage=60 -XX:+ExitOnOutOfMemoryError"}
          resources:
            requests: {cpu: "1", memory: 1Gi}
            limits: {memory: 1Gi}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: keys, mountPath: /keys, readOnly: true}
          startupProbe:
            httpGet: {path: /health/started, port: operator}
            periodSeconds: 5
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /health/live, port: operator}
            timeoutSeconds: 5
          readinessProbe:
            httpGet: {path: /health/ready, port: operator}
            periodSeconds: 2
      volumes:
        - name: keys
          secret: {secretName: reports-zab, defaultMode: 0440}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 5Gi}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: reports
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: reports}
