spring:
  ssl:
    bundle:
      pem:
        cluster:
          reload-on-update: true
          keystore:
            certificate: file:tls/node.crt
            private-key: file:tls/node.key
          truststore:
            certificate: file:tls/ca.crt
zab:
  cluster: billing
  tls:
    bundle: cluster
---
management:
  endpoint:
    health:
      probes:
        enabled: true
      group:
        liveness:
          include: livenessState,zabLiveness
        readiness:
          include: readinessState,zab
---
management:
  endpoints:
    web:
      exposure:
        include: health,metrics,zab,zabbackup,zabreplicas
  endpoint:
    zab:
      access: unrestricted
    zabreplicas:
      access: unrestricted
    zabbackup:
      access: unrestricted
      directory: /var/backups/billing
