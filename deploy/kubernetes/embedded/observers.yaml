# Observers for the voters in voters.yaml. docs/operate/kubernetes.md explains the settings.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: billing-observer
spec:
  replicas: 5
  selector:
    matchLabels:
      app: billing-observer
  template:
    metadata:
      labels:
        app: billing-observer
    spec:
      terminationGracePeriodSeconds: 90
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile: {type: RuntimeDefault}
        fsGroup: 1000
      containers:
        - name: billing
          image: billing:1.0
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          ports:
            - name: http
              containerPort: 8080
          env:
            - name: ZAB_OBSERVER
              value: "true"
            - name: ZAB_PEERS
              value: 1=billing-1.billing-peers:7400,2=billing-2.billing-peers:7400,3=billing-3.billing-peers:7400
            - name: ZAB_DATADIR
              value: /data/zab
            - name: ZAB_TLS_SHAREDKEY
              value: /keys/zab.key
            - name: ZAB_HTTP_ADDRESS
              value: 127.0.0.1:8081
            - name: ZAB_HTTP_TOKENS
              value: /keys/tokens
            - name: JAVA_TOOL_OPTIONS
              value: -XX:MaxRAMPercentage=60 -XX:+ExitOnOutOfMemoryError
          resources:
            requests:
              cpu: 500m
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
        - name: data
          emptyDir: {}
