# A stateless Spring Boot service in its own namespace. It is a client of the servers of servers.yaml.
# The probes need the health groups of docs/operate/clients.md in the service's configuration.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: billing
  namespace: billing
spec:
  replicas: 2
  selector:
    matchLabels: {app: billing}
  template:
    metadata:
      labels: {app: billing}
    spec:
      terminationGracePeriodSeconds: 90
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: billing
          image: billing:1.0
          ports:
            - {name: http, containerPort: 8080}
          env:
            - {name: ZAB_SERVERS, value: "zab-clients.zab.svc:7500"}
            - {name: ZAB_TLS_CA, value: /zab/api.pem}
            - {name: ZAB_TOKEN_FILE, value: /zab/billing.token}
            - {name: ZAB_APPLICATION, value: billing}
            - {name: ZAB_NAMESPACE, value: billing}
            - name: JAVA_TOOL_OPTIONS
              value: -XX:MaxRAMPercentage=60 -XX:+ExitOnOutOfMemoryError
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 1Gi}
          lifecycle:
            preStop:
              sleep: {seconds: 10}
          startupProbe:
            httpGet: {path: /actuator/health/liveness, port: http}
            periodSeconds: 5
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /actuator/health/liveness, port: http}
            timeoutSeconds: 5
          readinessProbe:
            httpGet: {path: /actuator/health/readiness, port: http}
            periodSeconds: 2
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            - {name: zab, mountPath: /zab, readOnly: true}
      volumes:
        - name: tmp
          emptyDir: {}
        - name: zab
          secret: {secretName: zab-client, defaultMode: 0440}
