# Three voters of a Spring Boot service. docs/operate/kubernetes.md explains the settings.
apiVersion: v1
kind: Service
metadata:
  name: billing-peers
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app: billing
  ports:
    - name: zab
      port: 7400
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: billing
spec:
  serviceName: billing-peers
  replicas: 3
  ordinals:
    start: 1
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app: billing
  template:
    metadata:
      labels:
        app: billing
    spec:
      terminationGracePeriodSeconds: 90
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile: {type: RuntimeDefault}
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app: billing
      containers:
        - name: billing
          image: billing:1.0
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          ports:
            - name: http
              containerPort: 8080
            - name: zab
              containerPort: 7400
          env:
            - name: ZAB_ID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
            - name: ZAB_PEERS
              value: 1=billing-1.billing-peers:7400,2=billing-2.billing-peers:7400,3=billing-3.billing-peers:7400
            - name: ZAB_FOLLOWPEERS
              value: "true"
            - name: ZAB_DATADIR
              value: /data/zab
            - name: ZAB_TLS_SHAREDKEY
              value: /keys/zab.key
            - name: ZAB_TRANSPORT_BINDHOST
              value: 0.0.0.0
            - name: ZAB_HTTP_ADDRESS
              value: 127.0.0.1:8081
            - name: ZAB_HTTP_TOKENS
              value: /keys/tokens
            - name: JAVA_TOOL_OPTIONS
              value: -XX:MaxRAMPercentage=60 -XX:+ExitOnOutOfMemoryError
          resources:
            requests:
              cpu: "1"
              memory: 1Gi
            limits:
              memory: 1Gi
          volumeMounts:
            - name: data
              mountPath: /data
            - name: keys
              mountPath: /keys
              readOnly: true
          lifecycle:
            preStop:
              sleep:
                seconds: 10
          startupProbe:
            httpGet:
              path: /actuator/health/liveness
              port: http
            periodSeconds: 5
            failureThreshold: 60
          livenessProbe:
            httpGet:
              path: /actuator/health/liveness
              port: http
            timeoutSeconds: 5
          readinessProbe:
            httpGet:
              path: /actuator/health/readiness
              port: http
            periodSeconds: 2
      volumes:
        - name: keys
          secret:
            secretName: billing-zab
            defaultMode: 0440
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 5Gi
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: billing
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: billing
