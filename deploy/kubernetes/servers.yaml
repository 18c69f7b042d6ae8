# Three servers, for the namespace zab. docs/operate/kubernetes.md has the steps.
apiVersion: v1
kind: ConfigMap
metadata:
  name: zab-cluster # shared with any observers
data:
  ZAB_CLUSTER: main
  ZAB_PEERS: 1=zab-1.zab-peers:7400,2=zab-2.zab-peers:7400,3=zab-3.zab-peers:7400
  ZAB_TLS_SHARED_KEY: /keys/zab.key
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: zab-server
data:
  ZAB_JOIN_ONLY: "true"
  ZAB_FOLLOW_PEERS: "true"
  ZAB_DATA_DIR: /data/zab
  ZAB_BACKUP_DIR: /backups/zab
  ZAB_TRANSPORT_BIND_HOST: 0.0.0.0
  ZAB_HTTP_ADDRESS: 0.0.0.0:8081
  ZAB_HTTP_CERT: /api/api.pem
  ZAB_HTTP_KEY: /api/api.key
  ZAB_HTTP_TOKENS: /api/tokens
  ZAB_CLIENT_ADDRESS: 0.0.0.0:7500 # with the same certificate and token file
---
apiVersion: v1
kind: Service
metadata:
  name: zab-peers
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: zab}
  ports:
    - {name: zab, port: 7400}
---
apiVersion: v1
kind: Service
metadata:
  name: zab
spec:
  sessionAffinity: ClientIP # An HTTP client's locks and receipts are valid only at the node that issued them.
  selector: {app: zab}
  ports:
    - {name: https, port: 8081}
---
apiVersion: v1
kind: Service
metadata:
  name: zab-clients # It has no affinity, so that a client can leave a frozen server.
spec:
  selector: {app: zab}
  ports:
    - {name: tcp-clients, port: 7500}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: zab
spec:
  podSelector:
    matchLabels: {app: zab}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector: {} # the servers' own namespace
    - from:
        - namespaceSelector:
            matchLabels: {zab-clients: "true"}
      ports:
        - {port: 7500}
    - from:
        - namespaceSelector:
            matchLabels: {zab-http: "true"}
      ports:
        - {port: 8081}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: zab
spec:
  serviceName: zab-peers
  replicas: 3
  ordinals: {start: 1}
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: zab}
  template:
    metadata:
      labels: {app: zab}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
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
                matchLabels: {app: zab}
      containers:
        - name: zab
          image: zab:local
          ports:
            - {name: http, containerPort: 8081}
            - {name: zab, containerPort: 7400}
            - {name: clients, containerPort: 7500}
          envFrom:
            - configMapRef: {name: zab-cluster}
            - configMapRef: {name: zab-server}
            # Exists only during the first start, and overrides ZAB_JOIN_ONLY.
            - configMapRef: {name: zab-bootstrap, optional: true}
          env:
            - name: ZAB_ID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          resources:
            requests: {cpu: "1", memory: 1Gi}
            limits: {memory: 1Gi}
          lifecycle:
            preStop:
              sleep: {seconds: 10}
          startupProbe:
            httpGet: {path: /health/started, port: http}
            periodSeconds: 5
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /health/live, port: http}
            timeoutSeconds: 5
          readinessProbe:
            httpGet: {path: /health/ready, port: http}
            periodSeconds: 2
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            - {name: key, mountPath: /keys, readOnly: true}
            - {name: api, mountPath: /api, readOnly: true}
            - {name: data, mountPath: /data}
            - {name: backups, mountPath: /backups}
      volumes:
        - name: tmp
          emptyDir: {}
        - name: key
          secret: {secretName: zab-key, defaultMode: 0440}
        - name: api
          secret: {secretName: zab-api, defaultMode: 0440}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 5Gi}
    - metadata: {name: backups}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: zab
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: zab}
